package dtr

import (
	"os"
	"strings"
	"time"
)

// findFault reads the command's fault from STANDIN_FAULT="command:fault", or from a file with the command's name. That file is in the volume standin-faults of
// the engine that runs the bootstrap.
func (s *session) findFault() {
	if command, fault, ok := strings.Cut(os.Getenv("STANDIN_FAULT"), ":"); ok && command == s.command {
		s.fault = fault
		return
	}
	where := []string{}
	for _, v := range s.volumes() {
		if host, name, _ := strings.Cut(v, "/"); name == "standin-faults" {
			where = append(where, host)
		}
	}
	if len(where) == 0 {
		return
	}
	here := ""
	self, _ := os.Hostname()
	for _, host := range where {
		if host == self { // the lab's containers on the host network have the host name of their node
			here = host
		}
	}
	for _, c := range s.containers() {
		if len(self) == 12 && strings.HasPrefix(c.ID, self) {
			here = c.Node
		}
	}
	if !contains(where, here) {
		return
	}
	found, err := s.run(place{host: here, network: "none", name: "standin-fault-" + random(4), binds: []string{"standin-faults:/faults:ro"}},
		job{Do: "fault", Replica: s.command}, nil)
	if err == nil {
		s.fault = found.Text
	}
}

// before injects the faults that happen before a change. A command calls it after all checks.
func (s *session) before() {
	word, seconds, _ := strings.Cut(s.fault, "=")
	switch word {
	case "fail-before":
		s.say.fatal("fault injected: %s fails before it changes anything", s.command)
	case "hang":
		select {}
	case "slow":
		if pause, err := time.ParseDuration(seconds + "s"); err == nil {
			time.Sleep(pause)
		}
	}
}

// after injects the fault fail-after. A command calls it after its last change.
func (s *session) after() {
	if s.fault == "fail-after" {
		s.say.fatal("fault injected: %s fails after it changed everything", s.command)
	}
}

func (s *session) corrupt() bool { return s.fault == "corrupt" }
