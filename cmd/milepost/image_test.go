//go:build linux

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node/embed"
)

// The image in packaging/Dockerfile runs a node with the right user and directory, and passes its health check. The
// build stage runs on the host, to avoid pulling a base image.
func TestImage(t *testing.T) {
	t.Parallel()
	if os.Getenv("MILEPOST_TEST_RELEASE") == "" {
		t.Skip("builds the whole binary; run `make release`")
	}
	if _, err := exec.LookPath("buildah"); err != nil || os.Geteuid() != 0 {
		t.Skip("needs root and buildah")
	}
	dir := t.TempDir()
	runs := func(name string, args ...string) string {
		t.Helper()
		out, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput()
		if err != nil {
			t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
		}
		return strings.TrimSpace(string(out))
	}
	build, image, _ := strings.Cut(readFile(t, "../../packaging/Dockerfile"), "\nFROM scratch\n")
	_, commands, _ := strings.Cut(build, "\nCOPY . .\nRUN ")
	runs("sh", "-c", "cd ../.. && "+strings.ReplaceAll(commands, "/out", dir+"/out"))
	runs("tar", "-C", dir+"/out", "-cf", dir+"/out.tar", ".")
	if err := os.WriteFile(dir+"/Dockerfile", []byte("FROM scratch AS build\nADD out.tar /out\nFROM scratch\n"+image), 0o600); err != nil {
		t.Fatal(err)
	}

	buildah := func(args ...string) []string {
		return append([]string{"--root", dir + "/store", "--runroot", dir + "/run", "--storage-driver", "vfs"}, args...)
	}
	runs("buildah", buildah("bud", "--isolation", "chroot", "--format", "docker", "--tag", "milepost", dir)...)
	c := runs("buildah", buildah("from", "--pull-never", "localhost/milepost")...)
	t.Cleanup(func() { exec.Command("buildah", buildah("rm", c)...).Run() }) // also unmounts
	inside := func(args ...string) []string {
		return buildah(append([]string{"run", "--isolation", "chroot", c}, args...)...)
	}
	address, err := embed.FreeAddress()
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(runs("buildah", buildah("mount", c)...), "var/lib/milepost/cluster.toml")
	if err := os.WriteFile(file, fmt.Appendf(nil, oneNode, address), 0o644); err != nil {
		t.Fatal(err)
	}
	runs("buildah", inside("/milepost", "cluster", "genesis")...)
	command := []string{"/milepost"}
	for _, m := range regexp.MustCompile(`"([^"]+)"`).FindAllStringSubmatch(image[strings.LastIndex(image, "\nCMD "):], -1) {
		command = append(command, m[1])
	}
	node := exec.Command("buildah", inside(command...)...)
	if err := node.Start(); err != nil {
		t.Fatal(err)
	}
	defer node.Wait()
	defer node.Process.Signal(os.Interrupt)
	for late := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		out, err := exec.Command("buildah", inside("/milepost", "node", "health", "--ready")...).CombinedOutput()
		if err == nil {
			return
		}
		if time.Now().After(late) {
			t.Fatalf("the node in the image failed its health check: %s", out)
		}
	}
}
