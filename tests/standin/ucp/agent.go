package ucp

import (
	"encoding/json"
	"net/http"
	"os"
	"strings"
	"time"

	"standin/internal/docker"
	"standin/internal/logs"
)

const secretFile = "/run/secrets/ucp-state"

// Agent is the task of the services that set up UCP, such as ucp-agent. Agent creates the containers and volumes for the role of its node, and replaces
// missing ones. Agent does not change the containers and volumes of another installation of UCP, or those of a node that leaves the swarm.
func Agent([]string) int {
	untilTold()
	say, h := logs.New(), local()
	text, err := os.ReadFile(secretFile)
	if err != nil {
		say.Fatalf("the agent has no secret: %s", err)
	}
	s := &state{}
	if err := json.Unmarshal(text, s); err != nil {
		say.Fatalf("the agent's secret: %s", err)
	}
	said := ""
	tell := func(err error) {
		if err != nil && err.Error() != said {
			said = err.Error()
			say.Errorf("%s", said)
		}
	}
	client, err := nodeClient(s)
	if err != nil {
		say.Fatalf("the agent's certificate: %s", err)
	}
	var me self
	for ; ; time.Sleep(2 * time.Second) {
		// quorate assumes that GET /info is expensive, because the engine starts several programs for this request. So the agent sends the request only if the
		// role has changed, or a container is missing.
		nodes, refusal := h.nodes()
		isManager := docker.Status(refusal) != http.StatusServiceUnavailable
		if _, wanted, _ := h.missing(s, me); me.ID == "" || isManager != me.Manager || len(wanted) > 0 {
			if me, err = h.self(); err != nil || !me.Active || me.ID == "" {
				tell(err)
				continue
			}
			if err := h.reconcile(s, me, say); err != nil {
				tell(err)
				me = self{}
				continue
			}
		}
		if me.Manager && refusal == nil {
			tell(enroll(client, s, me, nodes, say))
		}
	}
}

// paused returns whether a backup is running on this node. The backup stops containers, which the agent must not start again.
func (h host) paused() (bool, error) {
	var list []struct{ Command string }
	err := h.Do("GET", "/containers/json", nil, &list)
	for _, c := range list {
		if strings.HasPrefix(c.Command, "/standin ucp backup") {
			return true, err
		}
	}
	return false, err
}

// missing returns UCP's containers on this node, and the components that the node needs but does not run.
func (h host) missing(s *state, me self) (there map[string]thing, wanted []component, err error) {
	if there, err = h.ours(); err != nil {
		return nil, nil, err
	}
	for _, c := range components() {
		if c.manager() && !me.Manager {
			continue
		}
		have, ok := there[c.Name]
		if ok && have.Labels[labelToken] != s.Token {
			return nil, nil, &leftover{c.Name}
		}
		if ok && have.Labels[labelForNode] == me.ID && (have.State == "running" || have.State == "restarting") {
			continue
		}
		wanted = append(wanted, c)
	}
	return there, wanted, nil
}

// reconcile creates the missing volumes and containers for this node's role.
func (h host) reconcile(s *state, me self, say *logs.Logger) error {
	there, wanted, err := h.missing(s, me)
	if err != nil || len(wanted) == 0 {
		return err
	}
	if busy, err := h.paused(); err != nil || busy {
		return err
	}
	labels := map[string]string{labelID: s.ID, labelVersion: s.Version, labelToken: s.Token, labelForNode: me.ID}
	say.Infof("Reconfiguring node %s (%s): %d components", me.Host, me.ID, len(wanted))
	if err := h.seed(s, me, labels); err != nil {
		return err
	}
	for _, c := range wanted {
		have, ok := there[c.Name]
		if ok && have.Labels[labelForNode] != me.ID {
			if err := gone(h.Do("DELETE", "/containers/"+c.Name+"?force=1", nil, nil)); err != nil {
				return err
			}
			ok = false
		}
		if !ok {
			if err := h.create(c, s, me, labels); err != nil {
				return err
			}
		}
		if err := h.Do("POST", "/containers/"+c.Name+"/start", nil, nil); err != nil {
			return err
		}
	}
	return nil
}

type leftover struct{ name string }

func (l *leftover) Error() string { return l.name + " is of another UCP and is left alone" }

// seed creates the volumes for the node's role, and writes the initial files to each incomplete volume.
func (h host) seed(s *state, me self, labels map[string]string) error {
	named := []string{}
	for name, manager := range volumes {
		if manager && !me.Manager {
			continue
		}
		if err := h.volume(name, map[string]string{labelID: s.ID, labelVersion: s.Version}); err != nil {
			return err
		}
		named = append(named, name)
	}
	c, err := h.carrier(named)
	if err != nil {
		return err
	}
	defer c.close()
	there, err := c.all()
	if err != nil {
		return err
	}
	lacking := map[string][]byte{}
	for _, name := range named {
		if there[name+"/"+seedFile] != nil {
			continue
		}
		files, err := s.files(name, me)
		if err != nil {
			return err
		}
		for file, text := range files {
			lacking[name+"/"+file] = text
		}
	}
	return c.write(lacking)
}

func (h host) create(c component, s *state, me self, labels map[string]string) error {
	network, exposed, bindings := c.Network, map[string]any{}, map[string]any{}
	if network == "-" {
		network = "none"
	}
	for inner, outer := range c.Ports() {
		if inner == controllerPort {
			outer = s.Port
		}
		network, exposed[inner+"/tcp"], bindings[inner+"/tcp"] = "bridge", struct{}{}, []any{map[string]string{"HostPort": outer}}
	}
	listen, home := s.Port, "127.0.0.1"
	if network == "bridge" {
		listen, home = controllerPort, me.Addr
	}
	err := h.Do("POST", "/containers/create?name="+c.Name, map[string]any{
		"Image": image(c.Image), "Entrypoint": []string{"/standin", c.Name}, "Cmd": []string{}, "Labels": labels, "ExposedPorts": exposed,
		"Env": []string{"UCP_VERSION=" + s.Version, "NODE_ID=" + me.ID, "NODE_ADDR=" + home, "UCP_TOKEN=" + s.Token, "CONTROLLER_PORT=" + listen},
		"HostConfig": map[string]any{"NetworkMode": network, "Binds": c.binds(), "PortBindings": bindings,
			"RestartPolicy": map[string]string{"Name": "unless-stopped"}},
	}, nil)
	if docker.Status(err) == http.StatusConflict {
		return nil
	}
	return err
}

// enroll adds all managers of the swarm to both stores as members. Only the agent on the swarm's leader does this. A store accepts the change only if it has
// a quorum.
func enroll(client *http.Client, s *state, me self, nodes []node, say *logs.Logger) error {
	leads, managers := false, map[string]member{}
	for _, n := range nodes {
		switch {
		case n.Spec.Role == "manager" && n.Manager != nil:
			managers[n.ID] = member{n.addr(), n.Description.Hostname}
			leads = leads || n.Manager.Leader && n.ID == me.ID
		case n.Spec.Role == "manager": // the node is being promoted or demoted
			managers[n.ID] = member{}
		}
	}
	if !leads {
		return nil
	}
	for _, port := range []string{kvPort, authPort} {
		if err := enrollStore(client, s.Token, port, managers, say); err != nil {
			return err
		}
	}
	return retire(client, nodes, s.Token, say)
}

// retire removes the containers and volumes that only managers need from each demoted node. retire uses the roles in the swarm's node records, so a manager
// that has only lost its connection is not affected.
func retire(client *http.Client, nodes []node, token string, say *logs.Logger) error {
	long := *client
	long.Timeout = 20 * time.Second
	for _, n := range nodes {
		if n.Spec.Role != "worker" || n.Manager != nil || n.Status.State != "ready" {
			continue
		}
		base, there := at(n.addr(), proxyPort, ""), []thing{}
		if call(client, "GET", base+"/containers/json?all=1&"+filter("label", labelToken+"="+token), nil, &there) != nil {
			continue
		}
		gone := false
		for _, c := range components() {
			for _, have := range there {
				if c.manager() && len(have.Names) > 0 && have.Names[0] == "/"+c.Name {
					gone = true
					remove(&long, base+"/containers/"+c.Name)
				}
			}
		}
		if !gone {
			continue
		}
		say.Infof("%s is no manager any more: it keeps what workers have", n.Description.Hostname)
		for name, manager := range volumes {
			if manager {
				remove(&long, base+"/volumes/"+name)
			}
		}
	}
	return nil
}

// remove sends a DELETE request. remove ignores errors, because the agent repeats the request in its next round.
func remove(client *http.Client, url string) {
	req, err := http.NewRequest("DELETE", url+"?force=1", nil)
	if err != nil {
		return
	}
	if res, err := client.Do(req); err == nil {
		res.Body.Close()
	}
}
