package command

import (
	"errors"

	"github.com/milepost-log/milepost/certs/fault"
)

// ExitDescriptions describes each exit status.
var ExitDescriptions = []string{
	ExitDone:    "success; verified",
	ExitRefused: "verification failed, a request was rejected, a check found errors, or a node stopped itself",
	ExitFailed:  "the command could not run because of a usage, file, key or network error",
	ExitThin:    "cluster status --check: one more failure could stop the log; monitor --once: a node needs attention",
}

// Exit statuses shared by all commands. See ExitDescriptions.
const (
	ExitDone    = 0
	ExitRefused = 1
	ExitFailed  = 2
	ExitThin    = 3
)

// ErrShown marks an error that the command has already printed.
var ErrShown = errors.New("shown")

// UsageError returns an error for a mistake in the command line.
func UsageError(what string) error {
	return fault.New("usage", "", what).WithHint("run milepost COMMAND --help for usage")
}
