// Package ucp stands in for Universal Control Plane. It contains the bootstrap image docker/ucp, the agent that runs on every node, and the containers that the
// agent creates. The bootstrap installs, backs up, restores and uninstalls UCP. The package imitates the visible behaviour of the real product. UCP is
// healthy only while its two stores on the managers each have a quorum.
package ucp

import (
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"standin/listings"
)

const (
	socket = "/var/run/docker.sock"

	kvPort, authPort, proxyPort = "12379", "12383", "12376"

	// Labels of UCP's containers and volumes. Each installation and each restore has a new token. labelForNode has the ID of the node.
	labelID, labelVersion    = "com.docker.ucp.InstanceID", "com.docker.ucp.version"
	labelToken, labelForNode = "com.docker.ucp.standin.token", "com.docker.ucp.standin.node"
)

// component is a container that UCP has on each node, or on each manager.
type component struct{ listings.Item }

func (c component) manager() bool { return c.Nodes == "managers" }

func (c component) binds() []string {
	list := []string{}
	for _, mount := range c.Mounts {
		if mount == "socket" {
			mount = socket + ":" + socket
		}
		list = append(list, mount)
	}
	return list
}

func listing() string {
	if old() {
		return "ucp-3.1"
	}
	return "ucp-3.8"
}

func components() []component {
	list := []component{}
	for _, item := range listings.Read(listing(), "container") {
		list = append(list, component{item})
	}
	return list
}

// Roles returns the entry points of this package's containers, by the first argument of the program.
func Roles() map[string]func(args []string) int {
	roles := map[string]func([]string) int{
		"ucp": Bootstrap, "ucp-agent": Agent, "ucp-node-task": nodeTask,
	}
	for _, file := range []string{"ucp-3.1", "ucp-3.8"} {
		for _, kind := range []string{"container", "service"} {
			for _, item := range listings.Read(file, kind) {
				if roles[item.Name] == nil {
					roles[item.Name] = idle
				}
			}
		}
	}
	roles["ucp-proxy"], roles["ucp-controller"] = proxy, controller
	roles["ucp-kv"] = func([]string) int { return serveStore(kvPort) }
	roles["ucp-auth-store"] = func([]string) int { return serveStore(authPort) }
	return roles
}

// Version returns the version of UCP. The build of the image sets UCP_VERSION.
func Version() string {
	if version := os.Getenv("UCP_VERSION"); version != "" {
		return version
	}
	return "3.1.4"
}

// organization returns the owner of a version's images. For each minor release of UCP 3, the map has the first patch release whose owner is "mirantis"
// (https://github.com/Mirantis/launchpad/blob/5eab43277075/pkg/product/mke/config/mke_config.go).
func organization(version string) string {
	var major, minor, patch int
	fmt.Sscanf(version, "%d.%d.%d", &major, &minor, &patch)
	first, changed := map[int]int{1: 15, 2: 8, 3: 2}[minor]
	if major == 3 && (minor > 3 || changed && patch >= first) {
		return "mirantis"
	}
	return "docker"
}

func image(name string) string { return organization(Version()) + "/" + name + ":" + Version() }

// images returns the names of all images that a node needs.
func images() []string {
	list, known := []string{}, map[string]bool{}
	add := func(name string) {
		if !known[name] {
			known[name], list = true, append(list, image(name))
		}
	}
	add("ucp")
	for _, kind := range []string{"service", "container"} {
		for _, item := range listings.Read(listing(), kind) {
			if item.Nodes != "windows" {
				add(item.Image)
			}
		}
	}
	return list
}

// untilTold ends the program on SIGTERM and SIGINT. PID 1 of a container receives these signals only if it has a handler (pid_namespaces(7)).
func untilTold() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM, syscall.SIGINT)
	go func() { <-stop; os.Exit(0) }()
}

func idle([]string) int {
	untilTold()
	select {}
}
