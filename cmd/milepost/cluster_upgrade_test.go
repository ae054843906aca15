package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/embed"
)

// A new log starts at feature level 1, so one step is pending. `make upgrade` covers a log of a released version.
func TestClusterUpgradeDraftsThePendingStep(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c, err := embed.Start(t.Context(), embed.Config{Dir: dir, LastWord: embed.WriteFile(dir, embed.Example)})
	nodetest.Must(t, err)
	defer c.Stop()
	prints := func(phrase string, args ...string) bool {
		args = append(args, "--config", filepath.Join(dir, "cluster.toml"), "--as", nodetest.Dealer)
		return strings.Contains(output(t, args...), phrase)
	}
	for _, n := range c.Nodes {
		nodetest.Eventually(t, "the initial members", n.Founded)
	}
	nodetest.Eventually(t, "a pending step in the status", func() bool {
		return prints("1. Raise the feature level to 2.", "cluster", "status")
	})
	file, signers := filepath.Join(dir, "level.proposal"), strings.Join(c.Cluster.Governs.Names[:2], ",")
	if !prints("milepost member apply", "cluster", "upgrade", "--signers", signers, "-o", file) {
		t.Error("cluster upgrade does not name the next command")
	}
	if !prints("ends the option to downgrade", "member", "sign", file, "--offline") {
		t.Error("an offline signer sees no warning about downgrades")
	}
}

func TestPackageVersionsIncrease(t *testing.T) {
	t.Parallel()
	for _, tool := range []string{"dpkg", "git"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skip(tool + " is not installed")
		}
	}
	script, err := filepath.Abs("../../packaging/version.sh")
	nodetest.Must(t, err)
	dir := t.TempDir()
	nodetest.Must(t, os.CopyFS(filepath.Join(dir, "node/client"), os.DirFS("../../node/client")))
	previous := "0.1.0~dev+ffffffffffff" // the highest version that the released script could produce
	for _, day := range []string{"2026-09-30", "2026-10-01", "2026-10-01", "2026-10-01", "2027-01-01"} {
		commit := exec.Command("sh", "-c",
			`git init -q && git -c user.name=test -c user.email=test@example.org commit -q --allow-empty -m next && "$0"`, script)
		commit.Dir = dir
		commit.Env = []string{"PATH=" + os.Getenv("PATH"), "GIT_COMMITTER_DATE=" + day + "T08:00:00Z"}
		out, err := commit.Output()
		nodetest.Must(t, err)
		version := strings.Replace(strings.TrimSpace(string(out)), "-", "~", 1) // as nfpm writes a pre-release
		if exec.Command("dpkg", "--compare-versions", version, "gt", previous).Run() != nil {
			t.Errorf("%s does not sort above %s", version, previous)
		}
		previous = version
	}
}
