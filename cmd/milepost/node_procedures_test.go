//go:build unix

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
)

// nodeEmergencies lists the sections of the manual in which a script must run every block of commands.
var nodeEmergencies = map[string][]string{
	"operations.md": {"Rebuild tree.db", "Discard damaged data", "A lost disk", "Add a node", "Remove a node"},
	"recovery.md":   {"Procedure"},
}

const nodeProcedureScripts = "testdata/node_procedures"

// TestNodeProcedures_Long runs the manual's emergency procedures for nodes as printed, on real processes.
func TestNodeProcedures_Long(t *testing.T) {
	t.Parallel()
	example, err := filepath.Abs("../../cluster.toml")
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir: nodeProcedureScripts, RequireExplicitExec: true,
		Setup: func(e *testscript.Env) error {
			e.Setenv("GOGC", os.Getenv("GOGC"))
			e.Setenv("EXAMPLE", example)
			e.Setenv("MILEPOST_AS", "dealer.example/lyon")
			e.Values[servicesKey{}] = &nodeServices{env: e.Vars, dir: e.WorkDir, running: map[string]*exec.Cmd{}}
			e.Defer(e.Values[servicesKey{}].(*nodeServices).killAll)
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"printed": runPrintedBlock, "service": controlService, "freeports": freePorts, "freeport": freePort,
			"ready": ready, "capture": capture, "waitfor": waitFor, "replace": replace,
		},
	})
}

func TestEveryNodeProcedureIsRun(t *testing.T) {
	t.Parallel()
	paths, err := filepath.Glob(nodeProcedureScripts + "/*.txtar")
	if err != nil {
		t.Fatal(err)
	}
	scripts := ""
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		scripts += string(text)
	}
	for page, headings := range nodeEmergencies {
		for _, heading := range headings {
			for i, block := range commandBlocks(t.Fatalf, page, heading) {
				if !strings.Contains(scripts, "printed "+page+" '"+heading+"' "+strconv.Itoa(i+1)+"\n") {
					t.Errorf("no script runs block %d of %s, %s: %q", i+1, page, heading, block)
				}
			}
		}
	}
}

var printedCommand = regexp.MustCompile(`^ {3,}((?:sudo|milepost|export|mkdir) .*)`)

// commandBlocks returns the commands under a heading of the manual, grouped into blocks of consecutive lines.
func commandBlocks(fatalf func(string, ...any), page, heading string) (blocks [][]string) {
	text, err := os.ReadFile(filepath.Join("../../docs/guides/operator", page))
	if err != nil {
		fatalf("%v", err)
	}
	_, section, _ := strings.Cut(string(text), "# "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n#")
	var block []string
	for line := range strings.Lines(strings.ReplaceAll(section, "\\\n", "") + "\n\n") {
		if m := printedCommand.FindStringSubmatch(line); m != nil {
			block = append(block, m[1])
		} else if block != nil {
			blocks, block = append(blocks, block), nil
		}
	}
	if blocks == nil {
		fatalf("%s has no commands under %q", page, heading)
	}
	return blocks
}

// runPrintedBlock implements the script command "printed PAGE HEADING N", which runs the Nth block of commands under a
// heading. The script's directory stands in for the service's directories, and MILEPOST_NODE selects the machine. The
// placeholders ORIGIN and KEYFILE are taken from the environment. With !, the block's last command must fail.
func runPrintedBlock(ts *testscript.TestScript, neg bool, args []string) {
	number, err := strconv.Atoi(args[2])
	ts.Check(err)
	block := commandBlocks(ts.Fatalf, args[0], args[1])[number-1]
	local := strings.NewReplacer("sudo ", "", command.ServiceDir, ".", "/var/backups/milepost", "backups",
		"ORIGIN", ts.Getenv("ORIGIN"), "KEYFILE", ts.Getenv("KEYFILE"))
	for i, command := range block {
		command = local.Replace(command)
		ts.Logf("$ %s", command)
		if id, ok := strings.CutPrefix(command, "milepost node run --node "); ok {
			controlService(ts, false, []string{"start", id})
		} else if setting, ok := strings.CutPrefix(command, "export "); ok {
			name, value, _ := strings.Cut(setting, "=")
			ts.Setenv(name, value)
		} else if action, ok := strings.CutPrefix(command, "systemctl "); ok {
			action = strings.Replace(strings.TrimSuffix(action, " milepost"), "enable --now", "start", 1)
			controlService(ts, false, []string{action, ts.Getenv("MILEPOST_NODE")})
		} else if err := ts.Exec("sh", "-c", command); (err != nil) != (neg && i == len(block)-1) {
			ts.Fatalf("%s: unexpected outcome: %v", command, err)
		}
	}
}

// servicesKey is the testscript value key for the script's node processes.
type servicesKey struct{}

// nodeServices stands in for systemd on each node's machine.
type nodeServices struct {
	env     []string
	dir     string
	running map[string]*exec.Cmd // by node ID
}

// controlService implements the script command "service start|stop|kill ID...".
func controlService(ts *testscript.TestScript, neg bool, args []string) {
	s := ts.Value(servicesKey{}).(*nodeServices)
	for _, id := range args[1:] {
		switch args[0] {
		case "start":
			ts.Check(s.start(id, ts.Getenv("MILEPOST_CONFIG")))
		case "stop":
			s.end(id, syscall.SIGTERM)
		case "kill":
			s.end(id, syscall.SIGKILL)
		default:
			ts.Fatalf("unknown action %q", args[0])
		}
	}
}

func (s *nodeServices) start(id, config string) error {
	cmd := exec.Command("milepost", "node", "run", "--node", id)
	cmd.Dir, cmd.Env = s.dir, s.env
	if config != "" {
		cmd.Args = append(cmd.Args, "--config", config)
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	s.running[id] = cmd
	return nil
}

// end signals a node and waits for it, unless it is not running.
func (s *nodeServices) end(id string, signal syscall.Signal) {
	if cmd := s.running[id]; cmd != nil {
		cmd.Process.Signal(signal) // fails only if the node has exited already
		cmd.Wait()
		delete(s.running, id)
	}
}

func (s *nodeServices) killAll() {
	for id := range s.running {
		s.end(id, syscall.SIGKILL)
	}
}
