//go:build unix && !solaris && !aix

package importer

import (
	"os"
	"syscall"
)

// lock takes an exclusive lock until the file is closed. It does not wait.
func lock(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }
