// Package listings contains the names of UCP's and DTR's services, containers, images and volumes. Each file lists the sources of its
// names.
package listings

import (
	"embed"
	"strings"
)

//go:embed *.txt
var files embed.FS

// Item is a line of a listing. The columns are explained in ucp-3.1.txt.
type Item struct {
	Kind, Name, Image, Nodes, Network string
	Mounts                            []string
}

// Read returns the lines of a kind, "service" or "container", from a file such as "ucp-3.1".
func Read(file, kind string) []Item {
	text, err := files.ReadFile(file + ".txt")
	if err != nil {
		panic(err)
	}
	list := []Item{}
	for _, line := range strings.Split(string(text), "\n") {
		if words := strings.Fields(line); len(words) >= 5 && words[0] == kind {
			list = append(list, Item{words[0], words[1], words[2], words[3], words[4], words[5:]})
		}
	}
	return list
}

// Ports returns a map from the container's ports to the published ports. The map is empty if the container uses the host network or no network.
func (i Item) Ports() map[string]string {
	ports := map[string]string{}
	for _, pair := range strings.Split(i.Network, ",") {
		if outer, inner, ok := strings.Cut(pair, ":"); ok {
			ports[inner] = outer
		}
	}
	return ports
}
