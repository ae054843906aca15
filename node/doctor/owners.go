package doctor

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/milepost-log/milepost/certs/files"
)

// examineOwners finds node files that the node's user cannot access. If the check runs as root, which can read
// everything, it assumes that the node runs as the user who owns the cluster file's directory.
func (d *doctor) examineOwners() {
	me := os.Geteuid()
	if me == 0 {
		if uid, ok := files.Owner(filepath.Dir(d.Config)); ok {
			me = uid
		}
	}
	if me <= 0 { // the system has no user IDs, or the node runs as root
		return
	}
	var closed []string
	look := func(path string) {
		info, err := os.Lstat(path)
		uid, ok := files.Owner(path)
		if err != nil || !ok || uid == me {
			return
		}
		if need := map[bool]fs.FileMode{true: 0o005, false: 0o004}[info.IsDir()]; info.Mode().Perm()&need != need ||
			strings.HasPrefix(path, d.cl.DataPath(d.id)) {
			closed = append(closed, path)
		}
	}
	paths := []string{d.cl.FoundingPath(), d.cl.PolicyPath(), d.cl.Path("keys"), d.cl.DataPath(d.id)}
	for _, pattern := range []string{d.cl.Path("keys", "node_"+d.id+".*"), filepath.Join(d.cl.DataPath(d.id), "*")} {
		more, _ := filepath.Glob(pattern)
		paths = append(paths, more...)
	}
	for _, path := range paths {
		look(path)
	}
	if len(closed) == 0 {
		return
	}
	d.addFinding(Wrong, "files", "sudo chown -R "+files.UserName(me)+": "+strings.Join(closed, " "),
		"the node's user %s cannot access %s; these may have been created by root", files.UserName(me),
		strings.Join(closed, ", "))
}
