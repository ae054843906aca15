package command

import (
	"os"
	"runtime/debug"

	"github.com/milepost-log/milepost/node/fair"
)

// BusyGCPercent is the GOGC value for commands that process many records.
const BusyGCPercent = 300

// TuneRuntime adjusts the Go runtime for running nodes, unless GOGC or GOMAXPROCS override it.
//
// A node has a small live heap but allocates heavily while processing records, so at the default GOGC it spends
// about a tenth of its CPU time on garbage collection. TuneRuntime lets the heap grow to four times its live size.
// It also raises GOMAXPROCS above the number of cores; see fair.SlotsForDisks.
func TuneRuntime(nodes int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(BusyGCPercent)
	}
	if os.Getenv("GOMAXPROCS") == "" {
		fair.SlotsForDisks(nodes)
	}
}
