package node_test

import (
	"io"
	"math"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/wire"
)

// impostor sends arbitrary Raft messages with the key and address of a stopped node.
type impostor struct {
	c         *nodetest.Harness
	id        string
	address   string
	port      *wire.Port
	transport *raft.NetworkTransport
}

func newImpostor(c *nodetest.Harness, id string) *impostor {
	c.T.Helper()
	identity, err := c.Key("node/"+id, keyfile.UseTLS).TLS()
	nodetest.Must(c.T, err)
	entry, err := c.Cluster.Cluster.Node(id)
	nodetest.Must(c.T, err)
	pins := map[raft.ServerAddress]string{}
	for _, n := range c.Cluster.Cluster.Nodes {
		pin, err := c.Key("node/"+n.ID, keyfile.UseTLS).Public()
		nodetest.Must(c.T, err)
		pins[raft.ServerAddress(n.Address)] = pin
	}
	port, err := wire.Listen(entry.Address, wire.Config{
		Identity: identity, RaftPeer: func(string) (string, bool) { return "", false },
		PinsOf: func(a raft.ServerAddress) []string { return []string{pins[a]} },
	})
	nodetest.Must(c.T, err)
	i := &impostor{c: c, id: id, address: entry.Address, port: port, transport: raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: port.Raft(), MaxPool: 1, Timeout: 5 * time.Second,
	})}
	c.T.Cleanup(i.end)
	return i
}

func (i *impostor) end() {
	i.transport.Close()
	i.port.Close()
}

// send acts as the leader of the given term, and sends a node the entries that follow the index prev. It reports
// whether they were stored.
func (i *impostor) send(to string, term, prev, prevTerm uint64, entries ...*raft.Log) bool {
	i.c.T.Helper()
	target, err := i.c.Cluster.Cluster.Node(to)
	nodetest.Must(i.c.T, err)
	for _, e := range entries {
		if e.Type == raft.LogCommand && e.Term == 0 {
			e.Term = term
		}
	}
	var resp raft.AppendEntriesResponse
	i.c.Eventually("a response from "+to, func() bool { // Raft may be restarting
		if i.c.Nodes[to].Err() != nil {
			return true // the message stopped the node
		}
		resp = raft.AppendEntriesResponse{}
		return i.transport.AppendEntries(raft.ServerID(to), raft.ServerAddress(target.Address), &raft.AppendEntriesRequest{
			RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(i.id), Addr: []byte(i.address)},
			Term:      term, PrevLogEntry: prev, PrevLogTerm: prevTerm, Entries: entries, LeaderCommitIndex: prev,
		}, &resp) == nil
	})
	return resp.Success
}

// A dishonest leader sends invalid entries. None is stored, Raft restarts if a rejection follows a truncation, and
// committed entries are never rewritten.
func TestImpostorLeader(t *testing.T) {
	t.Parallel()
	var still atomic.Pointer[time.Time] // freezes turin's clock if set
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		if id == "turin" {
			cfg.Now = func() time.Time {
				if at := still.Load(); at != nil {
					return *at
				}
				return time.Now()
			}
		}
	})
	lead(c, "lyon")
	c.Ack("turin", c.Readings(3)...)
	size, root := c.WaitAgreed()
	// Alone with the impostor, turin can win no election.
	for _, id := range []string{"lyon", "leeds", "mutual"} {
		c.StopNode(id)
	}
	turin := c.Nodes["turin"]
	// Lyon may have transferred its leadership to turin, whose ledger can grow for as long as it leads.
	c.Eventually("turin to have no leader", func() bool {
		status := turin.Status()
		return status.Role != "leader" && status.Leader == ""
	})
	liar := newImpostor(c, "lyon")
	last, lastTerm := turin.Entry(0)
	term := turin.Status().Term + 1
	entry := func(index uint64, data []byte) *raft.Log {
		return &raft.Log{Index: index, Type: raft.LogCommand, Data: data}
	}
	sound := node.EncodeBatch(time.Now(), c.Reading(nodetest.NewVIN(), 50_000))
	poisoned := node.EncodeBatch(time.Now().AddDate(1, 0, 0), c.Reading(nodetest.NewVIN(), 60_000))
	// Freeze the clock, so that each batch is still the intended time ahead when it is checked.
	stopped := time.Now()
	still.Store(&stopped)
	ahead := func(d time.Duration) []byte {
		return node.EncodeBatch(stopped.Add(d), c.Reading(nodetest.NewVIN(), 60_000))
	}

	for what, e := range map[string]*raft.Log{
		"garbage":         entry(last+1, []byte("garbage")),
		"a later version": entry(last+1, append([]byte{2}, sound[1:]...)),
		"an empty entry":  entry(last+1, nil),
		"the future":      entry(last+1, poisoned),
		"10m10s ahead":    entry(last+1, ahead(10*time.Minute+10*time.Second)),
		"a gap":           entry(last+2, sound),
		"an unknown type": {Index: last + 1, Term: term, Type: 99, Data: sound},
	} {
		term++
		if liar.send("turin", term, last, lastTerm, e) {
			t.Errorf("%s was stored", what)
		}
		if now, _ := turin.Entry(0); now != last {
			t.Fatalf("%s: the ledger ends at %d, want %d", what, now, last)
		}
	}
	if c.Logged("turin", "restarting Raft: its last index") {
		t.Errorf("Raft was restarted unnecessarily:\n%s", logOf(c, "turin"))
	}
	term++
	if !liar.send("turin", term, last, lastTerm, entry(last+1, ahead(9*time.Minute+50*time.Second))) {
		t.Error("an entry 9m50s ahead was not stored")
	}
	still.Store(nil)

	// A valid uncommitted entry is replaced with an invalid one.
	term++
	if !liar.send("turin", term, last, lastTerm, entry(last+1, sound)) {
		t.Fatal("a valid entry was not stored")
	}
	term++
	if liar.send("turin", term, last, lastTerm, entry(last+1, poisoned)) {
		t.Error("a future-dated entry was stored")
	}
	c.Eventually("Raft to restart", func() bool { return c.Logged("turin", "restarting Raft: its last index") })
	if now, _ := turin.Entry(0); now != last {
		t.Fatalf("the ledger ends at %d, want %d", now, last)
	}

	// Try to replace a committed entry.
	before, beforeTerm := turin.Entry(last - 1)
	term++
	if liar.send("turin", term, before, beforeTerm, entry(last, sound)) {
		t.Error("history was rewritten")
	}
	nodetest.WantCode(t, c.WaitStopped("turin"), "ledger_rewrite")
	for _, words := range []string{`msg="leader tried to rewrite final entries" peer=lyon`, `msg="refused to store a ledger entry" peer=lyon`} {
		if !c.Logged("turin", words) {
			t.Errorf("the diagnostic log does not contain %s", words)
		}
	}
	liar.end()

	for _, id := range []string{"lyon", "turin", "leeds", "mutual"} {
		c.StartNode(id)
	}
	c.WaitReady()
	if s, r := c.WaitAgreed(); s != size || r != root {
		t.Errorf("the tree changed: %d leaves, previously %d", s, size)
	}
	c.Ack("turin", c.Reading(nodetest.NewVIN(), 70_000))
	c.WaitAgreed()
}

// A non-voter sends messages that would make the library panic, hang or exhaust its terms. The others can still
// write and elect a leader.
func TestMalformedRaftMessages(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	lead(c, "lyon")
	c.StopNode("mutual")
	liar := newImpostor(c, "mutual")
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("mutual"), Addr: []byte(liar.address)}
	last, lastTerm := c.Nodes["turin"].Entry(0)
	endless, end := io.Pipe()
	t.Cleanup(func() { end.Close() })
	snapshot := func(to raft.Server, req raft.InstallSnapshotRequest, data io.Reader) {
		req.RPCHeader, req.SnapshotVersion = header, 1
		_ = liar.transport.InstallSnapshot(to.ID, to.Address, &req, new(raft.InstallSnapshotResponse), data)
	}
	appends := func(to raft.Server, req raft.AppendEntriesRequest) {
		req.RPCHeader = header
		_ = liar.transport.AppendEntries(to.ID, to.Address, &req, new(raft.AppendEntriesResponse))
	}
	for _, lie := range []struct {
		name string
		tell func(to raft.Server, term uint64)
	}{
		{"a nil entry", func(to raft.Server, term uint64) {
			appends(to, raft.AppendEntriesRequest{Term: term, Entries: []*raft.Log{nil}})
		}},
		{"a snapshot with no configuration", func(to raft.Server, term uint64) {
			snapshot(to, raft.InstallSnapshotRequest{Term: term, Configuration: []byte("x")}, strings.NewReader(""))
		}},
		{"a snapshot that never ends", func(to raft.Server, term uint64) {
			go snapshot(to, raft.InstallSnapshotRequest{Size: 1 << 40}, endless)
		}},
		{"a vote in the maximum term", func(to raft.Server, _ uint64) {
			_ = liar.transport.RequestVote(to.ID, to.Address, &raft.RequestVoteRequest{RPCHeader: header, Term: math.MaxUint64, LeadershipTransfer: true}, new(raft.RequestVoteResponse))
		}},
		{"a heartbeat in the maximum term", func(to raft.Server, _ uint64) {
			appends(to, raft.AppendEntriesRequest{Term: math.MaxUint64})
		}},
		{"an entry in the maximum term", func(to raft.Server, term uint64) {
			appends(to, raft.AppendEntriesRequest{Term: term, PrevLogEntry: last, PrevLogTerm: lastTerm, Entries: []*raft.Log{{Index: last + 1, Term: math.MaxUint64, Type: raft.LogNoop}}})
		}},
	} {
		t.Run(lie.name, func(t *testing.T) {
			for _, id := range []string{"leeds", "lyon", "turin"} {
				entry, err := c.Cluster.Cluster.Node(id)
				nodetest.Must(t, err)
				lie.tell(raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(entry.Address)}, c.Nodes[id].Status().Term+1)
			}
			c.Ack("turin", c.Reading(nodetest.NewVIN(), 50_000))
			last, lastTerm = c.Nodes["turin"].Entry(0)
		})
	}
	lead(c, c.Followers()[0])
	c.Ack("turin", c.Reading(nodetest.NewVIN(), 50_000))
}

// A non-voter cannot send Raft messages in a voter's name.
func TestNodeCannotImpersonateAVoter(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	lead(c, "lyon")
	c.StopNode("mutual")
	liar := newImpostor(c, "mutual")
	turin, err := c.Cluster.Cluster.Node("turin")
	nodetest.Must(t, err)
	leeds, err := c.Cluster.Cluster.Node("leeds")
	nodetest.Must(t, err)
	ask := &raft.RequestVoteRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("turin"), Addr: []byte(turin.Address)},
		Term:      c.Nodes["leeds"].Status().Term + 1, LastLogIndex: 1 << 40, LastLogTerm: 1 << 40, LeadershipTransfer: true,
	}
	var vote raft.RequestVoteResponse
	if err := liar.transport.RequestVote("leeds", raft.ServerAddress(leeds.Address), ask, &vote); err == nil || vote.Granted {
		t.Errorf("the impostor received a vote in turin's name: %+v", vote)
	}
	waitBlamed(c, role{liar: "mutual"}, "request_form", "leeds")
	c.Ack("turin", c.Reading(nodetest.NewVIN(), 50_000))
}
