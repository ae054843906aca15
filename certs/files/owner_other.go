//go:build !unix

package files

// Owners always reports false on systems without Unix file ownership.
func Owners(string) (uid, gid int, ok bool) { return 0, 0, false }
