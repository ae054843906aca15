//go:build unix

package torture

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/internal/cosign"
	"github.com/milepost-log/milepost/verify"
)

// world holds the cluster under test and its fault injection state.
type world struct {
	t       *testing.T
	relay   *relay
	cluster *cluster.Cluster // initial configuration
	origin  string
	policy  *verify.Policy // genesis policy
	seen    *evidence
	logf    func(format string, args ...any)

	documents documentLedger

	losingDisk    sync.Mutex // held from a lost disk's scheduled time until the node has rejoined
	changingNodes sync.Mutex // held during a change of nodes, and while a node is without its data
	restoring     sync.Mutex // held during a stale restore, and while a node is without its data

	mu        sync.Mutex
	cfg       cluster.Cluster     // current configuration, including added nodes
	machine   map[string]*machine // registered nodes by ID
	clients   map[string]*client.Client
	faults    map[kind]int
	selfStops map[string]int // unrequested node exits by error code
}

// machine is where one node runs.
type machine struct {
	id, config string

	mu       sync.Mutex // held while starting or stopping the node
	run      *process   // nil while the node is meant to be down
	leaves   bool       // removed by governance, although the node may not know yet
	gone     bool       // the node has exited after removal, or was wiped
	diskFull bool       // the node's disk is full until its next start
	frozen   bool
}

// allowedExitCodes lists the only valid reasons for a node to stop itself during the test: a full disk, leading
// without a majority, removal, or a port briefly used by another process.
var allowedExitCodes = []string{"disk_full", "no_majority", "node_removed", "listen"}

func newWorld(t *testing.T, nodes int, logf func(string, ...any)) *world {
	t.Helper()
	w := &world{t: t, seen: newEvidence(), logf: logf, machine: map[string]*machine{}, clients: map[string]*client.Client{}, faults: map[kind]int{}, selfStops: map[string]int{}}
	c, err := embed.New(embed.Config{Dir: t.TempDir(), LastWord: func(c *cluster.Cluster) {
		for i := len(c.Nodes); i < nodes; i++ { // insert extra voters before the final non-voter
			address, err := embed.FreeAddress()
			w.must(err)
			c.Nodes = slices.Insert(c.Nodes, i-1, cluster.NodeConfig{ID: fmt.Sprintf("voter%d", i), Member: c.Members[0].Name, Address: address, Votes: true})
		}
	}})
	w.must(err)
	w.cluster, w.cfg = c.Cluster, *c.Cluster
	w.policy, err = c.Policy()
	w.must(err)
	f, err := cluster.ReadFounding(c.Cluster.FoundingPath())
	w.must(err)
	w.origin = f.Origin
	w.relay, err = newRelay()
	w.must(err)
	t.Cleanup(func() {
		w.each(func(m *machine) {
			if m.run != nil {
				m.run.kill()
			}
		})
		w.relay.close()
	})
	for _, n := range c.Cluster.Nodes {
		w.register(n)
		w.must(w.start(n.ID))
	}
	return w
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// founders returns the IDs of the initial nodes.
func (w *world) founders() (ids []string) {
	for _, n := range w.cluster.Nodes {
		ids = append(ids, n.ID)
	}
	return ids
}

// register gives a node its machine, with a cluster file of its own.
func (w *world) register(n cluster.NodeConfig) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.relay.Name(n.Address, n.ID)
	if _, err := w.cfg.Node(n.ID); err != nil {
		w.cfg.Nodes = append(slices.Clone(w.cfg.Nodes), n)
	}
	text, err := toml.Marshal(&w.cfg)
	w.must(err)
	m := &machine{id: n.ID, config: filepath.Join(w.cluster.Path(), n.ID+".toml")}
	w.must(os.WriteFile(m.config, text, 0o600))
	w.machine[n.ID] = m
}

// at returns a node's machine, or nil if the node was never registered.
func (w *world) at(id string) *machine {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.machine[id]
}

// ids lists the nodes that were not removed.
func (w *world) ids() (ids []string) {
	w.each(func(m *machine) {
		if !m.gone && !m.leaves {
			ids = append(ids, m.id)
		}
	})
	return ids
}

// each calls fn for every machine in ID order, holding that machine's lock.
func (w *world) each(fn func(*machine)) {
	w.mu.Lock()
	ids := sorted(w.machine)
	w.mu.Unlock()
	for _, id := range ids {
		m := w.at(id)
		m.mu.Lock()
		fn(m)
		m.mu.Unlock()
	}
}

func (w *world) start(id string) error {
	m := w.at(id)
	m.mu.Lock()
	defer m.mu.Unlock()
	return w.startLocked(m)
}

func (w *world) startLocked(m *machine) (err error) {
	if m.gone || m.run != nil && m.run.running() {
		return nil
	}
	m.frozen, m.diskFull = false, false
	m.run, err = run(m.id, m.config, w.relay.address())
	return err
}

// supervise restarts nodes that exit, as systemd would, once they have disk space. It records any exit with an
// unexpected code.
func (w *world) supervise(ctx context.Context) {
	for ctx.Err() == nil {
		w.each(func(m *machine) {
			if m.run == nil || m.run.running() || m.gone {
				return
			}
			ended := m.run
			m.run = nil
			code, message := ended.exitReason()
			if message != "" {
				w.logf("%s stopped itself: [%s] %s", m.id, code, message)
				w.mu.Lock()
				w.selfStops[code]++
				w.mu.Unlock()
			}
			switch {
			case code == "node_removed":
				m.gone = true
				return
			case message == "" && ended.err != nil:
				w.seen.addViolation(fmt.Sprintf("%s exited without a reason: %v\n%s", m.id, ended.err, ended.output))
			case message != "" && !slices.Contains(allowedExitCodes, code):
				w.seen.addViolation(fmt.Sprintf("%s stopped itself: [%s] %s", m.id, code, message))
			}
			// Do not restart the node while its disk is full.
			if m.diskFull {
				return
			}
			if err := w.startLocked(m); err != nil {
				w.seen.addViolation(err.Error())
			}
		})
		pause(ctx, 200*time.Millisecond)
	}
}

// inject starts a fault and returns a function that ends it. It returns nil if the fault is not applicable or ends
// automatically.
func (w *world) inject(e event) (end func()) {
	id := e.who[0]
	if e.kind == isolated {
		for end := time.Now().Add(e.length); ; pause(context.Background(), 50*time.Millisecond) {
			if id = w.leads(); id != "" {
				break
			}
			if time.Now().After(end) {
				return nil
			}
		}
	}
	m := w.at(id)
	if m == nil { // the node has not been added yet
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.gone {
		return nil
	}
	others := slices.DeleteFunc(w.otherIDs(m), func(other string) bool { return e.kind == partitioned && slices.Contains(e.who, other) })
	up := m.run != nil && m.run.running() && !m.frozen
	end = func() {}
	switch e.kind {
	case killed, restarted, frozen, full, jumped, staleRestore:
		if !up {
			return nil
		}
	}
	switch e.kind {
	case killed:
		m.run.kill()
		m.run = nil
		end = func() { w.start(id) }
	case restarted:
		m.run.signal(syscall.SIGTERM) // the supervisor starts it again
	case staleRestore:
		// If two voters are rolled back over the same period, both may lose an entry that only they had committed. The
		// nodes then rightly refuse to elect a leader.
		if !w.restoring.TryLock() {
			return nil
		}
		m.run.kill()
		copied := time.Now()
		nodeBackup, err := w.copyOf(id)
		w.mustSucceed(err)
		w.mustSucceed(w.startLocked(m))
		end = func() {
			defer w.restoring.Unlock()
			w.restart(m, func() error {
				defer w.documents.lose(id, copied)
				return nodeBackup.restore(e.mark)
			})
		}
	case frozen:
		p := m.run
		p.signal(syscall.SIGSTOP)
		m.frozen = true
		end = func() {
			m.mu.Lock()
			defer m.mu.Unlock()
			m.frozen = false
			p.signal(syscall.SIGCONT)
		}
	case full:
		m.run.sendCommand("disk full")
		m.diskFull = true
		// Kill the node before restarting it, because it is still running if it had nothing to write.
		end = func() {
			m.mu.Lock()
			defer m.mu.Unlock()
			if m.run != nil {
				m.run.kill()
			}
			w.startLocked(m)
		}
	case jumped:
		p := m.run
		p.sendCommand("clock %d", e.by)
		end = func() { p.sendCommand("clock 0") }
	case partitioned:
		for _, a := range e.who {
			for _, b := range others {
				w.relay.Hold(a, b)
			}
		}
		end = func() { w.heal(e.who, others) }
	case oneWay:
		for _, b := range others {
			w.relay.HoldOneWay(id, b)
		}
		end = func() { w.heal([]string{id}, others) }
	case isolated:
		for _, b := range others {
			w.relay.Cut(id, b)
		}
		end = func() { w.heal([]string{id}, others) }
	case slowed:
		for _, b := range others {
			w.relay.Delay(id, b, e.by)
		}
		end = func() { w.heal([]string{id}, others) }
	}
	w.count(e.kind)
	return end
}

// mustSucceed records a violation if err is not nil.
func (w *world) mustSucceed(err error) {
	if err != nil {
		w.seen.addViolation(err.Error())
	}
}

// markers returns the paths of the files in a node's key directory that record its progress.
func (w *world) markers(id string) []string {
	return []string{w.cluster.ReachedPath(id), cosign.MarkerPath(w.cluster, id)}
}

// nodeBackup is a backup of a node's files and markers.
type nodeBackup struct {
	data, copy string
	markers    map[string][]byte // contents by path; nil for a marker that did not exist
}

func (w *world) copyOf(id string) (k nodeBackup, err error) {
	k = nodeBackup{data: w.cluster.DataPath(id), markers: map[string][]byte{}}
	if k.copy, err = os.MkdirTemp(w.cluster.Path(), "copy-"); err != nil {
		return k, err
	}
	for _, path := range w.markers(id) {
		if k.markers[path], err = os.ReadFile(path); err != nil && !errors.Is(err, os.ErrNotExist) {
			return k, err
		}
	}
	return k, os.CopyFS(filepath.Join(k.copy, "data"), os.DirFS(k.data))
}

// restore restores the node's files and, if markers is set, its markers.
func (k nodeBackup) restore(markers bool) error {
	err := os.RemoveAll(k.data)
	for path, text := range k.markers {
		if markers && text == nil {
			err = errors.Join(err, os.RemoveAll(path))
		} else if markers {
			err = errors.Join(err, os.WriteFile(path, text, 0o600))
		}
	}
	return errors.Join(err, os.Rename(filepath.Join(k.copy, "data"), k.data), os.RemoveAll(k.copy))
}

// otherIDs lists the other nodes without locking their machines.
func (w *world) otherIDs(m *machine) (ids []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, id := range sorted(w.machine) {
		if id != m.id {
			ids = append(ids, id)
		}
	}
	return ids
}

func (w *world) count(k kind) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.faults[k]++
}

func (w *world) heal(these, those []string) {
	for _, a := range these {
		for _, b := range those {
			w.relay.Heal(a, b)
		}
	}
}

// leads returns the ID of a node that claims to be the leader, or "".
func (w *world) leads() string {
	for _, id := range w.ids() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		s, err := w.client(id).Status(ctx)
		cancel()
		if err == nil && s.Role == "leader" {
			return id
		}
	}
	return ""
}

// client returns a client for a node, authenticated as the dealer.
func (w *world) client(id string) *client.Client {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.clients[id] == nil {
		k, err := keyfile.ReadKeyFile(w.cluster.KeyPath("node/"+id, keyfile.UseTLS), nil)
		w.must(err)
		pin, err := k.Public()
		w.must(err)
		own, err := keyfile.ReadKeyFile(w.cluster.KeyPath(dealer, keyfile.UseTLS), nil)
		w.must(err)
		identity, err := own.TLS()
		w.must(err)
		entry, err := w.cfg.Node(id)
		w.must(err)
		w.clients[id] = client.NewClient(entry.Address, pin, identity, nil)
	}
	return w.clients[id]
}

// pause sleeps for d or until ctx is cancelled.
func pause(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}
