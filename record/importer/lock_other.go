//go:build !unix || solaris || aix

package importer

import "os"

// lock does nothing on systems without flock. Concurrent imports may then sign a record twice, and the log refuses
// the second copy.
func lock(*os.File) error { return nil }
