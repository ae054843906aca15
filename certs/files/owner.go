package files

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"

	"github.com/milepost-log/milepost/certs/fault"
)

// Owner returns the user ID of a file's owner.
func Owner(path string) (uid int, ok bool) {
	uid, _, ok = Owners(path)
	return uid, ok
}

// Advice returns the error's hint or, for a permission error, a command that restores access to the file. Such
// errors are usually caused by running an earlier command as root.
func Advice(err error) string {
	if !errors.Is(err, fs.ErrPermission) {
		return fault.Hint(err)
	}
	path := ""
	var p *fs.PathError
	var f *fault.Error
	switch {
	case errors.As(err, &p):
		path = p.Path
	case errors.As(err, &f):
		path = f.Where
	}
	for ; path != "" && path != filepath.Dir(path); path = filepath.Dir(path) {
		if uid, ok := Owner(path); ok {
			return accessCommand(path, uid, os.Geteuid())
		}
	}
	return fault.Hint(err)
}

// accessCommand returns a shell command that makes path accessible to the user whose ID is the argument "to".
func accessCommand(path string, owner, to int) string {
	if owner == to {
		return "chmod -R u+rwX " + path
	}
	return fmt.Sprintf("sudo chown -R %s: %s   # owned by %s, but milepost is running as %s", UserName(to), path,
		UserName(owner), UserName(to))
}

// UserName returns the user's name, or the numeric ID if the lookup fails.
func UserName(uid int) string {
	if u, err := user.LookupId(strconv.Itoa(uid)); err == nil {
		return u.Username
	}
	return strconv.Itoa(uid)
}
