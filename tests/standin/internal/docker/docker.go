// Package docker is a small client of the Docker Engine API. It connects to an engine through a unix socket or through TCP with TLS. It also connects to a
// UCP controller, with a bearer token or a client certificate.
package docker

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// Options contains the address of the API and the credentials. Only URL is required.
type Options struct {
	URL      string           // unix:///path, http://host[:port], https://host[:port]
	CA       []byte           // PEM; for https, the only trusted authority
	Insecure bool             // with https: do not verify the server's certificate
	Cert     *tls.Certificate // with https: the client's certificate
	Token    string           // Authorization: Bearer TOKEN
	Timeout  time.Duration    // for a call of Do; default: two minutes
	Dial     time.Duration    // for connecting; default: five seconds
}

// Client may be used by several goroutines at a time.
type Client struct {
	base    string
	token   string
	timeout time.Duration
	http    *http.Client
	dial    func(ctx context.Context) (net.Conn, error) // opens a connection for Hijack, with TLS if needed
}

// Error is an answer whose status is 400 or above.
type Error struct {
	Status  int
	Message string
}

func (e *Error) Error() string { return e.Message }

// Status returns the HTTP status of an *Error, or 0 for other errors.
func Status(err error) int {
	var e *Error
	if errors.As(err, &e) {
		return e.Status
	}
	return 0
}

// NotFound returns whether the error is an answer with status 404.
func NotFound(err error) bool { return Status(err) == http.StatusNotFound }

// Unix returns a client of the engine that listens on this socket.
func Unix(path string) *Client {
	c, err := New(Options{URL: "unix://" + path})
	if err != nil {
		panic(err) // New cannot fail for a unix URL
	}
	return c
}

// TLS returns the TLS configuration for these options.
func (o Options) TLS() (*tls.Config, error) {
	conf := &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: o.Insecure}
	if len(o.CA) > 0 {
		conf.RootCAs = x509.NewCertPool()
		if !conf.RootCAs.AppendCertsFromPEM(o.CA) {
			return nil, errors.New("the CA holds no PEM certificate")
		}
	}
	if o.Cert != nil {
		conf.Certificates = []tls.Certificate{*o.Cert}
	}
	return conf, nil
}

// New creates a client without connecting.
func New(o Options) (*Client, error) {
	if o.Timeout == 0 {
		o.Timeout = 2 * time.Minute
	}
	if o.Dial == 0 {
		o.Dial = 5 * time.Second
	}
	u, err := url.Parse(o.URL)
	if err != nil {
		return nil, err
	}
	c := &Client{token: o.Token, timeout: o.Timeout}
	network, address := "tcp", u.Host
	var conf *tls.Config
	switch u.Scheme {
	case "unix":
		network, address, c.base = "unix", u.Path, "http://docker"
	case "http", "tcp":
		c.base = "http://" + u.Host
	case "https":
		c.base = "https://" + u.Host
		if conf, err = o.TLS(); err != nil {
			return nil, err
		}
		if u.Port() == "" {
			address = net.JoinHostPort(u.Hostname(), "443")
		}
	default:
		return nil, fmt.Errorf("%q is no address of an API: unix://, http:// or https://", o.URL)
	}
	dialer := &net.Dialer{Timeout: o.Dial}
	plain := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return dialer.DialContext(ctx, network, address)
	}
	c.http = &http.Client{Transport: &http.Transport{
		DialContext: plain, TLSClientConfig: conf, TLSHandshakeTimeout: o.Dial, MaxIdleConnsPerHost: 4, IdleConnTimeout: 20 * time.Second,
	}}
	c.dial = func(ctx context.Context) (net.Conn, error) {
		conn, err := plain(ctx, "", "")
		if err != nil || conf == nil {
			return conn, err
		}
		own := conf.Clone()
		own.ServerName = u.Hostname()
		secure := tls.Client(conn, own)
		if err := secure.HandshakeContext(ctx); err != nil {
			conn.Close()
			return nil, err
		}
		return secure, nil
	}
	return c, nil
}

// WithToken returns a copy of the client with another bearer token.
func (c *Client) WithToken(token string) *Client {
	other := *c
	other.token = token
	return &other
}

// WithTimeout returns a copy of the client with another timeout for Do.
func (c *Client) WithTimeout(timeout time.Duration) *Client {
	other := *c
	other.timeout = timeout
	return &other
}

func (c *Client) request(ctx context.Context, method, path string, body io.Reader, kind string) (*http.Request, error) {
	req, err := http.NewRequestWithContext(ctx, method, c.base+path, body)
	if err != nil {
		return nil, err
	}
	if c.token != "" {
		req.Header.Set("Authorization", "Bearer "+c.token)
	}
	if kind != "" {
		req.Header.Set("Content-Type", kind)
	}
	return req, nil
}

// Raw sends a request and returns the answer, whatever its status. The caller must close the body. The only timeout is the deadline of ctx.
func (c *Client) Raw(ctx context.Context, method, path string, body io.Reader, kind string) (*http.Response, error) {
	req, err := c.request(ctx, method, path, body, kind)
	if err != nil {
		return nil, err
	}
	return c.http.Do(req)
}

// Do sends `in` as JSON and parses the JSON answer into `out`. Both may be nil. If `out` is a *[]byte, it receives the unparsed body. For a status of 400 or
// above, Do returns an *Error.
func (c *Client) Do(method, path string, in, out any) error {
	ctx, cancel := context.WithTimeout(context.Background(), c.timeout)
	defer cancel()
	var body io.Reader
	kind := ""
	if in != nil {
		text, err := json.Marshal(in)
		if err != nil {
			return err
		}
		body, kind = bytes.NewReader(text), "application/json"
	}
	res, err := c.Raw(ctx, method, path, body, kind)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	text, err := io.ReadAll(io.LimitReader(res.Body, 64<<20))
	if err != nil {
		return err
	}
	if res.StatusCode >= 400 {
		return answered(res.StatusCode, text)
	}
	switch out := out.(type) {
	case nil:
		return nil
	case *[]byte:
		*out = text
		return nil
	default:
		return json.Unmarshal(text, out)
	}
}

// Stream sends a request and returns the body of a successful answer, for archives and logs. The caller must close the body.
func (c *Client) Stream(method, path string, body io.Reader, kind string) (io.ReadCloser, error) {
	res, err := c.Raw(context.Background(), method, path, body, kind)
	if err != nil {
		return nil, err
	}
	if res.StatusCode >= 400 {
		defer res.Body.Close()
		text, _ := io.ReadAll(io.LimitReader(res.Body, 1<<20))
		return nil, answered(res.StatusCode, text)
	}
	return res.Body, nil
}

func answered(status int, text []byte) *Error {
	var said struct{ Message string }
	if json.Unmarshal(text, &said) != nil || said.Message == "" {
		said.Message = strings.TrimSpace(string(text))
	}
	if said.Message == "" {
		said.Message = fmt.Sprintf("%d %s", status, http.StatusText(status))
	}
	return &Error{status, said.Message}
}

// Conn is a connection that was upgraded to a raw stream. The caller must read from Reader, because its buffer can contain bytes that arrived with the
// answer.
type Conn struct {
	net.Conn
	Reader *bufio.Reader
}

// CloseWrite closes the writing direction, so that the container sees the end of its input.
func (c *Conn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return errors.New("this connection cannot be closed by half")
}

// Hijack sends a request that upgrades the connection to a raw stream: `attach`, or the start of an `exec`.
func (c *Client) Hijack(method, path string, in any) (*Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), c.timeout)
	defer cancel()
	var body io.Reader
	kind := ""
	if in != nil {
		text, err := json.Marshal(in)
		if err != nil {
			return nil, err
		}
		body, kind = bytes.NewReader(text), "application/json"
	}
	req, err := c.request(ctx, method, path, body, kind)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Connection", "Upgrade")
	req.Header.Set("Upgrade", "tcp")
	conn, err := c.dial(ctx)
	if err != nil {
		return nil, err
	}
	if deadline, ok := ctx.Deadline(); ok {
		conn.SetDeadline(deadline)
	}
	if err := req.Write(conn); err != nil {
		conn.Close()
		return nil, err
	}
	reader := bufio.NewReader(conn)
	res, err := http.ReadResponse(reader, req)
	if err != nil {
		conn.Close()
		return nil, err
	}
	if res.StatusCode != http.StatusSwitchingProtocols && res.StatusCode != http.StatusOK {
		defer conn.Close()
		text, _ := io.ReadAll(io.LimitReader(res.Body, 1<<20))
		return nil, answered(res.StatusCode, text)
	}
	conn.SetDeadline(time.Time{})
	return &Conn{conn, reader}, nil
}

// Split copies the frames of a multiplexed stream to stdout and stderr. Containers without a TTY send this format for `attach` and `logs` (ContainerAttach in
// https://docs.docker.com/reference/api/engine/version/v1.51/).
func Split(stdout, stderr io.Writer, in io.Reader) error {
	var head [8]byte
	for {
		if _, err := io.ReadFull(in, head[:]); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		to := stdout
		if head[0] == 2 {
			to = stderr
		}
		if _, err := io.CopyN(to, in, int64(binary.BigEndian.Uint32(head[4:]))); err != nil {
			return err
		}
	}
}

// Escape is like url.PathEscape but keeps slashes, because the stand-in for UCP uses names such as NODE/NAME in paths.
func Escape(name string) string { return strings.ReplaceAll(url.PathEscape(name), "%2F", "/") }
