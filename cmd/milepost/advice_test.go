package main

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node/embed"
)

// site is the lyon node's installation, with its peers running on the same machine.
type site struct {
	t   *testing.T
	c   *embed.Cluster
	dir string
	env []string

	taken net.Listener // simulates another program using the port
}

func (s *site) path(name string) string { return filepath.Join(s.dir, name) }

func (s *site) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) write(name, text string) { s.check(os.WriteFile(s.path(name), []byte(text), 0o600)) }

func (s *site) edit(name, old, new string) {
	text := readFile(s.t, s.path(name))
	if !strings.Contains(text, old) {
		s.t.Fatalf("%s has no %q", name, old)
	}
	s.write(name, strings.Replace(text, old, new, 1))
}

// away hides a file or directory, as if its disk were unmounted. The method back restores it.
func (s *site) away(name string) { s.check(os.Rename(s.path(name), s.path("away"))) }

func (s *site) back(name string) { s.check(os.Rename(s.path("away"), s.path(name))) }

// leaveOwnedByRoot gives the service user ownership of everything except one file.
func (s *site) leaveOwnedByRoot(name string) {
	if os.Geteuid() != 0 {
		s.t.Skip("only root can change the owner of a file")
	}
	s.runs("chown", "-R", "65534:65534", s.dir)
	s.runs("chown", "0:0", name)
	s.runs("chmod", "600", name)
	s.t.Cleanup(func() { s.runs("chown", "-R", "0:0", s.dir) })
}

func (s *site) address(id string) string {
	entry, err := s.c.Cluster.Node(id)
	s.check(err)
	return entry.Address
}

func (s *site) start(ids ...string) {
	for _, id := range ids {
		s.check(s.c.Run(id))
	}
}

func (s *site) command(name string, args ...string) *exec.Cmd {
	run := exec.Command(name, args...)
	run.Dir = s.dir
	run.Env = append(os.Environ(), append([]string{"MILEPOST_CONFIG=" + s.path("cluster.toml"), "MILEPOST_AS=dealer.example/lyon"}, s.env...)...)
	return run
}

func (s *site) runs(name string, args ...string) {
	s.t.Helper()
	if out, err := s.command(name, args...).CombinedOutput(); err != nil {
		s.t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
}

// until repeats a command until a matching line appears or disappears, and returns the output from that line on.
func (s *site) until(ask, line string, there bool) string {
	s.t.Helper()
	args := []string{"doctor", "--node", "lyon"}
	if ask == "status" {
		args = []string{"cluster", "status"}
	}
	re := regexp.MustCompile(line)
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		out, _ := s.command("milepost", args...).Output() // a non-zero exit status is expected
		at := re.FindIndex(out)
		if len(out) > 0 && (at != nil) == there {
			if at == nil {
				return ""
			}
			return string(out[at[0]:])
		}
		if time.Now().After(end) {
			s.t.Fatalf("timed out; the output matches %q: %v\n%s", line, at != nil, out)
		}
	}
}

// trouble is a fault scenario. The diagnosis must name the cause, and following its advice must fix the fault.
type trouble struct {
	name    string
	breaks  func(*site)
	ask     string // "status", or empty for doctor
	finds   string // pattern for the diagnosis
	advises string // pattern for the advice; the first group is a command to run
	follow  func(*site)
}

var troubles = []trouble{
	{"a typo in the cluster file", func(s *site) { s.edit("cluster.toml", "name = ", "nmae = 1\nname = ") }, "",
		`wrong +config +.*line \d+: the key "nmae" is unknown`, `docs/reference/configuration.md`, func(s *site) { s.edit("cluster.toml", "nmae = 1\n", "") }},
	{"a typo in the environment", func(s *site) { s.env = []string{"MILEPOST_NDOE=lyon"} }, "",
		`warning +config +unknown environment variable MILEPOST_NDOE`, `correct the name, or unset it`, func(s *site) { s.env = nil }},
	{"the cluster file and the log have different addresses", func(s *site) { s.edit("cluster.toml", s.address("lyon"), "127.0.0.1:1") }, "",
		`warning +config +lyon is registered at .*, but the cluster file has 127.0.0.1:1`, `correct the address in the \[\[node\]\]`,
		func(s *site) { s.edit("cluster.toml", "127.0.0.1:1", s.address("lyon")) }},
	{"the genesis file is missing", func(s *site) { s.away("founding.json") }, "",
		`wrong +founding +.*founding.json: the genesis file cannot be read: no such file`, `copy founding.json there from any other node`, func(s *site) { s.back("founding.json") }},
	{"root owns the genesis file", func(s *site) { s.leaveOwnedByRoot("founding.json") }, "",
		`wrong +files +the node's user .* cannot access .*founding.json`, `sudo (chown -R \S+: .*)`, nil},
	{"root owns a database", func(s *site) { s.leaveOwnedByRoot("data/lyon/heads.db") }, "",
		`wrong +files +the node's user .* cannot access .*heads.db`, `sudo (chown -R \S+: .*)`, nil},
	{"the policy is missing", func(s *site) { s.away("trust.policy") }, "",
		`wrong +policy +.*trust.policy: cannot read the file: no such file`, "`(milepost cluster policy -o \\S+)`", nil},
	{"the policy belongs to another log", func(s *site) {
		s.away("trust.policy")
		s.runs("sh", "-c", "milepost cluster genesis --dir other && cp other/trust.policy trust.policy")
	}, "", `wrong +policy +the policy is for milepost.example/demo/`, "get the policy of this log: `(milepost cluster policy)`", func(s *site) {
		s.runs("milepost", "cluster", "policy", "-o", filepath.Join(s.dir, "trust.policy"))
	}},
	{"others can read a key", func(s *site) { s.runs("chmod", "644", "keys/node_lyon.log.key") }, "",
		`wrong +keys +.*its mode is 0644`, `(chmod 600 \S+)`, nil},
	{"others can write to the key directory", func(s *site) { s.runs("chmod", "777", "keys") }, "", `wrong +keys +other users can write to`, `(chmod 700 \S+)`, nil},
	{"a key is missing", func(s *site) { s.away("keys/node_lyon.log.key") }, "",
		`wrong +keys +.*node_lyon.log.key: the key file cannot be read`, `restore the key file from your backup; if it is lost, register a new key`, func(s *site) { s.back("keys/node_lyon.log.key") }},
	{"a key file holds the wrong key", func(s *site) {
		s.away("keys/node_lyon.log.key")
		s.runs("milepost", "key", "new", "--use", "log", "--name", "some.example/other", "keys/node_lyon.log.key")
	}, "", `wrong +keys +log of lyon is [0-9a-f]+, the log has [0-9a-f]+ in force`, `find the file of that key`, func(s *site) {
		os.Remove(filepath.Join(s.dir, "keys/node_lyon.log.key"))
		s.back("keys/node_lyon.log.key")
	}},
	{"the clock is wrong", func(s *site) { s.env = []string{"TEST_CLOCK=-5m"} }, "",
		`wrong +clock +-(300|299)\.\d s off the median.*can't lead`, `synchronise the clock with a time service`, func(s *site) { s.env = nil }},
	{"the node is down", func(s *site) { s.c.StopNode("lyon") }, "",
		`warning +port +.* is free: the node is not running`, "`milepost node run --node lyon` starts it", func(s *site) { s.start("lyon") }},
	{"the data directory is missing", func(s *site) { s.c.StopNode("lyon"); s.away("data/lyon") }, "",
		`wrong +data +.*node lyon has run before, but its ledger is missing \[data_missing\]`, `check that the data disk is mounted`, func(s *site) {
			s.back("data/lyon")
			s.start("lyon")
		}},
	{"the data was restored from an old copy", func(s *site) {
		s.c.StopNode("lyon")
		s.runs("cp", "-a", "data/lyon", "old")
		s.start("lyon")
		s.runs("milepost", "record", "new", "odometer.reading", "--vehicle", "VF1SAMPLE9E000001", "value=84210", "unit=KMT", "precision=exact", "purpose=service_in",
			"result=read", "source=visual", "--submit", "--node", "lyon", "-o", s.path("a.record"))
		s.c.StopNode("lyon")
		s.runs("sh", "-c", "rm -r data/lyon && mv old data/lyon")
	}, "", `warning +data +.*restored from stale data: .* \[set_back\]`, `otherwise start the node, which fetches the missing entries from its peers`, func(s *site) { s.start("lyon") }},
	{"the tree is corrupt", func(s *site) {
		s.c.StopNode("lyon")
		s.write("data/lyon/damaged.json", `[{"node":"lyon","file":"tree.db","what":"a page was changed"}]`)
	}, "", `wrong +data +node lyon, tree.db: a page was changed \[damaged\]`, "run `(milepost node rebuild)`", func(s *site) {
		s.runs("milepost", "node", "rebuild", "--node", "lyon")
		s.start("lyon")
	}},
	{"the node stopped after a fork", func(s *site) {
		s.c.StopNode("lyon")
		s.runs("mkdir", "-p", "data/lyon/evidence")
		s.write("data/lyon/evidence/size-9-1-00", "one")
		s.write("data/lyon/evidence/size-9-2-ff", "another")
	}, "", `wrong +data +.*2 checkpoints contradict each other \[contradiction\]`, `which tree is wrong before starting any node .* move the checkpoints to a safe place`, func(s *site) {
		s.runs("sh", "-c", "mkdir safe && mv data/lyon/evidence/size-* safe")
		s.start("lyon")
	}},
	{"another program uses the port", func(s *site) {
		s.c.StopNode("lyon")
		l, err := net.Listen("tcp", s.address("lyon"))
		if err != nil {
			s.t.Fatal(err)
		}
		s.t.Cleanup(func() { l.Close() })
		go func() {
			for c, err := l.Accept(); err == nil; c, err = l.Accept() {
				c.Close()
			}
		}()
		s.taken = l
	}, "", `wrong +port +.* is in use by another program`, `stop the program that listens there`, func(s *site) { s.taken.Close(); s.start("lyon") }},
	{"the listen address is not local", func(s *site) {
		s.edit("cluster.toml", `address = "`+s.address("lyon")+`"`, `address = "`+s.address("lyon")+"\"\nlisten = \"192.0.2.1:7401\"")
	}, "", `wrong +port +cannot listen on 192.0.2.1:7401`, `address belongs to this machine .* set listen in the`, func(s *site) { s.edit("cluster.toml", "\nlisten = \"192.0.2.1:7401\"", "") }},
	{"another node is down", func(s *site) { s.c.StopNode("mutual") }, "",
		`wrong +peer +mutual can't be reached: connection refused`, `check that the node is running and that its address is correct`, func(s *site) { s.start("mutual") }},
	{"a majority of voters is down", func(s *site) { s.c.StopNode("turin"); s.c.StopNode("leeds") }, "status",
		`1 of 3 voters are up, and 2 are needed to record anything \[no_majority\]`, `start voters until a majority is up`, func(s *site) { s.start("turin", "leeds") }},
	{"too few nodes can sign", func(s *site) { s.c.StopNode("leeds"); s.c.StopNode("mutual") }, "status",
		`2 nodes cosign, and 3 are needed to acknowledge anything \[no_quorum\]`, `start the nodes that are down`, func(s *site) { s.start("leeds", "mutual") }},
}

// The commands `doctor` and `cluster status` identify the cause of each fault, and following their advice fixes the
// fault.
func TestAdviceFixesFaults_Long(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	c, err := embed.Start(ctx, embed.Config{Dir: dir, LastWord: embed.WriteFile(dir, embed.Example)})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Stop()
	for _, x := range troubles {
		t.Run(x.name, func(t *testing.T) {
			s := &site{t: t, c: c, dir: dir}
			x.breaks(s)
			found := s.until(x.ask, x.finds, true)
			_, below, _ := strings.Cut(found, "\n")
			below, _, _ = strings.Cut(below, "\n")
			advice := regexp.MustCompile(`-> .*` + x.advises).FindStringSubmatch(below)
			if advice == nil {
				t.Errorf("the advice is %q, want a match for %s", below, x.advises)
			}
			switch {
			case x.follow != nil:
				x.follow(s)
			case advice != nil:
				s.runs("sh", "-c", advice[1])
			}
			s.until(x.ask, x.finds, false)
		})
	}
}
