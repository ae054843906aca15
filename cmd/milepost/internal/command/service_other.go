//go:build !linux

package command

import "errors"

// become is unsupported here, because system packages exist only for Linux.
func become(uid, gid int) error { return errors.ErrUnsupported }
