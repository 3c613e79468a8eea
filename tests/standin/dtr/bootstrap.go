// Package dtr stands in for Docker Trusted Registry. It contains the bootstrap image docker/dtr and the containers of a replica. The bootstrap installs, joins,
// removes, repairs, backs up and restores replicas through UCP. The package imitates the visible behaviour of the real product, but has no registry of its own.
package dtr

import (
	"bufio"
	"fmt"
	"os"
	"sort"
	"strings"

	"standin/listings"
)

type command struct {
	about   string
	began   string // the first line of the command's log
	options []option
	stdin   bool // standard input is an archive, so the command cannot prompt
	run     func(*session) error
}

func commands() map[string]command {
	all := map[string]command{
		"install": {about: "Install Docker Trusted Registry", began: "installation", run: (*session).install,
			options: options([]option{node, fresh, subnet}, ports, serving)},
		"join": {about: "Add a new replica to an existing DTR cluster", began: "replica join", run: (*session).join,
			options: options([]option{node, fresh, existing,
				{name: "skip-network-test", env: "DTR_SKIP_NETWORK_TEST", yes: true},
				{name: "unsafe-join", env: "DTR_UNSAFE_JOIN", yes: true}}, ports)},
		"remove": {about: "Remove DTR replicas from a cluster", began: "replica remove", run: (*session).remove,
			options: options([]option{existing,
				{name: "replica-id", env: "DTR_REMOVE_REPLICA_ID"},
				{name: "replica-ids", env: "DTR_REMOVE_REPLICA_IDS", about: "A comma separated list of IDs of replicas to remove"}})},
		"destroy": {about: "Destroy a DTR replica's data", began: "replica destroy", run: (*session).destroy,
			options: options([]option{{name: "replica-id", env: "DTR_DESTROY_REPLICA_ID"}})},
		"emergency-repair": {about: "Recover DTR from loss of quorum", began: "emergency repair", run: (*session).repair,
			options: options([]option{existing, subnet,
				{name: "prune", env: "PRUNE", yes: true}, {name: "yes", env: "YES", yes: true}})},
		"backup": {about: "Create a backup of DTR", began: "backup", run: (*session).backup,
			options: options([]option{existing, {name: "offline-backup", env: "DTR_OFFLINE_BACKUP", yes: true}})},
		"restore": {about: "Install and restore DTR from an existing backup", began: "restore", run: (*session).restore, stdin: true,
			options: options([]option{node, fresh, subnet, standard}, ports, serving)},
		"reconfigure": {about: "Change DTR configurations", began: "reconfiguration", run: (*session).reconfigure,
			options: options([]option{existing, migrated}, ports, serving)},
		"upgrade": {about: "Upgrade DTR", began: "upgrade", options: options([]option{existing}),
			run: func(*session) error {
				return fmt.Errorf("upgrade is not available here: this stands in for Docker Trusted Registry")
			}},
	}
	if !newer(Version(), 8) {
		return all
	}
	// From 2.8 on, the tool's own environment variables begin with MSR_, and each command has the option --nocolor
	// (https://docs.mirantis.com/msr/2.9/cli-ref/install.html).
	for name, c := range all {
		own := []option{{name: "nocolor", env: "NOCOLOR", yes: true}}
		for _, o := range c.options {
			if strings.HasPrefix(o.env, "DTR_") {
				o.env = "MSR_" + strings.TrimPrefix(o.env, "DTR_")
			}
			own = append(own, o)
		}
		c.options = own
		all[name] = c
	}
	return all
}

func images(version string) []string {
	list := []string{registry(version) + ":" + version}
	for _, component := range components {
		list = append(list, image(component, version))
	}
	sort.Strings(list)
	return list
}

// registry returns the name of the tool's image, without its version. The names of the other images begin with this name. ../README.md lists the sources.
func registry(version string) string {
	switch {
	case newer(version, 10):
		return "registry.mirantis.com/msr/dtr"
	case newer(version, 8):
		return "mirantis/dtr"
	}
	return "docker/dtr"
}

// newer returns whether a version is at least 2.MINOR.
func newer(version string, minor int) bool {
	var major, found int
	fmt.Sscanf(version, "%d.%d", &major, &found)
	return major > 2 || major == 2 && found >= minor
}

func image(component, version string) string {
	for _, item := range listings.Read("dtr", "container") {
		if item.Name == "dtr-"+component+"-ID" {
			return strings.TrimSuffix(registry(version), "dtr") + item.Image + ":" + version
		}
	}
	panic("no image for " + component)
}

// Version returns the version of DTR. The build of the image sets DTR_VERSION.
func Version() string {
	if version := os.Getenv("DTR_VERSION"); version != "" {
		return version
	}
	return "2.6.4"
}

// Bootstrap is the entry point of the image docker/dtr. args contains the command and its options.
func Bootstrap(args []string) int {
	say, all := logger(), commands()
	names := []string{"images"}
	for name := range all {
		names = append(names, name)
	}
	sort.Strings(names)
	if len(args) == 0 || contains([]string{"help", "--help", "-h"}, args[0]) {
		fmt.Printf("Usage: "+registry(Version())+" command [command options]\n\nCommands:\n   %s\n", strings.Join(names, "\n   "))
		return 0
	}
	switch args[0] {
	case "phase2":
		return phase2(say)
	case "images":
		if len(args) > 1 {
			say.fatal("flag provided but not defined: %s", args[1])
		}
		fmt.Println(strings.Join(images(Version()), "\n"))
		return 0
	}
	c, ok := all[args[0]]
	if !ok {
		say.fatal("unknown command %q; there are: %s", args[0], strings.Join(names, ", "))
	}
	values, err := parse(c.options, args[1:], os.LookupEnv)
	if err != nil {
		fmt.Fprint(os.Stderr, "Incorrect Usage.\n\n", usage(args[0], c.options), "\n")
		say.fatal("%s", err)
	}
	if values.yes("help") || values.yes("help-extended") {
		fmt.Print(usage(args[0], c.options))
		return 0
	}
	s := &session{command: args[0], version: Version(), given: values, options: c.options, say: say,
		in: bufio.NewReaderSize(os.Stdin, 64<<10), out: os.Stdout, prompts: !c.stdin}
	say.info("Beginning Docker Trusted Registry %s", c.began)
	if err := c.run(s); err != nil {
		say.fatal("%s", err)
	}
	return 0
}
