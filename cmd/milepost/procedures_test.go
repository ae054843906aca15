package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/verify"
)

var sizing = flag.Bool("sizing", false, "admit 2,000 dealers in TestBatchAdmission_Long")

// TestProcedures_Long runs the manual's governance procedures as printed, at the first and the newest feature level.
func TestProcedures_Long(t *testing.T) {
	t.Parallel()
	for _, level := range []int{1, verify.FeatureLevel} {
		t.Run(fmt.Sprint("level", level), func(t *testing.T) {
			t.Parallel()
			testscript.Run(t, procedureParams(level, "testdata/procedures"))
		})
	}
}

// TestBatchAdmission_Long admits many dealers with the commands in the manual.
func TestBatchAdmission_Long(t *testing.T) {
	t.Parallel()
	if commands := printedCommands(t.Fatalf, "governance.md", "Admit many members"); len(commands) > 10 {
		t.Errorf("the governors need %d commands", len(commands))
	}
	dealers := 300 // more than a request or a proposal of the first format holds
	if *sizing {
		dealers = 2000
	}
	params := procedureParams(verify.FeatureLevel, "")
	params.Files = []string{"testdata/batch_admission.txtar"}
	setup := params.Setup
	params.Setup = func(e *testscript.Env) error { e.Setenv("DEALERS", strconv.Itoa(dealers)); return setup(e) }
	testscript.Run(t, params)
}

// Every emergency procedure in the manual is run by a script.
func TestNoEmergencyProcedureIsUntested(t *testing.T) {
	t.Parallel()
	paths, err := filepath.Glob("testdata/procedures/*.txtar")
	if err != nil {
		t.Fatal(err)
	}
	scripts := ""
	for _, path := range paths {
		scripts += mustRead(t.Fatalf, path)
	}
	_, page, _ := strings.Cut(mustRead(t.Fatalf, "../../docs/guides/operator/governance.md"), "\n## Lost keys\n")
	page, _, _ = strings.Cut(page, "\n## Change the governors\n")
	headings := regexp.MustCompile(`(?m)^### (.*)$`).FindAllStringSubmatch(page, -1)
	if len(headings) == 0 {
		t.Fatal("governance.md has no emergency procedures")
	}
	for _, heading := range headings {
		if !strings.Contains(scripts, "\nprocedure governance.md '"+strings.ReplaceAll(heading[1], "'", "''")+"'") {
			t.Errorf("no script runs %q", heading[1])
		}
	}
}

func procedureParams(level int, dir string) testscript.Params {
	return testscript.Params{
		Dir: dir, RequireExplicitExec: true,
		Setup: func(e *testscript.Env) error {
			e.Setenv("GOGC", os.Getenv("GOGC"))
			e.Setenv("MILEPOST_AS", "dealer.example/lyon")
			e.Setenv("READING", "record new odometer.reading --vehicle VF1AAAA0000000001 value=1000 unit=KMT precision=exact "+
				"purpose=service_in result=read source=visual --submit")
			e.Values[aheadKey{}], e.Values[clusterKey{}] = new(atomic.Int64), new(atomic.Pointer[embed.Cluster])
			text := fmt.Sprintf("feature_level = %d\n%s", level, embed.Example)
			return os.WriteFile(filepath.Join(e.WorkDir, "example.toml"), []byte(text), 0o644)
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"consortium": startConsortium, "machine": useMachine, "procedure": runProcedure, "applicants": writeApplications,
			"reading": submitReading, "capture": capture, "captureerr": captureErr, "utc": utcTime, "waitfor": waitFor,
		},
	}
}

func mustRead(fatalf func(string, ...any), path string) string {
	data, err := os.ReadFile(path)
	if err != nil {
		fatalf("%v", err)
	}
	return string(data)
}

// printedCommands returns the indented commands in a section of the manual, without the word milepost.
func printedCommands(fatalf func(string, ...any), page, heading string) (commands []string) {
	_, section, _ := strings.Cut(mustRead(fatalf, filepath.Join("../../docs/guides/operator", page)), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	for line := range strings.Lines(strings.ReplaceAll(section, "\\\n", "")) {
		if command, ok := strings.CutPrefix(line, "    milepost "); ok {
			commands = append(commands, command)
		}
	}
	if len(commands) == 0 {
		fatalf("%s has no commands under %q", page, heading)
	}
	return commands
}

// startConsortium implements the script command "consortium". It starts the cluster in c, and hands two governors their
// keys as CHAIR.key and INSURERS.key. The governors' machine has no other key.
func startConsortium(ts *testscript.TestScript, neg bool, args []string) {
	startCluster(ts, neg, []string{"c", "example.toml"})
	for _, name := range []string{"chair", "insurers"} {
		ts.Check(os.Rename(ts.MkAbs("c/keys/board.example_"+name+".governor.key"), ts.MkAbs(strings.ToUpper(name)+".key")))
	}
	origin, err := clusterOf(ts).Load().Cluster.Origin()
	ts.Check(err)
	ts.Setenv("ORIGIN", origin)
	useMachine(ts, neg, []string{"governors"})
	ts.Setenv("MILEPOST_DIR", "")
}

// useMachine implements the script command "machine DIR [KEY...]". Later commands find only the public files of the
// cluster and the keys in DIR. The named key files of dealer.example/lyon are moved there.
func useMachine(ts *testscript.TestScript, neg bool, args []string) {
	dir := ts.MkAbs(args[0])
	ts.Check(os.MkdirAll(filepath.Join(dir, "keys"), 0o700))
	for _, name := range []string{"founding.json", "trust.policy"} {
		ts.Check(os.WriteFile(filepath.Join(dir, name), []byte(ts.ReadFile("c/"+name)), 0o644))
	}
	for _, key := range args[1:] {
		name := "keys/dealer.example_lyon" + key + ".key"
		ts.Check(os.Rename(ts.MkAbs("c/"+name), filepath.Join(dir, name)))
	}
	ts.Setenv("MILEPOST_DIR", dir)
}

var commandWord = regexp.MustCompile(`(?:'[^']*'|[^\s'])+`)

// runProcedure implements the script command "procedure PAGE HEADING [FROM TO]". It runs the commands printed under a
// heading, or those numbered FROM to TO. The placeholders KEYID, TIME and ORIGIN are taken from the environment. A
// command with a governor's key runs on the governors' machine.
func runProcedure(ts *testscript.TestScript, neg bool, args []string) {
	commands := printedCommands(ts.Fatalf, args[0], args[1])
	if len(args) > 2 {
		var from, to int
		_, err := fmt.Sscan(args[2]+" "+args[3], &from, &to)
		ts.Check(err)
		commands = commands[from-1 : to]
	}
	placeholders := strings.NewReplacer("KEYID", ts.Getenv("KEYID"), "TIME", ts.Getenv("TIME"), "ORIGIN", ts.Getenv("ORIGIN"), "'", "")
	dir, member := ts.Getenv("MILEPOST_DIR"), ts.Getenv("MILEPOST_AS")
	for _, command := range commands {
		words := commandWord.FindAllString(command, -1)
		for i := range words {
			words[i] = placeholders.Replace(words[i])
		}
		if slices.Contains(words, "CHAIR.key") || slices.Contains(words, "INSURERS.key") {
			ts.Setenv("MILEPOST_DIR", ts.MkAbs("governors"))
			ts.Setenv("MILEPOST_AS", "")
		}
		ts.Logf("milepost %s", strings.Join(words, " "))
		ts.Check(ts.Exec("milepost", words...))
		ts.Setenv("MILEPOST_DIR", dir)
		ts.Setenv("MILEPOST_AS", member)
	}
}

// submitReading implements the script command "reading [FLAG...]". With !, the reading must not be accepted.
func submitReading(ts *testscript.TestScript, neg bool, args []string) {
	if err := ts.Exec("milepost", append(strings.Fields(ts.Getenv("READING")), args...)...); (err != nil) != neg {
		ts.Fatalf("submitting a reading: got error %v, want failure %v", err, neg)
	}
}

// writeApplications implements the script command "applicants DIR N". It writes the requests of N dealers, named
// dealer.example/site1 and so on, and leaves their keys in the cluster directory.
func writeApplications(ts *testscript.TestScript, neg bool, args []string) {
	running := clusterOf(ts).Load()
	count, err := strconv.Atoi(args[1])
	ts.Check(err)
	ts.Check(os.MkdirAll(ts.MkAbs(args[0]), 0o755))
	key := func(holder, use, name string) (*keyfile.Key, error) {
		k, _, err := cluster.KeyAt(running.Cluster.KeyPath(holder, use), use, name, nil)
		return k, err
	}
	for i := 1; i <= count; i++ {
		dealer := running.Cluster.Members[i%2]
		dealer.Name, dealer.LegalName = fmt.Sprint("dealer.example/site", i), fmt.Sprint("Site ", i)
		q, err := cluster.NewRequest(cluster.AskMember, dealer.Name, ts.Getenv("ORIGIN"), dealer.Details(), dealer.Admins, key)
		ts.Check(err)
		ts.Check(os.WriteFile(ts.MkAbs(fmt.Sprintf("%s/%04d.request", args[0], i)), q.Bytes(), 0o644))
	}
}
