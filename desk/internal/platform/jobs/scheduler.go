package jobs

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// maxRetryDelay limits how much later than usual a failing task runs again.
const maxRetryDelay = time.Minute

// Task is work that runs periodically. It must be safe to repeat, and must catch up after a time without runs.
type Task struct {
	Name  string        // appears in metrics and diagnostic logs; Status shows the message "task." + Name
	Every time.Duration // pause between the end of one run and the start of the next
	Run   func(context.Context) error
}

// Failure describes a task whose latest run failed.
type Failure struct {
	Task  string
	Since time.Time // time of the first of the consecutive failures
	Err   error     // of the latest run
}

// Label returns the task's name for display.
func (f Failure) Label() i18n.Message { return i18n.M("task." + f.Task) }

// Scheduler runs the periodic tasks, each independently of the others.
type Scheduler struct {
	Now    func() time.Time
	Logger *slog.Logger
	Tasks  []Task // not modified once Run has started

	mu       sync.Mutex
	failures map[string]Failure // by the task's name
}

// Run runs every task immediately and then periodically, until ctx is cancelled.
func (s *Scheduler) Run(ctx context.Context) {
	var running sync.WaitGroup
	for _, task := range s.Tasks {
		running.Go(func() { s.repeat(ctx, task) })
	}
	running.Wait()
}

func (s *Scheduler) repeat(ctx context.Context, task Task) {
	for pause := task.Every; ; {
		err := task.Run(ctx)
		if ctx.Err() != nil {
			return
		}
		s.record(task.Name, err)
		if pause = min(2*pause, max(task.Every, maxRetryDelay)); err == nil {
			pause = task.Every
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// record stores the outcome of a run. It logs a failure unless the previous run failed in the same way.
func (s *Scheduler) record(task string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		delete(s.failures, task)
		return
	}
	failure, known := s.failures[task]
	if !known || fault.Code(failure.Err) != fault.Code(err) {
		s.Logger.Warn("a periodic task of the desk failed", "task", task, "err", err)
	}
	if s.failures == nil {
		s.failures = map[string]Failure{}
	}
	s.failures[task] = Failure{Task: task, Since: cmp.Or(failure.Since, s.Now()), Err: err}
}

// Failures returns the tasks whose latest run failed, in the order of Tasks.
func (s *Scheduler) Failures() (failures []Failure) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, task := range s.Tasks {
		if failure, failing := s.failures[task.Name]; failing {
			failures = append(failures, failure)
		}
	}
	return failures
}
