package dtr

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// A replica stores its data as JSON in the volume dtr-rethink-ID. This volume survives the containers, and tests can damage the data:
//
//	state.json     the common state of all replicas: members, settings, tables
//	reported.json  when each replica was last healthy
//	filler         how many bytes of filler a backup gets, to increase its size
const (
	dataDir = "/data" // mount point of the volume dtr-rethink-ID
	caDir   = "/ca"   // mount point of the volume dtr-ca-ID
)

// settings are the options that the caller of the bootstrap has chosen.
type settings struct {
	UCPURL      string
	UCPCA       string
	UCPInsecure bool
	ExternalURL string
	Storage     string // "default", "volume:NAME" or the NFS URL
	CACert      string // PEM; this CA signs the certificate of every replica
	CAKey       string
}

// state is common to all replicas. Epoch increases with each membership change. Seq increases with each write.
type state struct {
	Cluster  string
	Replica  string // ID of the replica that has this copy
	Version  string
	Epoch    int
	Seq      int
	Members  []string
	Address  map[string]string // address of each member's database: host:port
	Settings settings
	Tables   map[string][]json.RawMessage
}

func (s *state) newer(than *state) bool {
	return s.Cluster == than.Cluster && (s.Epoch > than.Epoch || s.Epoch == than.Epoch && s.Seq > than.Seq)
}

func (s *state) has(id string) bool { return contains(s.Members, id) }

func contains(list []string, word string) bool {
	for _, one := range list {
		if one == word {
			return true
		}
	}
	return false
}

// without returns the list without these words.
func without(list []string, words ...string) []string {
	left := []string{}
	for _, one := range list {
		if !contains(words, one) {
			left = append(left, one)
		}
	}
	return left
}

// parseState returns an error if the text is not a valid state.
func parseState(text []byte) (*state, error) {
	s := &state{}
	if err := json.Unmarshal(text, s); err != nil {
		return nil, fmt.Errorf("the data is corrupt: %w", err)
	}
	if s.Cluster == "" || s.Replica == "" || s.Version == "" || !s.has(s.Replica) {
		return nil, errors.New("the data is corrupt: it belongs to no replica")
	}
	return s, nil
}

func loadState(dir string) (*state, error) {
	text, err := os.ReadFile(filepath.Join(dir, "state.json"))
	if err != nil {
		return nil, err
	}
	return parseState(text)
}

func (s *state) save(dir string) error { return saveJSON(filepath.Join(dir, "state.json"), s) }

// reports maps each replica to the time at which it was last healthy.
type reports map[string]time.Time

func loadReports(dir string) reports {
	r := reports{}
	if text, err := os.ReadFile(filepath.Join(dir, "reported.json")); err == nil {
		json.Unmarshal(text, &r) // an error is harmless, because it only makes the times unknown
	}
	return r
}

func (r reports) save(dir string) error { return saveJSON(filepath.Join(dir, "reported.json"), r) }

func saveJSON(path string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return saveFile(path, append(text, '\n'), 0o600)
}

// saveFile replaces a file atomically (rename(2)). After a crash, the path has either the old or the new content.
func saveFile(path string, text []byte, mode os.FileMode) error {
	aside := path + ".new"
	file, err := os.OpenFile(aside, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, mode)
	if err != nil {
		return err
	}
	_, err = file.Write(text)
	if err == nil {
		err = file.Sync()
	}
	if bad := file.Close(); err == nil {
		err = bad
	}
	if err != nil {
		return err
	}
	return os.Rename(aside, path)
}
