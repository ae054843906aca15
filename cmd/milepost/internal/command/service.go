package command

import (
	"bufio"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
)

// Paths used by the system packages.
const (
	ServiceDir = "/var/lib/milepost"
	serviceEnv = "/etc/milepost/node.env"
)

// serviceMode records whether this command is acting for the locally installed service.
var serviceMode struct {
	service bool // the service's configuration is in use
	user    bool // the process has switched to the service's user
}

// AdoptService selects the installed service's configuration if no cluster file is specified or present in the
// working directory. Administrative commands run by root also switch to the service's user, so that they do not
// create root-owned files.
func AdoptService(args []string) error {
	if os.Getenv("MILEPOST_CONFIG") != "" || slices.ContainsFunc(args, func(a string) bool {
		return strings.HasPrefix(strings.TrimLeft(a, "-"), "config") && strings.HasPrefix(a, "-")
	}) {
		return nil
	}
	if _, err := os.Stat("cluster.toml"); err == nil {
		return nil
	}
	config := filepath.Join(ServiceDir, "cluster.toml")
	if _, err := os.Stat(config); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	serviceMode.service = true
	os.Setenv("MILEPOST_CONFIG", config)
	if f, err := os.Open(serviceEnv); err == nil {
		defer f.Close()
		for lines := bufio.NewScanner(f); lines.Scan(); {
			name, value, ok := strings.Cut(strings.TrimSpace(lines.Text()), "=")
			// Skip MILEPOST_NODE: the key files already identify the local node, and setting the variable would make
			// `cluster status` show only that node.
			if ok && strings.HasPrefix(name, "MILEPOST_") && name != "MILEPOST_NODE" && os.Getenv(name) == "" {
				os.Setenv(name, strings.Trim(value, `"'`))
			}
		}
	}
	// Switch user only for administrative commands, because the other commands need access to the caller's files.
	// `node init` switches user later, after it has read its input files.
	if len(args) == 0 ||
		!slices.Contains([]string{"audit", "cluster", "config", "doctor", "key", "member", "node", "outbox"},
			args[0]) || len(args) > 1 && args[1] == "init" {
		return nil
	}
	return BecomeOwner(ServiceDir)
}

// BecomeOwner switches to the user that owns dir if the process is running as root.
func BecomeOwner(dir string) error {
	uid, gid, ok := files.Owners(dir)
	if !ok || os.Geteuid() != 0 || uid == 0 {
		return nil
	}
	if err := become(uid, gid); err != nil {
		return fault.New("internal", "", "cannot switch to user "+files.UserName(uid)).Because(err)
	}
	serviceMode.user = true
	return nil
}

// ServiceAdvice extends files.Advice with hints for permission errors involving the service's user.
func ServiceAdvice(err error) string {
	switch {
	case !errors.Is(err, fs.ErrPermission):
	case serviceMode.user:
		return "this command runs as the service user " + files.UserName(os.Geteuid()) +
			": use a directory that this user can access, such as /tmp, or `-o - > FILE`"
	case serviceMode.service && os.Geteuid() != 0:
		return "the files belong to the service user: run the command with sudo"
	}
	return files.Advice(err)
}
