package main

import (
	"bytes"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
)

// Every prompt explains an invalid answer and asks again. The result is a node with private key files and a valid
// request.
func TestNodeInitAsks(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	theirs := filepath.Join(dir, "theirs")
	file := filepath.Join(theirs, "cluster.toml")
	for _, err := range []error{os.Mkdir(theirs, 0o755), os.WriteFile(file, []byte(embed.Example), 0o644)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	cl, err := cluster.LoadCluster(file)
	if err != nil {
		t.Fatal(err)
	}
	f, err := cluster.Found(cl, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	address, err := embed.FreeAddress()
	if err != nil {
		t.Fatal(err)
	}
	full := filepath.Join(dir, "full")
	for _, err := range []error{os.Mkdir(full, 0o755), os.WriteFile(filepath.Join(full, "cluster.toml"), []byte("name = \"else.example\"\n"), 0o644)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	own := filepath.Join(dir, "own")
	fingerprint := record.Fingerprint(f.Origin)
	// Each pair is an answer and the expected error text, or "" for a valid answer.
	answers := [][2]string{
		{"", "a value is required"},
		{filepath.Join(dir, "nowhere.toml"), "cannot read the file"},
		{cl.FoundingPath(), "invalid cluster file"},
		{file, ""},
		{file, "invalid genesis file"},
		{"", ""}, // accept the default genesis file
		{fingerprint[:23], "at least twenty digits are required"},
		{"0000 0000 0000 0000 0000", "a different fingerprint"},
		{strings.ToUpper(fingerprint[:24]), ""},
		{"Oslo Bil AS", "is not a valid member name"},
		{"dealer.example/oslo", ""},
		{"chief", "at least two names are required, separated by commas"},
		{"", ""},
		{"Oslo Bil AS", ""},
		{"", ""},
		{"Norway", "Invalid value"},
		{"NO", ""},
		{"Oslo", "Invalid value"},
		{"Europe/Oslo", ""},
		{"Oslo!", "is not a valid ID"},
		{"turin", "already run by dealer.example/turin"},
		{"", ""},
		{"oslo.example", "is not host:port"},
		{"oslo.example:70000", "is not host:port"},
		{"0.0.0.0:7401", "is not an address that other nodes can reach"},
		{"127.0.0.1:7402", "is the address of node turin"},
		{address, ""},
		{taken.Addr().String(), "the address is already in use"},
		{"192.0.2.1:7401", "the address does not belong to this machine"},
		{"", ""},
		{file, "not a directory"},
		{full, "a different cluster file already exists"},
		{own, ""},
	}
	var in strings.Builder
	wrong := 0
	for _, a := range answers {
		in.WriteString(a[0] + "\n")
		if a[1] != "" {
			wrong++
		}
	}
	var out, errs bytes.Buffer
	if status := run([]string{"milepost", "node", "init", "--ask"}, strings.NewReader(in.String()), &out, &errs); status != command.ExitDone {
		t.Fatalf("status %d:\n%s%s", status, out.String(), errs.String())
	}
	if n := strings.Count(errs.String(), "Invalid value"); n != wrong {
		t.Errorf("%d answers were rejected, want %d:\n%s", n, wrong, errs.String())
	}
	rest := errs.String()
	for _, a := range answers {
		if a[1] == "" {
			continue
		}
		_, after, ok := strings.Cut(rest, a[1])
		if !ok {
			t.Fatalf("the output after %q does not contain %q:\n%s", a[0], a[1], rest)
		}
		rest = after
	}
	if strings.Contains(errs.String(), fingerprint) {
		t.Errorf("the prompts reveal the fingerprint, which the user must obtain independently:\n%s", errs.String())
	}
	for _, words := range []string{"Send oslo.request to the governors (any of board.example/chair", "milepost member propose member.admitted --request oslo.request", "milepost node run --config " + own} {
		if !strings.Contains(out.String(), words) {
			t.Errorf("the output does not contain %q:\n%s", words, out.String())
		}
	}
	keys := 0
	err = filepath.WalkDir(own, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".key") {
			return err
		}
		keys++
		if info, err := d.Info(); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s: mode %v, %v", path, info.Mode(), err)
		}
		return nil
	})
	if err != nil || keys != 7 {
		t.Errorf("%d key files, %v", keys, err)
	}
	asks, err := proposal.ReadRequests(filepath.Join(own, "oslo.request"))
	if err != nil || len(asks) != 2 || asks[0].Kind != cluster.AskMember || asks[0].Name != "dealer.example/oslo" {
		t.Fatalf("the requests: %+v, %v", asks, err)
	}
	q := asks[1]
	if q.Kind != cluster.AskNode || q.Name != "oslo" || q.Origin != f.Origin || q.Details.Get("address").Str != address || len(q.Keys) != 3 {
		t.Errorf("the request: %+v", q)
	}
	if mine, err := cluster.LoadCluster(filepath.Join(own, "cluster.toml")); err != nil || len(mine.Nodes) != 5 || mine.Nodes[4].Votes {
		t.Errorf("the cluster file: %+v, %v", mine, err)
	}
}

// No files are created if the input ends early.
func TestNodeInitInterrupted(t *testing.T) {
	t.Parallel()
	var out, errs bytes.Buffer
	to := filepath.Join(t.TempDir(), "own")
	if status := run([]string{"milepost", "node", "init", "--ask", "--to", to}, strings.NewReader("nowhere\n"), &out, &errs); status != command.ExitFailed || !strings.Contains(errs.String(), "the input ended") {
		t.Errorf("status %d: %s", status, errs.String())
	}
	if _, err := os.Stat(to); err == nil {
		t.Error("a directory was made")
	}
}
