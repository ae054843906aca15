//go:build !unix || solaris || aix

package outbox

import "os"

// lock does nothing on systems without flock. Concurrent flushes may then submit a record twice, which is harmless.
func lock(*os.File) bool { return true }
