package main

import (
	"bytes"
	"crypto/sha256"
	"debug/elf"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
)

func readFile(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// Releases built in two directories are byte-identical and static, contain no local paths, and match their
// checksums.
func TestReleaseIsReproducible(t *testing.T) {
	t.Parallel()
	if os.Getenv("MILEPOST_TEST_RELEASE") == "" {
		t.Skip("builds the whole binary twice; run `make release`")
	}
	if runtime.GOOS != "linux" {
		t.Skip("releases are made on Linux")
	}
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	elsewhere := filepath.Join(t.TempDir(), "elsewhere")
	if out, err := exec.Command("cp", "-r", root, elsewhere).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	names := []string{"milepost-" + client.Version + "-checker.html", "milepost-" + client.Version + "-linux-" + runtime.GOARCH}
	var pages, programs [2][]byte
	for i, from := range []string{root, elsewhere} {
		out := t.TempDir()
		if said, err := exec.CommandContext(t.Context(), filepath.Join(from, "packaging/release.sh"), out, "linux/"+runtime.GOARCH, "js/wasm").CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, said)
		}
		pages[i], programs[i] = []byte(readFile(t, filepath.Join(out, names[0]))), []byte(readFile(t, filepath.Join(out, names[1])))
		want := fmt.Sprintf("%x  %s\n%x  %s\n", sha256.Sum256(pages[i]), names[0], sha256.Sum256(programs[i]), names[1])
		if readFile(t, filepath.Join(out, "SHA256SUMS")) != want {
			t.Errorf("SHA256SUMS is not %q", want)
		}
	}
	if !bytes.Equal(programs[0], programs[1]) || !bytes.Equal(pages[0], pages[1]) {
		t.Error("two builds differ")
	}
	for _, path := range []string{root, elsewhere} {
		if bytes.Contains(programs[0], []byte(path+"/")) || bytes.Contains(programs[1], []byte(path+"/")) {
			t.Errorf("the binary contains the path %s", path)
		}
	}
	f, err := elf.NewFile(bytes.NewReader(programs[0]))
	if err != nil {
		t.Fatal(err)
	}
	if libs, err := f.ImportedLibraries(); err == nil && len(libs) > 0 {
		t.Errorf("the binary is linked with %v", libs)
	}
	for _, p := range f.Progs {
		if p.Type == elf.PT_INTERP {
			t.Error("the binary is dynamically linked")
		}
	}
}

// The .rpm installs all of a node's files into a temporary root, and uninstalls cleanly.
func TestRPMPackage(t *testing.T) {
	t.Parallel()
	if os.Getenv("MILEPOST_TEST_RELEASE") == "" {
		t.Skip("builds the whole binary; run `make release`")
	}
	if _, err := exec.LookPath("rpm"); err != nil || os.Geteuid() != 0 {
		t.Skip("needs root and rpm")
	}
	dist, root := t.TempDir(), t.TempDir()
	runs := func(name string, args ...string) string {
		t.Helper()
		out, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput()
		if err != nil {
			t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
		}
		return string(out)
	}
	runs("../../packaging/release.sh", dist, "rpm/"+runtime.GOARCH)
	rpm := []string{"--root", root}
	if _, err := os.Stat("/etc/debian_version"); err == nil {
		rpm = append(rpm, "--force-debian") // Debian's rpm otherwise refuses to install
	}
	packages, _ := filepath.Glob(filepath.Join(dist, "*.rpm"))
	runs("rpm", append(rpm, "--install", "--nodeps", "--noscripts", packages[0])...)
	for _, path := range []string{
		"etc/milepost/desk.env", "usr/lib/systemd/system/milepost-desk.service",
		"etc/milepost/web.env", "usr/lib/systemd/system/milepost-web.service",
		"etc/milepost/monitor.env", "usr/lib/systemd/system/milepost-monitor.service",
		"etc/milepost/node.env", "usr/lib/systemd/system/milepost.service", "usr/lib/sysusers.d/milepost.conf", "usr/share/man/man1/milepost.1.gz",
		"usr/share/zsh/site-functions/_milepost", "usr/share/milepost/cluster.toml"} {
		if _, err := os.Stat(filepath.Join(root, path)); err != nil {
			t.Error(err)
		}
	}
	program := filepath.Join(root, "usr/bin/milepost")
	if says := runs(program, "--version"); !strings.Contains(says, client.Version) {
		t.Errorf("unexpected output from the installed binary: %s", says)
	}
	runs("rpm", append(rpm, "--verify", "--nodeps", "milepost")...)
	runs("rpm", append(rpm, "--erase", "--noscripts", "milepost")...)
	if _, err := os.Stat(program); err == nil {
		t.Error("the binary remains after the package was removed")
	}
}

// The cluster file in compose/ is valid, each node has a service with the same name, and every command used exists.
func TestComposeFileIsValid(t *testing.T) {
	t.Parallel()
	cl, err := cluster.LoadCluster("../../packaging/compose/cluster.toml")
	if err != nil {
		t.Fatal(err)
	}
	text := readFile(t, "../../packaging/compose/compose.yaml")
	if strings.Contains(text, "\t") {
		t.Error("the YAML file contains a tab")
	}
	_, services, _ := strings.Cut(text, "\nservices:\n")
	services, _, _ = strings.Cut(services, "\nvolumes:\n")
	run := regexp.MustCompile(`(?m)^  ([a-z]+):\n    <<: \*(milepost|node)\n(?:    profiles: \[tools\]\n)?    command: \[(.*)\]$(?:\n    healthcheck: .*)?`).FindAllStringSubmatch(services, -1)
	if n := strings.Count(services, "command:"); n != len(run) || n == 0 {
		t.Fatalf("parsed only %d of %d services", len(run), n)
	}
	var nodes []string
	for _, m := range run {
		args := []string{"milepost"}
		for _, a := range strings.Split(m[3], ",") {
			args = append(args, strings.Trim(a, ` "`))
		}
		if _, err := reorder(newApp(nil, nil, nil), args); err != nil {
			t.Errorf("%s: %v", m[1], err)
		}
		if m[2] == "node" {
			nodes = append(nodes, m[1])
			if !slices.Contains(args, m[1]) {
				t.Errorf("service %s runs %v", m[1], args)
			}
		}
	}
	for _, n := range cl.Nodes {
		if n.Address != n.ID+":7401" || n.Listen != "0.0.0.0:7401" {
			t.Errorf("node %s is at %s, listening on %s", n.ID, n.Address, n.Listen)
		}
		if i := slices.Index(nodes, n.ID); i < 0 {
			t.Errorf("node %s has no service", n.ID)
		} else {
			nodes = slices.Delete(nodes, i, i+1)
		}
	}
	if len(nodes) > 0 {
		t.Errorf("services without a node: %v", nodes)
	}
}

// The systemd unit and the image use valid commands, and the unit retains its sandboxing options.
func TestUnitAndImage(t *testing.T) {
	t.Parallel()
	unit := readFile(t, "../../packaging/milepost.service")
	m := regexp.MustCompile(`(?m)^ExecStart=(milepost .*)$`).FindStringSubmatch(unit)
	if m == nil {
		t.Fatal("the unit has no ExecStart command")
	}
	if _, err := reorder(newApp(nil, nil, nil), strings.Fields(m[1])); err != nil {
		t.Error(err)
	}
	for _, line := range []string{
		"User=milepost", "StateDirectory=milepost", "StateDirectoryMode=0700", "UMask=0077", "Type=notify", "NoNewPrivileges=yes", "ProtectSystem=strict", "ProtectHome=yes",
		"CapabilityBoundingSet=", "PrivateDevices=yes", "MemoryDenyWriteExecute=yes", "SystemCallFilter=@system-service", "Restart=on-failure",
	} {
		if !strings.Contains(unit, "\n"+line+"\n") {
			t.Errorf("the unit lacks %s", line)
		}
	}
	// A panic and a temporarily unavailable address both exit with status 2.
	for _, setting := range []string{"RestartPreventExitStatus=", "PrivateUsers=", "ProcSubset="} {
		if strings.Contains(unit, "\n"+setting) {
			t.Errorf("the unit has %s", setting)
		}
	}
	for _, text := range []string{unit, readFile(t, "../../packaging/node.env"), readFile(t, "../../packaging/Dockerfile")} {
		for _, name := range regexp.MustCompile(`MILEPOST_[A-Z_]+`).FindAllString(text, -1) {
			if !slices.ContainsFunc(command.Settings, func(s command.Setting) bool { return s.Env == name }) {
				t.Errorf("%s is not a known setting", name)
			}
		}
	}
	image := readFile(t, "../../packaging/Dockerfile")
	for _, words := range []string{"CGO_ENABLED=0", "-trimpath", "FROM scratch", "USER 65532:65532", "WORKDIR /var/lib/milepost", "-m 1777 /out/tmp", `ENTRYPOINT ["/milepost"]`} {
		if !strings.Contains(image, words) {
			t.Errorf("the image lacks %s", words)
		}
	}
	commands := regexp.MustCompile(`(?m)CMD \[(.*)\]$`).FindAllStringSubmatch(image, -1)
	if len(commands) != 2 {
		t.Fatalf("the image has %d commands, want one for the node and one for its health check", len(commands))
	}
	for _, m := range commands {
		args := strings.Split(strings.NewReplacer(`"`, "", " ", "", "/milepost,", "").Replace(m[1]), ",")
		if _, err := reorder(newApp(nil, nil, nil), append([]string{"milepost"}, args...)); err != nil {
			t.Error(err)
		}
	}
}
