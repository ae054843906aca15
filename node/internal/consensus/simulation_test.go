package consensus

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node/internal/lifecycle"
)

var (
	seeds     = flag.Uint64("simulation.seeds", 20, "number of seeds to simulate")
	firstSeed = flag.Uint64("simulation.first", 1, "first seed")
	showLogs  = flag.Bool("simulation.log", false, "print the nodes' diagnostic logs")
)

const faultsPerSeed = 12

// TestSimulation writes to a cluster while injecting random faults. The seed fixes the fault schedule. Raft's timers
// and Go's scheduler add their own randomness, so repeat a failing seed with -count.
func TestSimulation(t *testing.T) {
	count := *seeds
	if testing.Short() {
		count = min(count, 3)
	}
	for seed := *firstSeed; seed < *firstSeed+count; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			simulate(t, pick(random, 3, 3, 3, 5), time.Second, func(c *simCluster) {
				injector := &faultInjector{cluster: c, schedule: random, perMessage: rand.New(rand.NewPCG(seed, 1))}
				injector.run()
				c.requireProgress()
				// Some faults only show when the affected node leads again.
				for _, id := range c.voters {
					c.makeLeader(id)
					c.requireProgress()
				}
			})
		})
	}
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func upTo(random *rand.Rand, limit time.Duration) time.Duration {
	return time.Duration(random.Int64N(int64(limit)))
}

type effect string

const (
	drop     effect = "drop"
	dropSome effect = "drop half"
	delay    effect = "delay" // delays each message by a random time, which reorders them
	hold     effect = "hold"  // holds messages until the rule expires
)

// rule applies an effect to matching requests, or to their responses.
type rule struct {
	from, to string // "" matches every node
	kinds    kind
	effect   effect
	response bool
	expires  time.Time
}

func (r rule) matches(m message) bool {
	return (r.from == "" || r.from == m.from) && (r.to == "" || r.to == m.to) && r.kinds&m.kind != 0 &&
		time.Now().Before(r.expires)
}

type faultInjector struct {
	cluster  *simCluster
	schedule *rand.Rand     // owned by run
	active   sync.WaitGroup // faults in progress

	mu         sync.Mutex
	perMessage *rand.Rand
	rules      []rule
}

// run injects faults under a write load, and returns when all faults have ended.
func (f *faultInjector) run() {
	c := f.cluster
	c.intercept(f.intercept)
	load, stop := context.WithCancel(c.ctx)
	defer stop()
	for _, id := range c.voters {
		// Clients write to every voter, because a deposed leader still receives requests.
		random := rand.New(rand.NewPCG(f.schedule.Uint64(), 0))
		go func() {
			for lifecycle.Sleep(load, upTo(random, 400*time.Millisecond)) {
				go c.write(id)
			}
		}()
	}
	for range faultsPerSeed {
		pick(f.schedule, f.disturbLinks, f.disturbLinks, f.disturbLeader, f.disturbLeader,
			f.disturbTransfer, f.disturbTransfer, f.slowDisk, f.restart)()
		time.Sleep(upTo(f.schedule, 4*time.Second))
	}
	f.active.Wait()
}

func (f *faultInjector) intercept(m message, deliver func() error) error {
	if err := f.apply(m, false); err != nil {
		return err
	}
	if err := deliver(); err != nil {
		return err
	}
	return f.apply(m, true)
}

func (f *faultInjector) apply(m message, response bool) (err error) {
	var pause time.Duration
	f.mu.Lock()
	for _, r := range f.rules {
		switch {
		case r.response != response || !r.matches(m):
		case r.effect == hold:
			pause = max(pause, time.Until(r.expires)+upTo(f.perMessage, 100*time.Millisecond))
		case r.effect == delay:
			pause = max(pause, upTo(f.perMessage, 1500*time.Millisecond))
		case r.effect == drop || f.perMessage.IntN(2) == 0:
			err = errLost
		}
	}
	f.mu.Unlock()
	time.Sleep(pause)
	return err
}

func (f *faultInjector) add(r rule, duration time.Duration) {
	f.logf("%s %q to %q, kinds %05b, response %v, for %s", r.effect, r.from, r.to, r.kinds, r.response, duration)
	r.expires = time.Now().Add(duration)
	f.active.Go(func() { time.Sleep(duration) })
	f.mu.Lock()
	defer f.mu.Unlock()
	f.rules = append(f.rules, r)
}

func (f *faultInjector) logf(format string, args ...any) {
	f.cluster.t.Logf("%s %s", time.Now().Format("04:05.000"), fmt.Sprintf(format, args...))
}

// disturb applies a random effect to some kinds of message, for a random time.
func (f *faultInjector) disturb(from, to string, kinds kind) {
	f.add(rule{
		from: from, to: to, kinds: kinds,
		effect: pick(f.schedule, drop, dropSome, delay, hold), response: f.schedule.IntN(3) == 0,
	}, upTo(f.schedule, 6*time.Second))
}

func (f *faultInjector) disturbLinks() {
	ends := append([]string{"", ""}, f.cluster.ids...)
	for range 3 {
		f.disturb(pick(f.schedule, ends...), pick(f.schedule, ends...), kind(1+f.schedule.IntN(allKinds)))
	}
}

// disturbLeader cuts the leader off from most traffic, so that it may be deposed without noticing.
func (f *faultInjector) disturbLeader() {
	leader := f.cluster.leader()
	duration := upTo(f.schedule, 6*time.Second)
	f.add(rule{from: leader, kinds: appendEntries, effect: pick(f.schedule, drop, hold)}, duration)
	f.add(rule{to: leader, kinds: allKinds &^ heartbeat, effect: pick(f.schedule, drop, hold)}, duration)
	if f.schedule.IntN(3) == 0 {
		f.disturb(leader, "", heartbeat)
		return
	}
	rival := f.voterOtherThan(leader)
	f.logf("late TimeoutNow reaches %s", rival)
	f.active.Go(func() { f.cluster.campaign(rival) })
}

func (f *faultInjector) voterOtherThan(id string) string {
	voters := f.cluster.voters
	return voters[(slices.Index(voters, id)+1+f.schedule.IntN(len(voters)-1))%len(voters)]
}

// disturbTransfer attempts several leadership transfers to a node whose messages are held up.
func (f *faultInjector) disturbTransfer() {
	c := f.cluster
	leader := c.leader()
	target := f.voterOtherThan(leader)
	rival := f.voterOtherThan(target)
	held := pick(f.schedule, appendEntries, appendEntries, timeoutNow)
	f.add(rule{to: target, kinds: held, effect: hold}, 2*time.Second+upTo(f.schedule, 6*time.Second))
	f.disturb(target, "", vote)
	attempts := 1 + f.schedule.IntN(3)
	f.logf("%d transfers from %s to %s, then a late TimeoutNow reaches %s", attempts, leader, target, rival)
	f.active.Go(func() {
		for range attempts {
			time.Sleep(300 * time.Millisecond)
			c.engine(leader).HandOverTo(c.ctx, server(target))
		}
		c.campaign(rival)
	})
}

func (f *faultInjector) slowDisk() {
	n := f.cluster.nodes[pick(f.schedule, f.cluster.ids...)]
	latency := upTo(f.schedule, 2*time.Second)
	f.logf("disk of %s takes %s", n.id, latency)
	n.ledger.latency.Store(int64(latency))
	f.active.Go(func() {
		time.Sleep(3 * time.Second)
		n.ledger.latency.Store(0)
	})
}

func (f *faultInjector) restart() {
	id := pick(f.schedule, f.cluster.ids...)
	f.logf("restart %s", id)
	f.cluster.engine(id).cfg.Life.Fail(errRestart)
}
