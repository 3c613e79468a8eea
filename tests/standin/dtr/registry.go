package dtr

import (
	"context"
	"net"
	"net/http"
	"net/http/httputil"
	"os"
	"syscall"
)

const (
	registryProgram = "/usr/bin/docker-registry"
	registrySocket  = caDir + "/registry.sock" // dtr-nginx and dtr-registry share this volume, but no network
	registryConfig  = `version: 0.1
log: {level: warn}
storage: {filesystem: {rootdirectory: /storage}}
http: {net: unix, addr: ` + registrySocket + `, relativeurls: true}
`
)

// toRegistry forwards requests for images from dtr-nginx-ID to dtr-registry-ID.
var toRegistry = &httputil.ReverseProxy{
	Director: func(r *http.Request) { r.URL.Scheme, r.URL.Host = "http", "registry" },
	Transport: &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "unix", registrySocket)
	}},
}

// Registry is the entry point of the container dtr-registry-ID. It serves the images in /storage, but only if the container's image comes from build-registry.
func Registry(args []string) int {
	say := logger()
	if _, err := os.Stat(registryProgram); err != nil {
		say.info("This replica serves no images: %s", err)
		return Idle(args)
	}
	const config = "/tmp/registry.yml"
	err := os.WriteFile(config, []byte(registryConfig), 0o600)
	if err == nil {
		err = syscall.Exec(registryProgram, []string{registryProgram, "serve", config}, nil)
	}
	say.fatal("%s", err)
	return 1
}
