package fair

import (
	"runtime"
	"sync/atomic"
)

var cores atomic.Int64 // 0: as many as there are processor slots

// Workers is how many goroutines that compute make sense at a time.
func Workers() int {
	if n := cores.Load(); n > 0 {
		return int(n)
	}
	return runtime.GOMAXPROCS(0)
}

// SlotsForDisks gives Go more processor slots than there are cores, and leaves
// Workers as it is. A thread that waits for the disk keeps its slot until the
// scheduler takes it away, up to 10 ms later, and meanwhile a core has nothing
// to do. Call it once, at the start of a program that runs so many nodes.
func SlotsForDisks(nodes int) {
	n := runtime.GOMAXPROCS(0)
	cores.Store(int64(n))
	runtime.GOMAXPROCS(n + nodes*diskSlots)
}

// diskSlots is how many writes a node may wait for at a time: one for each of
// its databases.
const diskSlots = 3
