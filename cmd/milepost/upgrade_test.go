package main_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/verify"
)

var (
	released = flag.String("upgrade.from", "", "absolute path of a released milepost binary")
	current  = flag.String("upgrade.to", "", "absolute path of the milepost binary under test")
)

// installation is the example cluster, with one process per node.
type installation struct {
	*nodetest.Harness
	dir          string
	config       *cluster.Cluster
	processes    map[string]*exec.Cmd // by node ID
	acknowledged atomic.Int64         // number of readings
}

// install bootstraps and starts a cluster with the released binary.
func install(t *testing.T) *installation {
	in := &installation{dir: t.TempDir(), processes: map[string]*exec.Cmd{}}
	text, path := embed.Example, filepath.Join(in.dir, "cluster.toml")
	for port := 7401; port <= 7404; port++ {
		address, err := embed.FreeAddress()
		nodetest.Must(t, err)
		text = strings.Replace(text, fmt.Sprint("127.0.0.1:", port), address, 1)
	}
	err := os.WriteFile(path, []byte(text), 0o600)
	nodetest.Must(t, err)
	in.config, err = cluster.LoadCluster(path)
	nodetest.Must(t, err)
	in.Harness = &nodetest.Harness{T: t, Cluster: &embed.Cluster{Cluster: in.config}, Clients: map[string]*client.Client{}}
	in.expect(*released, "cluster genesis", 0)
	in.Origin, err = in.config.Origin()
	nodetest.Must(t, err)
	in.DealerSigner, err = in.Signer(nodetest.Dealer)
	nodetest.Must(t, err)
	t.Cleanup(func() {
		for _, process := range in.processes {
			process.Wait() // the test's context has ended the process
		}
	})
	for _, n := range in.config.Nodes {
		in.start(n.ID, *released)
	}
	in.retry("cluster status --check")
	return in
}

func (in *installation) command(binary, args string) *exec.Cmd {
	cmd := exec.CommandContext(in.T.Context(), binary, strings.Fields(args)...)
	cmd.Dir, cmd.Env = in.dir, append(os.Environ(), "MILEPOST_AS="+nodetest.Dealer)
	return cmd
}

// expect runs a command and checks its exit status and output.
func (in *installation) expect(binary, args string, status int, phrases ...string) {
	in.T.Helper()
	cmd := in.command(binary, args)
	out, err := cmd.CombinedOutput()
	in.T.Logf("%s %s\n%s", filepath.Base(binary), args, out)
	if cmd.ProcessState.ExitCode() != status {
		in.T.Fatalf("got %v, want exit status %d", err, status)
	}
	for _, phrase := range phrases {
		if !strings.Contains(string(out), phrase) {
			in.T.Fatalf("the output lacks %q", phrase)
		}
	}
}

// retry repeats a command of the current binary until it succeeds.
func (in *installation) retry(args string) {
	in.T.Helper()
	in.Eventually("success of "+args, func() bool { return in.command(*current, args).Run() == nil })
}

func (in *installation) start(id, binary string) {
	in.processes[id] = in.command(binary, "node run --node "+id)
	nodetest.Must(in.T, in.processes[id].Start())
}

func (in *installation) stop(id string) {
	nodetest.Must(in.T, in.processes[id].Process.Signal(os.Interrupt))
	nodetest.Must(in.T, in.processes[id].Wait())
}

// replace restarts a node with another binary. It requires writes to continue while the node is down, and afterwards
// requires every node to have a status report from every peer.
func (in *installation) replace(id, binary string) {
	in.stop(id)
	in.awaitWrites()
	in.start(id, binary)
	in.retry("cluster status --check")
	in.Eventually("a cluster without unreachable peers", func() bool {
		out, err := in.command(*current, "cluster status --json").Output()
		return err == nil && everyPeerResponds(in.T, out)
	})
	in.awaitWrites()
}

// everyPeerResponds inspects the output of `cluster status --json`. It ignores rejected requests, because release
// d7973f3 occasionally sends a returning peer a checkpoint without its consistency proof.
func everyPeerResponds(t testing.TB, output []byte) bool {
	var overview struct {
		Nodes []struct{ Status *client.Status }
	}
	nodetest.Must(t, json.Unmarshal(output, &overview))
	failed := func(p client.PeerStatus) bool { return p.Sighting == nil || p.Error != nil }
	for _, n := range overview.Nodes {
		if n.Status == nil || len(n.Status.Silent) > 0 || slices.ContainsFunc(n.Status.Peers, failed) {
			return false
		}
	}
	return len(overview.Nodes) > 0
}

func (in *installation) awaitWrites() {
	target := in.acknowledged.Load() + 100
	in.Eventually("100 more acknowledged readings", func() bool { return in.acknowledged.Load() >= target })
}

// write submits readings through one node until ctx ends, and stores each acknowledged note under its log index.
func (in *installation) write(ctx context.Context, id string, notes *sync.Map) {
	for tick := time.Tick(20 * time.Millisecond); ctx.Err() == nil; <-tick {
		note := in.Reading(nodetest.NewVIN(), 1000)
		var answer *client.SubmitAnswer
		err := nodetest.Retry(func() (err error) {
			if answer, err = in.As(id, nodetest.Dealer).Submit(ctx, note); ctx.Err() != nil {
				return nil
			}
			return err
		})
		switch {
		case ctx.Err() != nil:
		case err != nil:
			in.T.Errorf("node %s refused a reading: %v", id, err)
			return
		default:
			if _, taken := notes.Swap(*answer.Records[0].Index, note); taken {
				in.T.Errorf("log index %d was acknowledged twice", *answer.Records[0].Index)
			}
			in.acknowledged.Add(1)
		}
	}
}

func TestRollingUpgradeFromRelease(t *testing.T) {
	if *released == "" {
		t.Skip("needs a released binary; run make upgrade")
	}
	in := install(t)
	var notes sync.Map
	var writers sync.WaitGroup
	load, endLoad := context.WithCancel(t.Context())
	defer writers.Wait()
	defer endLoad()
	for _, n := range in.config.Nodes {
		writers.Go(func() { in.write(load, n.ID, &notes) })
	}
	in.awaitWrites()

	governors := in.config.Governs.Names[1:]
	const draft = "cluster upgrade -o step.proposal"
	in.replace("turin", *current)
	in.expect(*current, "cluster status", 0, "Install the new version on lyon, leeds, mutual", "Raise the feature level")
	in.expect(*current, draft, 1, "newer_needed")
	// Administrators of either version can still work through nodes of either version.
	in.expect(*current, "key rotate --node lyon --admin chief --use tls --as dealer.example/turin", 0)
	in.expect(*released, "key rotate --node turin --admin chief --use tls --as dealer.example/turin", 0)
	in.replace("turin", *released) // a downgrade is still possible
	for _, n := range in.config.Nodes {
		in.replace(n.ID, *current)
	}
	vin := nodetest.VIN(1)
	in.Ack("lyon", in.Reading(vin, 1000))
	const check = "verify vehicle.mileproof --policy cluster/trust.policy --vin "
	for level := in.level(); level < verify.FeatureLevel; level = in.level() {
		in.expect(*current, "prove "+vin+" -o vehicle.mileproof", 0)
		in.expect(*released, check+vin, 0)
		in.expect(*current, draft, 0, "ends the option to downgrade")
		for _, governor := range governors {
			key := in.config.KeyPath(governor, keyfile.UseGovernor)
			in.expect(*current, "member sign --offline step.proposal --key "+key, 0, "ends the option to downgrade")
		}
		in.retry("member apply step.proposal") // a node learns of a peer's new version at its next poll
		nodetest.Must(t, os.Remove(filepath.Join(in.dir, "step.proposal")))
		in.awaitWrites()
	}
	in.expect(*current, draft, 0, "Nothing is pending")
	endLoad()
	writers.Wait()

	in.expect(*current, "prove "+vin+" -o vehicle.mileproof", 0)
	in.expect(*current, check+vin, 0)
	in.expect(*released, check+vin, 1, "newer_needed")

	in.checkReceipts(&notes)
	for _, n := range in.config.Nodes {
		in.stop(n.ID)
	}
	in.expect(*current, "audit --node turin", 0)
	in.expect(*released, "node run --node turin", 2, "newer_needed")
	t.Logf("every node proved all %d acknowledged readings", in.acknowledged.Load())
}

// level returns the log's feature level.
func (in *installation) level() (level int64) {
	nodetest.Must(in.T, nodetest.Retry(func() error {
		g, err := in.As("lyon", nodetest.Dealer).Governance(in.T.Context(), false)
		level = g.Level
		return err
	}))
	return level
}

// checkReceipts requires every node to prove every note at the log index at which it was acknowledged.
func (in *installation) checkReceipts(notes *sync.Map) {
	policy := in.TrustPolicy()
	for index, note := range notes.Range {
		hash := verify.LeafHash(note.([]byte))
		for _, n := range in.config.Nodes {
			var receipt []byte
			nodetest.Must(in.T, nodetest.Retry(func() (err error) {
				receipt, err = in.As(n.ID, nodetest.Dealer).Receipt(in.T.Context(), verify.Hex(hash))
				return err
			}))
			nodetest.CheckReceipt(in.T, policy, receipt, hash, index.(uint64))
		}
	}
}
