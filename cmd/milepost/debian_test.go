//go:build linux

package main

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node/embed"
)

// debian is a clean Debian installation in a directory.
type debian struct {
	t    *testing.T
	root string
}

func (d *debian) runs(name string, args ...string) string {
	d.t.Helper()
	c := exec.Command("chroot", append([]string{d.root, name}, args...)...)
	c.Env = []string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C.UTF-8"}
	out, err := c.CombinedOutput()
	if err != nil {
		d.t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	return string(out)
}

// A release package installs on a clean Debian system and runs as its systemd unit specifies. Commands pick up the
// service's configuration and user, and the node works end to end.
func TestDebianPackage(t *testing.T) {
	base := os.Getenv("MILEPOST_TEST_DEBIAN")
	if base == "" || os.Geteuid() != 0 {
		t.Skip("needs root, debootstrap and network access; run `make debian`")
	}
	d := &debian{t, filepath.Join(t.TempDir(), "root")}
	must := func(err error, out []byte) {
		t.Helper()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	if _, err := os.Stat(base); err != nil {
		out, err := exec.Command("debootstrap", "--variant=minbase", "--include=systemd", "stable", base).CombinedOutput()
		must(err, out)
	}
	out, err := exec.Command("cp", "-a", base, d.root).CombinedOutput()
	must(err, out)
	dist := t.TempDir()
	out, err = exec.Command("../../packaging/release.sh", dist, "deb/"+runtime.GOARCH).CombinedOutput()
	must(err, out)
	packages, _ := filepath.Glob(filepath.Join(dist, "*.deb"))
	out, err = exec.Command("cp", packages[0], filepath.Join(d.root, "milepost.deb")).CombinedOutput()
	must(err, out)

	began := time.Now()
	d.runs("dpkg", "-i", "/milepost.deb")
	t.Logf("installed in %.1f s", time.Since(began).Seconds())
	d.runs("systemd-analyze", "verify", "--man=no", "/usr/lib/systemd/system/milepost.service")

	// Join another member's existing log using the commands in docs/guides/operator/installing.md.
	first, err := embed.FreeAddress()
	must(err, nil)
	own, err := embed.FreeAddress()
	must(err, nil)
	must(os.Mkdir(filepath.Join(d.root, "root/lyon"), 0o700), nil)
	must(os.WriteFile(filepath.Join(d.root, "root/lyon/cluster.toml"), fmt.Appendf(nil, oneNode, first), 0o600), nil)
	lyon := func(args ...string) string {
		return d.runs("milepost", append(args, "--config", "/root/lyon/cluster.toml")...)
	}
	fingerprint := regexp.MustCompile(`[0-9a-f]{4}( [0-9a-f]{4}){9}`).FindString(lyon("cluster", "genesis"))
	other := exec.Command("chroot", d.root, "milepost", "node", "run", "--config", "/root/lyon/cluster.toml")
	must(other.Start(), nil)
	defer func() { other.Process.Signal(syscall.SIGTERM); other.Wait() }()

	began = time.Now()
	d.runs("milepost", "node", "init", "--from", "/root/lyon/cluster.toml", "--founding", "/root/lyon/founding.json", "--fingerprint", fingerprint,
		"--member", "dealer.example/oslo", "--admins", "chief,deputy", "--legal-name", "Oslo Bil AS", "--kind", "DLR", "--country", "NO", "--zone", "Europe/Oslo", "--address", own)
	if strays := d.runs("find", "/var/lib/milepost", "!", "-user", "milepost"); strays != "" {
		t.Errorf("these files are not owned by the service user: %s", strays)
	}
	stop := d.start()
	d.runs("milepost", "node", "health") // the port must be open once systemd has been notified
	for end := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		out, err := exec.Command("chroot", d.root, "milepost", "cluster", "status", "--check", "--config", "/root/lyon/cluster.toml").CombinedOutput()
		if err == nil {
			break
		}
		if time.Now().After(end) {
			t.Fatalf("no records can be written: %s", out)
		}
	}
	lyon("member", "propose", "member.admitted", "--request", "/var/lib/milepost/oslo.request", "documents_checked=register_extract", "-o", "/root/oslo.proposal", "--as", "dealer.example/lyon")
	lyon("member", "sign", "/root/oslo.proposal", "--key", "/root/lyon/keys/board.example_chair.governor.key")
	lyon("cluster", "add", "/root/oslo.proposal", "--as", "dealer.example/lyon")
	d.runs("milepost", "cluster", "status", "--check")
	t.Logf("joined in %.1f s", time.Since(began).Seconds())

	d.runs("milepost", "record", "new", "odometer.reading", "--vehicle", "VF1AAAA0000000001", "value=84210", "unit=km", "precision=exact", "purpose=service_in",
		"result=read", "source=visual", "--submit", "--as", "dealer.example/oslo")
	d.runs("milepost", "prove", "VF1AAAA0000000001", "--as", "dealer.example/oslo", "-o", "/root/car.mileproof")
	d.runs("sh", "-c", "milepost cluster policy >/root/now.policy")
	if says := d.runs("milepost", "verify", "/root/car.mileproof", "--policy", "/root/now.policy", "--vin", "VF1AAAA0000000001"); !strings.Contains(says, "84,210 km") {
		t.Errorf("unexpected output from verify: %s", says)
	}
	for end := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		if made, _ := filepath.Glob(filepath.Join(d.root, "var/backups/milepost/oslo-*")); len(made) == 1 {
			break
		}
		if time.Now().After(end) {
			t.Fatal("the service did not make a backup")
		}
	}
	stop()
	d.runs("dpkg", "-r", "milepost")
	if _, err := os.Stat(filepath.Join(d.root, "var/lib/milepost/keys")); err != nil {
		t.Errorf("removing the package deleted the keys: %v", err)
	}
}

// start runs the unit's command and waits for its readiness notification.
func (d *debian) start() (stop func()) {
	t := d.t
	unit := readFile(t, filepath.Join(d.root, "usr/lib/systemd/system/milepost.service"))
	setting := func(name string) string {
		m := regexp.MustCompile(`(?m)^` + name + `=(.*)$`).FindStringSubmatch(unit)
		if m == nil {
			t.Fatalf("the unit has no %s", name)
		}
		return m[1]
	}
	notify := filepath.Join(d.root, "run/notify")
	l, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: notify, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	os.Chmod(notify, 0o666)
	number := func(flag string) uint32 {
		n, err := strconv.Atoi(strings.TrimSpace(d.runs("id", flag, setting("User"))))
		if err != nil {
			t.Fatal(err)
		}
		return uint32(n)
	}
	args := strings.Fields(setting("ExecStart"))
	run := exec.Command("/usr/bin/"+args[0], args[1:]...)
	run.SysProcAttr = &syscall.SysProcAttr{Chroot: d.root, Credential: &syscall.Credential{Uid: number("-u"), Gid: number("-g")}}
	run.Dir = setting("WorkingDirectory")
	run.Env = []string{setting("Environment"), "NOTIFY_SOCKET=/run/notify"}
	for line := range strings.Lines(readFile(t, filepath.Join(d.root, strings.TrimPrefix(setting("EnvironmentFile"), "-")))) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			run.Env = append(run.Env, line)
		}
	}
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	run.Stdout, run.Stderr = log, log
	if err := run.Start(); err != nil {
		t.Fatal(err)
	}
	l.SetReadDeadline(time.Now().Add(time.Minute))
	said := make([]byte, 100)
	if n, err := l.Read(said); err != nil || string(said[:n]) != "READY=1" {
		run.Process.Kill()
		run.Wait()
		t.Fatalf("the node sent %q to systemd, %v\n%s", said[:n], err, readFile(t, log.Name()))
	}
	return func() {
		run.Process.Signal(syscall.SIGTERM)
		if err := run.Wait(); err != nil {
			t.Errorf("the node exited with %v\n%s", err, readFile(t, log.Name()))
		}
	}
}
