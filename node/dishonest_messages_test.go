package node_test

import (
	"bytes"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// One of four nodes replays old checkpoints, returns invalid cosignatures or floods its peers. Whatever its Raft
// role, the other nodes continue and report it, and no proof file that contains its forgeries verifies.
func TestDishonestNodeMessages_Long(t *testing.T) {
	t.Parallel()
	for _, r := range roles {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			var garble atomic.Bool
			c := nodetest.Start(t, func(id string, cfg *node.Config) {
				if id == r.liar {
					cfg.Lie(node.Lies{Cosign: func(sigs []certs.Sig) []certs.Sig {
						if garble.Load() {
							sigs = spoiled(sigs)
						}
						return sigs
					}})
				}
			})
			lead(c, r.leader)
			c.RunSubtests(t,
				nodetest.Subtest{Name: "replays old heads", Run: func(t *testing.T, c *nodetest.Harness) { replays(c, r) }},
				nodetest.Subtest{Name: "cosigns garbage", Run: func(t *testing.T, c *nodetest.Harness) { cosignsGarbage(c, r, &garble) }},
				nodetest.Subtest{Name: "floods", Run: func(t *testing.T, c *nodetest.Harness) { floods(c, r) }})
			for _, id := range c.IDs() {
				if err := c.Nodes[id].Err(); err != nil {
					t.Errorf("%s has stopped: %v", id, err)
				}
			}
		})
	}
}

// spoiled returns signatures with one bit flipped.
func spoiled(sigs []certs.Sig) []certs.Sig {
	sigs = slices.Clone(sigs)
	for i := range sigs {
		sigs[i].Bytes = bytes.Clone(sigs[i].Bytes)
		sigs[i].Bytes[len(sigs[i].Bytes)-1] ^= 1
	}
	return sigs
}

func replays(c *nodetest.Harness, r role) {
	car := nodetest.NewVIN()
	c.Ack("leeds", c.Reading(car, 50_000))
	c.WaitAgreed()
	old := c.Published("leeds")
	oldFile, err := c.As("leeds", nodetest.Dealer).Proof(c.T.Context(), record.VehicleSubject(car))
	nodetest.Must(c.T, err)
	c.Ack("leeds", c.Reading(car, 60_000))
	size, _ := c.WaitAgreed()
	for _, id := range r.honest() {
		c.Eventually("the newest head at "+id, func() bool { return c.Nodes[id].Status().Published == size })
		// Replaying a valid checkpoint is harmless.
		nodetest.Must(c.T, node.PushHead(c.T.Context(), c.NodeClient(r.liar, id), old))
		if now := c.Nodes[id].Status().Published; now != size {
			c.T.Errorf("the published size of %s decreased from %d to %d", id, size, now)
		}
		_, err := askCosign(c, r.liar, id, old, func(uint64) [][32]byte { return nil })
		nodetest.WantCode(c.T, err, "old_size")
	}
	waitBlamed(c, r, "old_size", r.honest()...)
	// The new history does not verify under the old checkpoint. The old file stays valid and shows its date.
	file, err := c.As("leeds", nodetest.Dealer).Proof(c.T.Context(), record.VehicleSubject(car))
	nodetest.Must(c.T, err)
	f, err := verify.ParseFile(file)
	nodetest.Must(c.T, err)
	p, err := verify.ParseTLogProof(f.TLogProof)
	nodetest.Must(c.T, err)
	p.Checkpoint = old
	f.TLogProof = p.Bytes()
	fails(c, f.Bytes(), "inclusion")
	rep := verify.Verify(oldFile, verify.Options{Policy: c.TrustPolicy(), Now: time.Now().Add(time.Hour), MaxAge: time.Minute})
	nodetest.WantCode(c.T, rep.Failure, "too_old")
	c.Ack("turin", c.Reading(nodetest.NewVIN(), 70_000))
	c.WaitAgreed()
}

func cosignsGarbage(c *nodetest.Harness, r role, garble *atomic.Bool) {
	car := nodetest.NewVIN()
	c.Ack("leeds", c.Reading(car, 50_000))
	c.WaitAgreed()
	file, err := c.As("leeds", nodetest.Dealer).Proof(c.T.Context(), record.VehicleSubject(car))
	nodetest.Must(c.T, err)
	f, err := verify.ParseFile(file)
	nodetest.Must(c.T, err)
	p, err := verify.ParseTLogProof(f.TLogProof)
	nodetest.Must(c.T, err)
	// The file's checkpoint, with an invalid cosignature from the dishonest node.
	head, n, err := verify.ParseCheckpoint(p.Checkpoint)
	nodetest.Must(c.T, err)
	cosigner, err := c.Key("node/"+r.liar, "cosigner").Cosigner(time.Now)
	nodetest.Must(c.T, err)
	n.Sigs = slices.DeleteFunc(n.Sigs, func(s certs.Sig) bool { return s.Name == record.NodeName(c.Origin, r.liar) })
	sig, err := cosigner.Sign([]byte(head.Text()))
	nodetest.Must(c.T, err)
	n.Sigs = append(n.Sigs, spoiled([]certs.Sig{sig})...)
	p.Checkpoint = n.Bytes()
	f.TLogProof = p.Bytes()
	fails(c, f.Bytes(), "cosigner_bad")

	if r.leader == r.liar {
		// As the leader, the node announces such checkpoints to its peers.
		for _, id := range r.honest() {
			nodetest.WantCode(c.T, node.PushHead(c.T.Context(), c.NodeClient(r.liar, id), p.Checkpoint), "cosigner_bad")
		}
		waitBlamed(c, r, "cosigner_bad", r.honest()...)
	} else {
		garble.Store(true)
		c.Eventually("the leader to report the node that is not cosigning", func() bool {
			lead(c, r.leader)
			c.Ack("leeds", c.Reading(nodetest.NewVIN(), 50_000))
			silent := c.Nodes[r.leader].Status().Silent
			return len(silent) == 1 && silent[0].Node == r.liar && silent[0].Error.Code == "cosignature"
		})
		waitBlamed(c, r, "cosignature", r.leader)
		garble.Store(false)
	}
	c.Ack("leeds", c.Reading(nodetest.NewVIN(), 60_000))
	c.WaitAgreed()
	if _, err := c.TrustPolicy().Check(c.Published("leeds"), time.Now()); err != nil {
		c.T.Errorf("the published head: %v", err)
	}
}

// floods sends thousands of checkpoints and add-checkpoint requests to all peers, exceeding their concurrency
// limits.
func floods(c *nodetest.Harness, r role) {
	c.Ack("leeds", c.Readings(2)...)
	size, root := c.WaitAgreed()
	old := c.Published("leeds")
	var wrong [][]byte
	for i := range 100 {
		other := root
		other[i%32] ^= byte(i + 1)
		wrong = append(wrong, c.Checkpoint(size-uint64(i%2), other, r.liar, r.liar))
	}
	bodies := append([][]byte{old, []byte("garbage"), bytes.Repeat([]byte("x"), 1<<20)}, wrong...)
	ahead := c.Checkpoint(size+1_000_000, root, r.liar) // makes the receiver wait for its tree
	none := func(uint64) [][32]byte { return nil }
	ctx := c.T.Context()
	var sent atomic.Int64
	var stop atomic.Bool
	var flood sync.WaitGroup
	for _, id := range r.honest() {
		cl := c.NodeClient(r.liar, id)
		for range 5 {
			flood.Go(func() {
				for ; !stop.Load(); nodetest.Pause(10 * time.Millisecond) {
					sent.Add(1)
					_, _ = node.AskCosign(ctx, cl, ahead, none)
				}
			})
		}
		flood.Go(func() {
			for i := 0; !stop.Load(); nodetest.Pause(time.Millisecond) {
				i++
				sent.Add(1)
				if body := bodies[i%len(bodies)]; i%3 == 0 {
					_, _ = node.AskCosign(ctx, cl, body, none)
				} else {
					_ = node.PushHead(ctx, cl, body)
				}
			}
		})
	}
	acked := 0
	if r.leader == r.liar {
		// A flooding leader crowds out its own cosigning requests, so no acknowledgements are expected. A dishonest
		// leader could withhold them anyway.
		nodetest.Eventually(c.T, "the flood", func() bool { return sent.Load() >= 1500 })
	} else {
		for acked < 3 || sent.Load() < 1500 {
			c.Ack("leeds", c.Reading(nodetest.NewVIN(), 50_000))
			acked++
		}
	}
	stop.Store(true)
	flood.Wait()
	c.Ack("leeds", c.Reading(nodetest.NewVIN(), 50_000))
	c.T.Logf("%d records were acknowledged during a flood of %d requests", acked, sent.Load())
	waitBlamed(c, r, "overloaded", r.honest()...)
	waitBlamed(c, r, "root_mismatch", r.honest()...)
	for _, id := range r.honest() {
		pending, foreign, refused := c.Nodes[id].Kept()
		files, _ := filepath.Glob(filepath.Join(c.Cluster.Cluster.DataPath(id), "evidence", "*"))
		if pending > 3 || foreign > 64 || refused > 16 || len(files) > 64+4 {
			c.T.Errorf("%s retains %d checkpoints, %d roots, %d rejections and %d files", id, pending, foreign, refused, len(files))
		}
		book, _ := c.Logs.Load(id)
		if n := strings.Count(book.(*nodetest.LogBuffer).String(), "peer="+r.liar); n > 60 {
			c.T.Errorf("%s logged %d lines about the flood", id, n)
		}
	}
	c.WaitAgreed()
}

// A leader claims to have stored a record but discards it. A follower does not pass that acknowledgement to its
// client.
func TestALeaderThatStoresNothing(t *testing.T) {
	t.Parallel()
	var lies atomic.Bool
	c := nodetest.Start(t, func(_ string, cfg *node.Config) {
		cfg.Lie(node.Lies{Submit: func(notes [][]byte) *client.SubmitAnswer {
			if !lies.Load() {
				return nil
			}
			index := uint64(1)
			return &client.SubmitAnswer{Size: 2, Records: []client.RecordAnswer{{Status: "accepted", Index: &index, LeafHash: verify.Hex(verify.LeafHash(notes[0]))}}}
		}})
	})
	liar, at := c.WaitLeader(), c.Followers()[0]
	note := c.Reading(nodetest.NewVIN(), 50_000)
	lies.Store(true)
	if ans, err := c.As(at, nodetest.Dealer).Submit(t.Context(), note); err == nil {
		t.Errorf("the discarded record was acknowledged: %+v", ans.Records[0])
	} else if !nodetest.IsOutage(err) {
		t.Errorf("unexpected error: %v", err)
	}
	waitBlamed(c, role{liar: liar}, "unexpected", at)
	lies.Store(false)
	c.Ack(at, note)
}

// A node claims a much larger tree. Its peers do not consider themselves behind, and stay ready.
func TestFalseTreeSizeIsIgnored(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		cfg.SightEvery(20 * time.Millisecond)
		if id == "mutual" {
			cfg.Lie(node.Lies{Status: func(s *client.Status) { s.Published, s.TreeSize = 1<<40, 1<<40 }})
		}
	})
	c.Ack("leeds", c.Reading(nodetest.NewVIN(), 50_000))
	c.Eventually("leeds to receive the false status", func() bool {
		return slices.ContainsFunc(c.Nodes["leeds"].Status().Peers, func(p client.PeerStatus) bool { return p.Sighting != nil && p.TreeSize == 1<<40 })
	})
	for _, e := range c.Nodes["leeds"].Status().NotReady {
		if e.Code == "behind" {
			t.Error(e.Error)
		}
	}
}

// A node floods Raft with requests from past terms, without disrupting the others. The real node is stopped so that
// the test can use its address.
func TestRaftMessageFlood_Long(t *testing.T) {
	t.Parallel()
	for _, id := range []string{"leeds", "mutual"} {
		t.Run(id, func(t *testing.T) {
			t.Parallel()
			c := nodetest.Start(t, nil)
			lead(c, "lyon")
			c.Ack("lyon", c.Readings(2)...)
			c.WaitAgreed()
			c.StopNode(id)
			liar := newImpostor(c, id)
			term := c.Nodes["lyon"].Status().Term
			header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: []byte(liar.address)}
			var sent, taken atomic.Int64
			var stop atomic.Bool
			var flood sync.WaitGroup
			for _, to := range []string{"lyon", "turin"} {
				entry, err := c.Cluster.Cluster.Node(to)
				nodetest.Must(t, err)
				at, addr := raft.ServerID(to), raft.ServerAddress(entry.Address)
				for range 2 {
					flood.Go(func() {
						for ; !stop.Load(); nodetest.Pause(time.Millisecond) {
							var appended raft.AppendEntriesResponse
							if liar.transport.AppendEntries(at, addr, &raft.AppendEntriesRequest{RPCHeader: header, Term: term - 1, Entries: []*raft.Log{{Index: 1, Term: 1, Type: raft.LogCommand, Data: bytes.Repeat([]byte("x"), 4096)}}}, &appended) == nil && appended.Success {
								taken.Add(1)
							}
							// While there is no leader, the flooding node may win votes, but at most one from each
							// node in each term.
							var pre raft.RequestPreVoteResponse
							_ = liar.transport.RequestPreVote(at, addr, &raft.RequestPreVoteRequest{RPCHeader: header, Term: term + 1, LastLogIndex: 1 << 40, LastLogTerm: term}, &pre)
							var vote raft.RequestVoteResponse
							_ = liar.transport.RequestVote(at, addr, &raft.RequestVoteRequest{RPCHeader: header, Term: term + 1, LastLogIndex: 1 << 40, LastLogTerm: term}, &vote)
							sent.Add(3)
						}
					})
				}
			}
			acked := 0
			for acked < 3 || sent.Load() < 1500 {
				c.Ack("turin", c.Reading(nodetest.NewVIN(), 50_000))
				acked++
			}
			stop.Store(true)
			flood.Wait()
			t.Logf("%d records were acknowledged during a flood of %d messages", acked, sent.Load())
			if taken.Load() > 0 {
				t.Errorf("%d of the flooding node's entries were accepted", taken.Load())
			}
			for _, other := range []string{"lyon", "turin"} {
				if !c.Logged(other, "rejecting") || !c.Logged(other, liar.address) {
					t.Errorf("the diagnostic log of %s does not name the flooding node", other)
				}
			}
			liar.end()
			c.StartNode(id)
			c.WaitAgreed()
		})
	}
}
