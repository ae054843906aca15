//go:build unix

package main

import (
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/milepost-log/milepost/certs/files"
)

// Commands run as root leave files that the node's user cannot read. Each command reports the permission problem and
// its remedy, rather than corruption.
func TestRootOwnedFiles(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("only root can change the owner of a file")
	}
	dir, err := os.MkdirTemp("", "milepost-owner-") // must be accessible to another user
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	s := &site{t: t, dir: dir}
	s.write("cluster.toml", strings.Replace(readFile(t, "../../cluster.toml"), `dir = "cluster"`, `dir = "."`, 1))
	s.runs("milepost", "cluster", "genesis")
	for _, name := range []string{"raft.db", "tree.db", "heads.db"} {
		s.check(os.MkdirAll(s.path("data/lyon"), 0o700))
		s.write("data/lyon/"+name, "")
	}
	s.runs("sh", "-c", "cp -L $(command -v milepost) milepost") // the user cannot access the original
	s.runs("chown", "-R", "65534:65534", dir)
	for _, x := range []struct{ file, command string }{
		{"founding.json", "node run"}, {"keys/node_lyon.tls.key", "cluster promote lyon"},
		{"data/lyon/raft.db", "node run"}, {"data/lyon/raft.db", "node check"}, {"data/lyon/heads.db", "node check"}, {"data/lyon/tree.db", "audit"}, {"data/lyon", "node rebuild"},
	} {
		path := s.path(x.file)
		s.runs("chown", "0:0", path)
		s.runs("chmod", "go=", path)
		run := s.command(s.path("milepost"), append(strings.Fields(x.command), "--node", "lyon")...)
		run.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
		out, err := run.CombinedOutput()
		if text := string(out); err == nil || !strings.Contains(text, "permission denied") || !strings.Contains(text, "sudo chown -R "+files.UserName(65534)+": "+path) ||
			strings.Contains(text, "DAMAGED") || strings.Contains(text, "replace the node") || strings.Contains(text, "cluster genesis") {
			t.Errorf("%s without %s: %v\n%s", x.command, x.file, err, text)
		}
		s.runs("chown", "65534:65534", path)
	}
}
