//go:build unix && !solaris && !aix

package outbox

import (
	"errors"
	"os"
	"syscall"
)

// lock takes an exclusive lock until the file is closed, and returns false if another process holds it. It always
// succeeds on file systems without locks, where concurrent flushes may harmlessly submit a record twice.
func lock(f *os.File) bool {
	return !errors.Is(syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}
