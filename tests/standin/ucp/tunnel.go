package ucp

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"strings"
)

// upgrades returns whether a request upgrades the connection to a raw stream: `attach`, or the start of an `exec`.
func upgrades(r *http.Request) bool { return strings.EqualFold(r.Header.Get("Upgrade"), "tcp") }

// tunnel forwards a raw stream over a separate connection, and closes each direction separately. A client that has no input closes its
// sending direction at once, but must still receive the output.
func tunnel(w http.ResponseWriter, r *http.Request, path string, dial func() (net.Conn, error)) {
	back, err := dial()
	if err != nil {
		refuse(w, http.StatusInternalServerError, err.Error())
		return
	}
	defer back.Close()
	out := r.Clone(r.Context())
	out.URL.Path, out.URL.RawPath, out.RequestURI = path, "", ""
	out.URL.Scheme, out.URL.Host, out.Host = "http", "docker", "docker"
	if err := out.Write(back); err != nil {
		refuse(w, http.StatusInternalServerError, err.Error())
		return
	}
	hijacker, ok := w.(http.Hijacker)
	if !ok {
		refuse(w, http.StatusInternalServerError, "the connection cannot be upgraded")
		return
	}
	front, from, err := hijacker.Hijack()
	if err != nil {
		return
	}
	defer front.Close()
	go stream(back, from.Reader)
	stream(front, bufio.NewReader(back))
}

// stream copies one direction of a connection until EOF, and then closes `to` for writing.
func stream(to net.Conn, from io.Reader) {
	io.Copy(to, from)
	if half, ok := to.(interface{ CloseWrite() error }); ok {
		half.CloseWrite()
	}
}
