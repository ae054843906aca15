package nodetest

import (
	"sync/atomic"
	"time"
)

// Clocks holds an adjustable clock offset for each node.
type Clocks map[string]*atomic.Int64

func NewClocks() Clocks {
	return Clocks{"lyon": {}, "turin": {}, "leeds": {}, "mutual": {}}
}

func (c Clocks) Of(id string) func() time.Time {
	ahead := c[id]
	return func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
}

func (c Clocks) Set(id string, ahead time.Duration) { c[id].Store(int64(ahead)) }
