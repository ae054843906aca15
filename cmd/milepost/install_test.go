package main

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
)

// `go install` works from a Git repository (this checkout). The binary reports its commit and works end to end.
func TestGoInstall(t *testing.T) {
	t.Parallel()
	if os.Getenv("MILEPOST_TEST_DEBIAN") == "" {
		t.Skip("rebuilds the binary and all its dependencies; run `make debian`")
	}
	if runtime.GOOS != "linux" {
		t.Skip("the test uses Linux paths")
	}
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	const module = "github.com/milepost-log/milepost"
	dir := t.TempDir()
	if out, err := exec.Command("git", "clone", "--quiet", "--bare", root, filepath.Join(dir, "repository")).CombinedOutput(); err != nil {
		t.Skipf("not in a Git repository: %s", out)
	}
	cache, err := exec.Command("go", "env", "GOMODCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	run := exec.Command("go", "install", "-ldflags=-s -w", module+"/cmd/milepost@HEAD")
	run.Dir = dir // outside any module
	run.Env = append(os.Environ(), "GOBIN="+dir, "GOFLAGS=-modcacherw -trimpath", "GOMODCACHE="+filepath.Join(dir, "modules"), "GOPRIVATE="+module, "GONOSUMDB=*", "GONOSUMCHECK=1", "GOSUMDB=off",
		"GOPROXY=file://"+filepath.Join(strings.TrimSpace(string(cache)), "cache/download"), "GONOPROXY="+module,
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://"+filepath.Join(dir, "repository")+".insteadOf", "GIT_CONFIG_VALUE_0=https://"+module)
	if out, err := run.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	out, err := exec.Command(filepath.Join(dir, "milepost"), "--version").CombinedOutput()
	if err != nil || !regexp.MustCompile(`\+[0-9a-f]{12}\s*$`).Match(out) {
		t.Errorf("unexpected version output: %s, %v", out, err)
	}
	for _, args := range []string{"demo --dir demo", "verify demo/car.mileproof --policy demo/trust.policy --vin VF1SAMPLE9E000001"} {
		run := exec.Command(filepath.Join(dir, "milepost"), strings.Fields(args)...)
		run.Dir = dir
		if out, err = run.CombinedOutput(); err != nil {
			t.Fatalf("milepost %s: %v\n%s", args, err, out)
		}
	}
	if !regexp.MustCompile(`(?m)^VERIFIED`).Match(out) {
		t.Errorf("unexpected output for the demo's proof file: %s", out)
	}
	serveInstalledWebsite(t, dir, run.Env)
}

// serveInstalledWebsite runs the command that `milepost web` suggests for its missing page, and starts the website.
func serveInstalledWebsite(t *testing.T, dir string, env []string) {
	command := func(program string, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Dir, cmd.Env = dir, env
		return cmd
	}
	args := strings.Fields("web --config demo/cluster.toml --listen 127.0.0.1:0")
	out, _ := command("./milepost", args...).CombinedOutput()
	advice := regexp.MustCompile("`(go run .*@v.*)`").FindSubmatch(out)
	if advice == nil {
		t.Fatalf("web suggests no command for the installed version:\n%s", out)
	}
	if out, err := command("sh", "-c", string(advice[1])).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", advice[1], err, out)
	}
	website := command("./milepost", args...)
	stdout, err := website.StdoutPipe()
	if err == nil {
		err = website.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { website.Wait() })
	if line, err := bufio.NewReader(stdout).ReadString('\n'); !strings.Contains(line, "the website is up") {
		t.Errorf("web printed %q: %v", line, err)
	}
}
