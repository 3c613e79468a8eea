package dtr

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sort"
	"strings"
	"sync"
	"time"
)

// The databases use the host network, not the overlay network. After a long downtime, an engine sometimes cannot attach its containers to an overlay network
// ("context deadline exceeded"), and does not retry (seen on Docker Engine 20.10.24). These failures would make the tests flaky.
const (
	clusterPort = "29015"
	tick        = time.Second
	reportEvery = 5 * time.Second
)

// peerView is a replica's report about itself to another replica.
type peerView struct {
	Replica string
	Cluster string
	Epoch   int
	Seq     int
	Members []string
	Healthy bool
	Reports reports
}

// statusView is a replica's report about all replicas. Phase 2 and the replica's own nginx read this report.
type statusView struct {
	Replica  string
	Version  string
	Healthy  bool
	Why      string
	Members  []string
	OK       []string // this replica, and each member that answers and lists this replica as a member
	Reports  reports
	Settings settings
}

// rethink is the database of a replica. The database stores the state, and checks which of its members are reachable.
type rethink struct {
	dir  string
	ask  func(ctx context.Context, id, method, path string, in, out any) error // sends a request to another replica
	exit func(why string)                                                      // ends the process if the data is corrupt

	mu      sync.Mutex // guards the fields below; not held during calls to other replicas
	state   *state
	seen    []byte // the text of state.json that was read or written last
	peers   map[string]peerView
	reports reports
	saved   time.Time
	booted  bool

	change sync.Mutex // allows only one write or membership change at a time
}

func rethinkAt(host string) string { return net.JoinHostPort(host, clusterPort) }

var rethinkHTTP = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 1, IdleConnTimeout: 5 * time.Second}}

// askRethink sends a request to the database at an address. For a status of 400 or above, it returns the body as an error.
func askRethink(ctx context.Context, address, method, path string, in, out any) error {
	text, err := json.Marshal(in)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, method, "http://"+address+path, bytes.NewReader(text))
	if err != nil {
		return err
	}
	res, err := rethinkHTTP.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	if res.StatusCode >= 400 {
		text, _ := io.ReadAll(io.LimitReader(res.Body, 1<<16))
		return errors.New(strings.TrimSpace(string(text)))
	}
	if out == nil {
		return nil
	}
	return json.NewDecoder(res.Body).Decode(out)
}

func newRethink(dir string, exit func(string)) (*rethink, error) {
	r := &rethink{dir: dir, exit: exit, peers: map[string]peerView{}, reports: loadReports(dir)}
	r.ask = func(ctx context.Context, id, method, path string, in, out any) error {
		r.mu.Lock()
		address := r.state.Address[id]
		r.mu.Unlock()
		return askRethink(ctx, address, method, path, in, out)
	}
	if err := r.reload(); err != nil {
		return nil, err
	}
	return r, nil
}

// reload reads the state from the disk. The caller must hold mu, unless no other goroutine uses the database.
func (r *rethink) reload() error {
	text, err := os.ReadFile(filepath.Join(r.dir, "state.json"))
	if err != nil {
		return err
	}
	if r.state != nil && bytes.Equal(text, r.seen) {
		return nil
	}
	s, err := parseState(text)
	if err != nil {
		return err
	}
	r.state, r.seen = s, text
	return nil
}

// adopt replaces the state in memory and on disk. The caller holds mu.
func (r *rethink) adopt(s *state) error {
	if err := r.reload(); err != nil { // detects damaged data instead of overwriting it
		return err
	}
	own := *s
	own.Replica = r.state.Replica
	if err := own.save(r.dir); err != nil {
		return err
	}
	return r.reload()
}

// look requests the views of all other members, and copies a member's state if that state is newer. look also stores when each member was last healthy.
func (r *rethink) look(ctx context.Context) {
	r.mu.Lock()
	if err := r.reload(); err != nil {
		r.mu.Unlock()
		r.exit(err.Error())
		return
	}
	s := r.state
	r.mu.Unlock()

	ctx, cancel := context.WithTimeout(ctx, 900*time.Millisecond)
	defer cancel()
	found := map[string]peerView{}
	var wait sync.WaitGroup
	var guard sync.Mutex
	for _, id := range without(s.Members, s.Replica) {
		wait.Add(1)
		go func(id string) {
			defer wait.Done()
			var view peerView
			if r.ask(ctx, id, "GET", "/peer", nil, &view) == nil && view.Cluster == s.Cluster && view.Replica == id {
				guard.Lock()
				found[id] = view
				guard.Unlock()
			}
		}(id)
	}
	wait.Wait()

	r.mu.Lock()
	r.peers, r.booted = found, true
	for _, view := range found {
		for id, when := range view.Reports {
			if when.After(r.reports[id]) {
				r.reports[id] = when
			}
		}
	}
	if r.status().Healthy {
		r.reports[s.Replica] = time.Now().UTC().Truncate(time.Second)
	}
	if time.Since(r.saved) > reportEvery {
		r.reports.save(r.dir)
		r.saved = time.Now()
	}
	r.mu.Unlock()

	for id, view := range found {
		// Accept a state only from a replica that lists this replica as a member.
		if !contains(view.Members, s.Replica) || !(&state{Cluster: view.Cluster, Epoch: view.Epoch, Seq: view.Seq}).newer(s) {
			continue
		}
		var theirs state
		if r.ask(ctx, id, "GET", "/state", nil, &theirs) == nil {
			r.mu.Lock()
			if theirs.newer(r.state) && theirs.has(s.Replica) {
				r.adopt(&theirs)
			}
			r.mu.Unlock()
		}
	}
}

// status uses the views from the last call of look. The caller holds mu.
func (r *rethink) status() statusView {
	s := r.state
	view := statusView{Replica: s.Replica, Version: s.Version, Members: s.Members, Reports: r.reports, Settings: s.Settings}
	var silent []string
	for _, id := range s.Members {
		if peer, ok := r.peers[id]; id == s.Replica || ok && contains(peer.Members, s.Replica) {
			view.OK = append(view.OK, id)
		} else {
			silent = append(silent, id)
		}
	}
	view.Healthy = r.booted && 2*len(view.OK) > len(s.Members)
	if !view.Healthy {
		servers := make([]string, len(silent))
		for i, id := range silent {
			servers[i] = "dtr_rethinkdb_" + id
		}
		view.Why = "rethinkdb: some replicas are not ready. The following servers are not reachable: " + strings.Join(servers, ", ")
	}
	return view
}

// agree sends a new state to the old and new members. Without force, a majority of the remaining old members must accept the state.
func (r *rethink) agree(ctx context.Context, next *state, force bool) error {
	r.mu.Lock()
	old, self := r.state.Members, r.state.Replica
	if err := r.adopt(next); err != nil {
		r.mu.Unlock()
		return err
	}
	r.mu.Unlock()
	taken := 0
	for _, id := range old {
		if id == self {
			taken++
		}
	}
	all := append([]string{}, old...)
	for _, id := range next.Members {
		if !contains(all, id) {
			all = append(all, id)
		}
	}
	for _, id := range without(all, self) {
		if !next.has(id) {
			continue // do not send the state to removed members, because they no longer exist or will be deleted
		}
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
		if r.ask(ctx, id, "POST", "/adopt", next, nil) == nil && contains(old, id) {
			taken++
		}
		cancel()
	}
	left := 0 // number of old members that remain
	for _, id := range old {
		if next.has(id) {
			left++
		}
	}
	if !force && 2*taken <= left {
		return errors.New("a majority of the replicas did not take the change")
	}
	return nil
}

func (r *rethink) reconfigure(ctx context.Context, add map[string]string, remove []string, force bool) error {
	r.change.Lock()
	defer r.change.Unlock()
	r.look(ctx)
	r.mu.Lock()
	view, next := r.status(), *r.state
	r.mu.Unlock()
	if !view.Healthy && !force {
		return fmt.Errorf("replica %s is not healthy: %s", view.Replica, view.Why)
	}
	next.Members = without(next.Members, remove...)
	known := map[string]string{}
	for id, address := range next.Address {
		known[id] = address
	}
	next.Address = known
	for id, address := range add {
		next.Address[id] = address
		if !contains(next.Members, id) {
			next.Members = append(next.Members, id)
		}
	}
	sort.Strings(next.Members)
	if !contains(next.Members, view.Replica) {
		return errors.New("the replica that is to be kept cannot be removed")
	}
	next.Epoch++
	return r.agree(ctx, &next, force)
}

func (r *rethink) write(ctx context.Context, table string, row json.RawMessage) error {
	r.change.Lock()
	defer r.change.Unlock()
	r.mu.Lock()
	view, next := r.status(), *r.state
	r.mu.Unlock()
	if !view.Healthy {
		return errors.New(view.Why)
	}
	tables := map[string][]json.RawMessage{}
	for name, rows := range next.Tables {
		tables[name] = rows
	}
	tables[table] = append(append([]json.RawMessage{}, tables[table]...), row)
	next.Tables = tables
	next.Seq++
	return r.agree(ctx, &next, false)
}

func (r *rethink) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	reply := func(value any, err error) {
		if err != nil {
			http.Error(w, err.Error(), http.StatusConflict)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		json.NewEncoder(w).Encode(value)
	}
	locked := func(value func() any) any {
		r.mu.Lock()
		defer r.mu.Unlock()
		text, _ := json.Marshal(value())
		return json.RawMessage(text)
	}
	switch req.Method + " " + req.URL.Path {
	case "GET /peer":
		reply(locked(func() any {
			s := r.state
			return peerView{s.Replica, s.Cluster, s.Epoch, s.Seq, s.Members, r.status().Healthy, r.reports}
		}), nil)
	case "GET /status":
		reply(locked(func() any { return r.status() }), nil)
	case "GET /state":
		reply(locked(func() any { return r.state }), nil)
	case "POST /adopt":
		var next state
		err := json.NewDecoder(req.Body).Decode(&next)
		if err == nil {
			r.mu.Lock()
			if next.newer(r.state) {
				err = r.adopt(&next)
			}
			r.mu.Unlock()
		}
		reply(true, err)
	case "POST /reconfigure":
		var order struct {
			Add    map[string]string // addresses by ID
			Remove []string
			Force  bool
		}
		err := json.NewDecoder(req.Body).Decode(&order)
		if err == nil {
			err = r.reconfigure(req.Context(), order.Add, order.Remove, order.Force)
		}
		reply(true, err)
	case "POST /write":
		var order struct {
			Table string
			Row   json.RawMessage
		}
		err := json.NewDecoder(req.Body).Decode(&order)
		if err == nil {
			err = r.write(req.Context(), order.Table, order.Row)
		}
		reply(true, err)
	default:
		http.NotFound(w, req)
	}
}

// Rethink is the entry point of the container dtr-rethinkdb-ID.
func Rethink([]string) int {
	say := logger()
	r, err := newRethink(dataDir, func(why string) { say.fatal("%s", why) })
	if err != nil {
		say.fatal("%s", err)
	}
	go func() {
		for {
			r.look(context.Background())
			time.Sleep(tick)
		}
	}()
	return serve(say, &http.Server{Addr: ":" + clusterPort, Handler: r}, "", "")
}
