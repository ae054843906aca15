package fair

import (
	"runtime"
	"sync/atomic"
)

var cores atomic.Int64 // number of CPU cores; 0 makes Workers use GOMAXPROCS

// Workers returns the number of CPU-bound goroutines worth running concurrently.
func Workers() int {
	if n := cores.Load(); n > 0 {
		return int(n)
	}
	return runtime.GOMAXPROCS(0)
}

// SlotsForDisks raises GOMAXPROCS above the number of cores without changing Workers. A thread blocked on disk I/O
// holds its scheduler slot for up to 10 ms, which would otherwise leave a core idle. Call it once at startup with
// the number of nodes in the process.
func SlotsForDisks(nodes int) {
	n := runtime.GOMAXPROCS(0)
	cores.Store(int64(n))
	runtime.GOMAXPROCS(n + nodes*diskSlots)
}

// diskSlots is the number of concurrent writes per node: one for each database.
const diskSlots = 3
