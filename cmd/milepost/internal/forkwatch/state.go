package forkwatch

import (
	"encoding/json"
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/verify"
)

const (
	stateFormat   = "milepost/monitor-state@v1"
	maxStateBytes = 256 << 20

	stateFile      = "state.json"
	governanceFile = "governance.mileproof"
	evidenceDir    = "evidence"

	// An evidence file's name consists of a prefix, the escaped name of a node or witness, and the suffix.
	forkPrefix     = "fork-"
	witnessPrefix  = "witness-"
	evidenceSuffix = ".json"
)

// checkpoint is a checkpoint whose signatures the monitor has verified. It is stored as the signed note.
type checkpoint struct {
	verify.Checkpoint
	note []byte
}

func (c *checkpoint) MarshalText() ([]byte, error) { return c.note, nil }

func (c *checkpoint) UnmarshalText(note []byte) error {
	parsed, _, err := verify.ParseCheckpoint(note)
	if err == nil {
		c.Checkpoint, c.note = *parsed, append([]byte(nil), note...)
	}
	return err
}

// state is everything that the monitor remembers between rounds.
type state struct {
	Format string `json:"format"`
	Origin string `json:"origin"`

	// Latest is the largest checkpoint that was proved to extend every earlier value of this field.
	Latest *checkpoint          `json:"latest,omitempty"`
	Nodes  map[string]nodeState `json:"nodes"` // keyed by node ID
}

type nodeState struct {
	Reached uint64 `json:"reached"` // largest consistent tree size that the node has served

	// Pending is the node's oldest checkpoint that could not be compared. It is retained because the tiles of honest
	// nodes can prove a fork later, even if this node never serves that checkpoint again.
	Pending *checkpoint `json:"pending,omitempty"`

	Awaited      uint64    `json:"awaited,omitempty"`      // a size that the log has reached but the node has not
	AwaitedSince time.Time `json:"awaited_since,omitzero"` // when the log reached that size
}

// directory is the monitor's locked state directory.
type directory struct {
	path string
	lock *flock.Flock
}

func openDirectory(path string) (*directory, error) {
	if err := durable.MkdirAll(path, 0o755); err != nil {
		return nil, fault.New("file", path, "cannot create the state directory").Because(files.Bare(err))
	}
	lock := flock.New(filepath.Join(path, "lock"))
	if locked, err := lock.TryLock(); err != nil {
		return nil, fault.New("file", path, "cannot lock the state directory").Because(files.Bare(err))
	} else if !locked {
		return nil, fault.New("monitor_state", path, "another monitor is using this state directory").
			WithHint("stop the other monitor, or choose another directory with --state")
	}
	return &directory{path: path, lock: lock}, nil
}

// read returns nil if the file does not exist.
func (d *directory) read(name string, limit int64) ([]byte, error) {
	data, err := files.Read(filepath.Join(d.path, name), limit)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return data, err
}

func (d *directory) write(name string, data []byte) error {
	return files.Write(filepath.Join(d.path, name), data, 0o644)
}

// loadState refuses a damaged file, because starting again would forget the history that nodes must extend.
func (d *directory) loadState(origin string) (*state, error) {
	data, err := d.read(stateFile, maxStateBytes)
	if err != nil || data == nil {
		return &state{Format: stateFormat, Origin: origin, Nodes: map[string]nodeState{}}, err
	}
	s, path := new(state), filepath.Join(d.path, stateFile)
	if err := json.Unmarshal(data, s); err != nil || s.Format != stateFormat || s.Nodes == nil {
		return nil, fault.New("monitor_state", path, "the state file is damaged or has an unknown format").Because(err).
			WithHint("restore it from a backup; deleting it makes the monitor forget the checkpoints that it has seen")
	}
	if s.Origin != origin {
		return nil, fault.New("monitor_state", path, "the state belongs to another log: "+s.Origin).
			WithHint("use a separate --state directory for each log")
	}
	return s, nil
}

func (d *directory) saveState(s *state) error {
	data, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	return d.write(stateFile, append(data, '\n'))
}

// saveEvidence retains the first evidence that involves a node, which limits the disk space that a fork can use.
func (d *directory) saveEvidence(node string, e *Evidence) error {
	return d.saveOnce(evidenceFile(forkPrefix, node), e.Bytes())
}

func evidenceFile(prefix, name string) string {
	return filepath.Join(evidenceDir, prefix+url.QueryEscape(name)+evidenceSuffix)
}

// saveOnce writes a file in the evidence directory, unless it exists.
func (d *directory) saveOnce(name string, data []byte) error {
	if _, err := os.Stat(filepath.Join(d.path, name)); err == nil {
		return nil
	}
	if err := durable.MkdirAll(filepath.Join(d.path, evidenceDir), 0o755); err != nil {
		return fault.New("file", d.path, "cannot create the evidence directory").Because(files.Bare(err))
	}
	return d.write(name, data)
}

// evidence returns the paths of the retained evidence files of one kind.
func (d *directory) evidence(prefix string) (paths []string, err error) {
	dir := filepath.Join(d.path, evidenceDir)
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fault.New("file", dir, "cannot list the evidence").Because(files.Bare(err))
	}
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), prefix) && strings.HasSuffix(entry.Name(), evidenceSuffix) {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	return paths, nil
}
