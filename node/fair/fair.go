package fair

import "sync"

// Queue serves callers in round-robin order, so one caller's backlog does not delay the others.
type Queue[T any] struct {
	Wake chan struct{} // signalled when an item may be available

	mu      sync.Mutex
	waiting map[string][]T
	order   []string // callers with queued items, in service order
	held    int
}

// NewQueue returns a queue for the given number of consumers.
func NewQueue[T any](consumers int) *Queue[T] {
	return &Queue[T]{Wake: make(chan struct{}, consumers), waiting: map[string][]T{}}
}

func (q *Queue[T]) Push(caller string, items ...T) {
	if len(items) == 0 {
		return
	}
	q.mu.Lock()
	if len(q.waiting[caller]) == 0 {
		q.order = append(q.order, caller)
	}
	q.waiting[caller] = append(q.waiting[caller], items...)
	q.held += len(items)
	q.mu.Unlock()
	for range min(len(items), cap(q.Wake)) {
		select {
		case q.Wake <- struct{}{}:
		default:
			return
		}
	}
}

func (q *Queue[T]) Pop() (item T, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.held == 0 {
		return item, false
	}
	caller := q.order[0]
	list := q.waiting[caller]
	item, list[0] = list[0], item // clear the slot for the garbage collector
	if q.order = q.order[1:]; len(list) > 1 {
		q.waiting[caller] = list[1:]
		q.order = append(q.order, caller)
	} else {
		delete(q.waiting, caller)
	}
	q.held--
	return item, true
}

func (q *Queue[T]) len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.held
}

// Shares divides a fixed capacity among callers. No caller may hold more than the remaining free capacity, so each
// of n busy callers gets about 1/(n+1) and some is left for newcomers. See Choudhury and Hahne, "Dynamic queue
// length thresholds for shared-memory packet switches", 1998.
type Shares struct {
	mu          sync.Mutex
	total, held int
	by          map[string]int
}

func NewShares(total int) *Shares { return &Shares{total: total, by: map[string]int{}} }

// Take tries to reserve n units for a caller, and reports whether it succeeded. Give releases them.
func (s *Shares) Take(caller string, n int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.by[caller]+n > s.total-s.held {
		return false
	}
	s.held += n
	s.by[caller] += n
	return true
}

func (s *Shares) Give(caller string, n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held -= n
	if s.by[caller] -= n; s.by[caller] == 0 {
		delete(s.by, caller)
	}
}
