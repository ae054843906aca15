//go:build unix

package pdf

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
)

// nobody is the ID of the conventional unprivileged user.
const nobody = 65534

// browserTempDir returns the parent of the browser's working directory, or "" for the default. Under root it returns
// /tmp, because the browser then runs as "nobody" and may be unable to access root's temporary directory.
func browserTempDir() string {
	if os.Geteuid() == 0 {
		return "/tmp"
	}
	return ""
}

// contain ensures that cancelling the browser also ends its child processes. Chromium cannot use its sandbox as
// root. If this process is root, contain therefore runs the browser as the user "nobody" and makes that user the
// owner of the page's file.
func contain(cmd *exec.Cmd, page string) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	if os.Geteuid() != 0 {
		return nil
	}
	cmd.SysProcAttr.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
	for _, path := range []string{filepath.Dir(page), page} {
		if err := os.Chown(path, nobody, nobody); err != nil {
			return err
		}
	}
	return nil
}
