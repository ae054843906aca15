package node

import (
	"context"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/setback"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

const (
	askReachFor   = 2 * time.Second  // that another node may take to say how far it is
	markEvery     = time.Second      // while the ledger grows: a copy that is older is known as such, after a crash too
	wakeWorth     = 10 * time.Second // a wall clock that jumps so far says that the machine was asleep
	neverStanding = 24 * time.Hour   // Raft's timeout while this node must not stand for election
	finalFor      = 15 * time.Second // so long after a start one voter's word that an entry is final is enough
)

// elections is how this node takes part in Raft's elections. It does so once it
// knows how far the log was when it started; package setback says why.
type elections struct {
	wall    func() time.Time // without its monotonic part
	woken   chan struct{}    // the machine was asleep
	writing sync.Mutex       // held while the mark is written

	mu     sync.Mutex
	mark   setback.Mark  // as it is on disk, or was to be
	had    setback.Place // when it started
	unsure bool          // its files were of an older term than its mark: it may lack entries that it never applied
	others map[string]setback.Node
	bounds *setback.Bounds // nil while the others are being asked
	rounds uint64          // how often they were: an answer to an earlier time counts for nothing
	since  time.Time       // monotonic: when that began
}

// inForce are the bounds as they hold at the moment; nil while there are none.
// Called with mu held.
func (e *elections) inForce() *setback.Bounds {
	if e.bounds == nil || time.Since(e.since) >= finalFor {
		return e.bounds
	}
	b := e.bounds.Patient()
	return &b
}

// remember reads how far this node has come before, and sees to it that Raft,
// which does not run yet, votes in no term a second time.
func (n *Node) remember() error {
	mark, err := setback.ReadMark(n.cluster.ReachedPath(n.id), n.origin)
	if err != nil {
		n.log.Warn("how far this node had come is not known", "err", err)
	}
	term, err := n.ledger.Term()
	if err != nil {
		return err
	}
	if term < mark.Term {
		if err := n.ledger.Abstain(mark.Term); err != nil {
			return err
		}
	}
	last := n.lastEntry()
	mark.SetBack = mark.SetBack || last.Less(mark.Reached)
	e := &n.elections
	e.mu.Lock()
	e.mark, e.had, e.bounds, e.others = mark, mark.Reached, nil, map[string]setback.Node{}
	e.unsure = term < mark.Term
	e.mu.Unlock()
	if !mark.SetBack {
		return nil
	}
	n.writeMark()
	n.log.Error("this node was set back: its files are older than it is", "has", last.Index, "had", mark.Reached.Index)
	if len(n.links()) == 0 {
		return n.inquiry(n.Policy()).Trouble(nil)
	}
	return nil
}

// enterElections starts Raft, as after a start of the machine: it follows at once,
// and elects once the others have said how far they are.
func (n *Node) enterElections() error {
	if err := n.remember(); err != nil {
		return err
	}
	if err := n.startRaft(); err != nil {
		return err
	}
	n.spawn(func() { n.askReaches(n.ctx) })
	return nil
}

// beginTerm is told of each term of Raft's once it is on disk, and before this node
// votes in it.
func (n *Node) beginTerm(term uint64) {
	n.begun()
	n.raiseMark(setback.Mark{Term: term})
}

func (n *Node) lastEntry() (p setback.Place) {
	p.Index, p.Term = n.ledger.Last()
	return p
}

// reach is how far this node is.
func (n *Node) reach() (r setback.Reach, err error) {
	r.Applied.Index, r.Applied.Term = n.tree.Applied()
	// The tree lags, and never sees the empty entry with which a term begins.
	if c := n.commitIndex(); c > r.Applied.Index {
		_ = n.ledger.Read(c, func(e *raft.Log) { r.Applied = setback.Place{Term: e.Term, Index: e.Index} }) // else the tree's place is true too
	}
	r.Stored = n.lastEntry()
	r.Term, err = n.ledger.Term()
	n.elections.mu.Lock()
	defer n.elections.mu.Unlock()
	r.SetBack, r.Had = n.elections.mark.SetBack, n.elections.had
	return r, err
}

// SetBack says that a node that is stopped has older files than it once had; nil if
// it has not, or if it runs. Code set_back.
func SetBack(c *cluster.Cluster, id string) error {
	founding, err := cluster.ReadFounding(c.FoundingPath())
	if err != nil {
		return err
	}
	mark, err := setback.ReadMark(c.ReachedPath(id), founding.Origin)
	if err != nil {
		return err
	}
	ledger, err := store.Open(filepath.Join(c.DataPath(id), datadir.LedgerFile), store.Config{ReadOnly: true})
	if err != nil {
		return nil // it runs, or whoever opens it says what is wrong
	}
	defer ledger.Close()
	own := setback.Reach{Had: mark.Reached}
	own.Stored.Index, own.Stored.Term = ledger.Last()
	if !mark.SetBack && !own.Stored.Less(mark.Reached) {
		return nil
	}
	return fault.New("set_back", c.DataPath(id), "the files were set back: "+own.Lacks()).
		WithHint("put newer files back if there are any; otherwise start the node, and it fetches from the others what it lacks")
}

func (n *Node) getReach(w http.ResponseWriter, r *http.Request, c api.Caller) error {
	reach, err := n.reach()
	if n.hooks.reach != nil {
		err = n.hooks.reach(&reach)
	}
	if err != nil {
		return err
	}
	api.WriteJSON(w, http.StatusOK, reach)
	return nil
}

// inquiry is what this node knows of the others, as a policy counts them.
func (n *Node) inquiry(p *verify.Policy) *setback.Inquiry {
	own, err := n.reach()
	if err != nil {
		n.log.Error("the ledger does not say how far it is", "err", err) // what lacks is not vouched for
	}
	votes := map[string]bool{}
	for _, s := range n.servers() {
		votes[string(s.ID)] = s.Suffrage == raft.Voter
	}
	counted := map[string]bool{}
	for _, w := range p.Witnesses() {
		counted[w.Key.Name()] = true
	}
	counts := func(id string) bool { return counted[record.NodeName(n.origin, id)] }
	q := &setback.Inquiry{Cosigners: p.Of(), Quorum: p.Quorum(), Own: setback.Node{ID: n.id, Votes: votes[n.id], Cosigns: counts(n.id), Reach: &own}}
	for _, peer := range n.links() {
		n.elections.mu.Lock()
		o := n.elections.others[peer.id]
		n.elections.mu.Unlock()
		o.ID, o.Votes, o.Cosigns = peer.id, votes[peer.id], counts(peer.id)
		q.Others = append(q.Others, o)
	}
	return q
}

// askReaches asks the other nodes how far they are, until this node has all that
// was acknowledged before. Each further answer makes the bounds more exact.
func (n *Node) askReaches(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	e := &n.elections
	e.mu.Lock()
	e.rounds++
	round := e.rounds
	e.since = time.Now()
	e.mu.Unlock()
	news := make(chan struct{}, 1)
	asked := map[string]bool{}
	tick := time.NewTicker(200 * time.Millisecond) // there may be other nodes by now
	defer tick.Stop()
	for {
		for _, p := range n.links() {
			if !asked[p.id] {
				asked[p.id] = true
				n.spawn(func() { n.askReach(ctx, p.id, round, news) })
			}
		}
		heard := n.heardVoters() // first: an answer that comes while they are judged is judged the next time
		if n.judgeReaches() && n.mayStand() {
			n.isWhole()
			if heard {
				return
			}
		}
		select {
		case <-news:
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// heardVoters reports whether no other voter's answer can still make a difference.
func (n *Node) heardVoters() bool {
	n.elections.mu.Lock()
	late := time.Since(n.elections.since) >= finalFor
	n.elections.mu.Unlock()
	return late || len(n.inquiry(n.Policy()).VotersToHear()) == 0
}

// askReach asks one node until it has said that it has all that it had.
func (n *Node) askReach(ctx context.Context, id string, round uint64, news chan<- struct{}) {
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		o := setback.Node{Tried: true}
		for _, p := range n.links() { // its key or its address may be another by now
			if p.id == id {
				once, cancel := context.WithTimeout(ctx, askReachFor)
				o.Reach, o.Older = p.client.Reach(once)
				cancel()
			}
		}
		if ctx.Err() != nil {
			return
		}
		e := &n.elections
		e.mu.Lock()
		if before := e.others[id]; e.rounds == round && (o.Reach != nil || before.Reach == nil) {
			e.others[id] = o
		}
		e.mu.Unlock()
		select {
		case news <- struct{}{}:
		default:
		}
		if o.Reach != nil && !o.Reach.SetBack && !o.Older {
			return
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
	}
}

// judgeReaches reports whether enough nodes have answered. While the policy
// changes, what was acknowledged may be so by either.
func (n *Node) judgeReaches() bool {
	e := &n.elections
	e.mu.Lock()
	unsure := e.unsure
	e.mu.Unlock()
	if unsure && !n.heardVoters() {
		return false
	}
	newest, _, _ := n.heads.State()
	policies, _ := n.demands(newest)
	var bounds setback.Bounds
	for _, p := range policies {
		b, ok := n.inquiry(p).Judge()
		if !ok {
			return false
		}
		bounds = bounds.Join(b)
	}
	e.mu.Lock()
	first, setBack := e.bounds == nil, e.mark.SetBack
	e.bounds = &bounds
	e.mu.Unlock()
	if first && setBack {
		n.log.Warn("this node votes again, for whoever has all that was acknowledged", "up_to", bounds.Floor.Index)
	}
	return true
}

// setBackTrouble says what keeps this node from elections, if somebody has to see
// to it or should know.
func (n *Node) setBackTrouble() error {
	q := n.inquiry(n.Policy())
	n.elections.mu.Lock()
	b := n.elections.bounds
	n.elections.mu.Unlock()
	return q.Trouble(b)
}

// votesOnceHeard is errNoLeader, and says whom this node waits for if it has just
// started.
func (n *Node) votesOnceHeard() error {
	q := n.inquiry(n.Policy())
	n.elections.mu.Lock()
	asks := n.elections.bounds == nil
	n.elections.mu.Unlock()
	if waits := q.Waits(); asks && !q.Own.Reach.SetBack && waits != "" {
		return fault.New("no_leader", "", "no node leads; this one has started, and votes once it has heard from "+waits).WithHint("start " + waits)
	}
	return fault.New("no_leader", "", "no node leads").WithHint("start voters until a majority is up: `milepost cluster status` shows them")
}

// mayStand reports whether this node may be elected: it has all that was
// acknowledged before it started.
func (n *Node) mayStand() bool {
	last := n.lastEntry()
	n.elections.mu.Lock()
	defer n.elections.mu.Unlock()
	b := n.elections.inForce()
	return b != nil && !last.Less(b.Floor)
}

// isWhole ends what began when this node was set back.
func (n *Node) isWhole() {
	e := &n.elections
	e.mu.Lock()
	was := e.mark.SetBack
	e.mark.SetBack = false
	e.mu.Unlock()
	if was {
		n.log.Info("this node has all again that it lacked", "entry", n.lastEntry().Index)
		n.writeMark()
	}
}

// answerForRaft answers what this node can't leave to Raft; ok is false for all
// else.
func (n *Node) answerForRaft(message any) (resp any, err error, ok bool) {
	e := &n.elections
	e.mu.Lock()
	b := e.inForce()
	e.mu.Unlock()
	switch m := message.(type) {
	case *raft.RequestVoteRequest:
		if b == nil || !b.Elects(m.Term, setback.Place{Term: m.LastLogTerm, Index: m.LastLogIndex}) {
			resp := &raft.RequestVoteResponse{RPCHeader: m.RPCHeader, Term: m.Term}
			if b != nil {
				resp.Term = max(m.Term, b.Bar) // the next time it asks in a later one
			}
			return resp, nil, true
		}
	case *raft.RequestPreVoteRequest:
		// What the bar is for does not count here: terms could never rise above it.
		if b == nil || (setback.Place{Term: m.LastLogTerm, Index: m.LastLogIndex}).Less(b.Floor) {
			return &raft.RequestPreVoteResponse{RPCHeader: m.RPCHeader, Term: m.Term}, nil, true
		}
	case *raft.AppendEntriesRequest:
		if b != nil && !b.Follows(m.Term) {
			return &raft.AppendEntriesResponse{RPCHeader: m.RPCHeader, Term: b.Bar}, nil, true
		}
	case *raft.TimeoutNowRequest:
		if !n.mayStand() {
			return nil, errNotStanding, true
		}
	}
	return nil, nil, false
}

var errNotStanding = fault.New("node_behind", "", "this node has just started and does not lead before it knows how far the log was")

// stands refuses to ask for votes that this node must not count.
func (e *elections) stands(term uint64) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.bounds == nil || term <= e.bounds.Bar {
		return errNotStanding
	}
	return nil
}

// raiseMark writes how far this node has come, if that is further than before.
func (n *Node) raiseMark(to setback.Mark) {
	e := &n.elections
	e.mu.Lock()
	before := e.mark
	e.mark = before.Raise(to)
	changed := e.mark != before
	e.mu.Unlock()
	if changed {
		n.writeMark()
	}
}

// writeMark puts the mark on disk. Keys may come from a read-only mount; the node
// runs all the same.
func (n *Node) writeMark() {
	e := &n.elections
	e.writing.Lock()
	defer e.writing.Unlock()
	e.mu.Lock()
	mark := e.mark
	e.mu.Unlock()
	if err := durable.WriteFile(n.cluster.ReachedPath(n.id), mark.Text(n.origin), 0o600); err != nil {
		n.log.Warn("could not mark how far this node has come", "err", err)
	}
}

func (n *Node) markApplied() {
	index, term := n.tree.Applied()
	n.raiseMark(setback.Mark{Reached: setback.Place{Term: term, Index: index}})
}

// keepMark raises the mark while the ledger grows, and takes a wall clock that
// jumps for a machine that was asleep, or was put back to a picture of its memory:
// it then begins as after a start.
func (n *Node) keepMark(ctx context.Context) {
	mark, look := time.NewTicker(markEvery), time.NewTicker(time.Second)
	defer mark.Stop()
	defer look.Stop()
	begun, wall := time.Now(), n.elections.wall()
	for {
		select {
		case <-ctx.Done():
			return
		case <-mark.C:
			n.markApplied()
		case <-look.C:
			now := n.elections.wall()
			jump := now.Sub(wall) - time.Since(begun)
			if jump.Abs() < wakeWorth {
				continue
			}
			begun, wall = time.Now(), now
			n.log.Warn("the machine's clock has jumped, as after a sleep: this node asks the others how far the log is", "by", jump.Round(time.Second))
			select {
			case n.elections.woken <- struct{}{}:
			default:
			}
		}
	}
}

// pace gives Raft its timeouts: while this node must not be elected hardly an
// end, then the first ones, and the final ones once there is a leader.
func (n *Node) pace(run *raftRun, first time.Duration) {
	begins := time.Now().Add(first + rand.N(first)) // as Raft would wait for a leader
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	until := func(ok func() bool) bool {
		for !ok() {
			select {
			case <-tick.C:
			case <-run.ending:
				return false
			}
		}
		return true
	}
	led := func() bool { addr, _ := run.raft.LeaderWithID(); return addr != "" }
	if !until(func() bool { return n.mayStand() && (led() || time.Now().After(begins)) }) {
		return
	}
	if !led() {
		n.setTimeouts(run, first)
	}
	if until(led) {
		n.setTimeouts(run, max(n.timeout, raftFirstTimeout))
	}
}

func (n *Node) setTimeouts(run *raftRun, d time.Duration) {
	c := run.raft.ReloadableConfig()
	c.HeartbeatTimeout, c.ElectionTimeout = d, d
	if err := run.raft.ReloadConfig(c); err != nil {
		n.log.Warn("raft keeps its timeouts", "err", err)
	}
}
