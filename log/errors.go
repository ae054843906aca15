package log

import (
	"errors"
	"fmt"

	"github.com/milepost-log/milepost/certs/fault"
)

// Sentinel errors. All other errors are a *fault.Error or a wrapped I/O error.
var (
	// ErrBroken means that a commit failed and the state on disk is unknown. The process should exit. Reopening the
	// file recovers the last successful commit.
	ErrBroken = errors.New("the log is broken: a commit failed")
	// ErrBusy means that a transaction or view is still open.
	ErrBusy = errors.New("the log is in use")
	// ErrClosed means that the log, transaction or view has been closed.
	ErrClosed = errors.New("closed")
	// ErrUnsealed is returned by Commit if records were added after the last seal.
	ErrUnsealed = errors.New("records were added after the last seal")
)

// corrupt returns an error for a tree.db that is inconsistent with itself or the ledger.
func corrupt(format string, args ...any) *fault.Error {
	return fault.New("tree_corrupt", "tree.db", fmt.Sprintf(format, args...)).
		WithHint("set the file aside and rebuild it from the ledger: milepost node rebuild")
}

// outside returns an error for a position beyond the end of the tree.
func outside(where string, size uint64) error {
	return fault.New("not_in_tree", where, fmt.Sprintf("out of range for a tree of size %d", size))
}

// misused returns an error for a violated precondition.
func misused(format string, args ...any) error {
	return fault.New("log_misused", "", fmt.Sprintf(format, args...))
}
