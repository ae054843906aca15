package jobs

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestSchedulerReportsAFailureUntilTheTaskRecovers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var diagnostics bytes.Buffer
		var broken atomic.Bool
		var steadyRuns, failedRuns atomic.Int64
		s := &Scheduler{Now: time.Now, Logger: slog.New(slog.NewTextHandler(&diagnostics, nil)), Tasks: []Task{
			{Name: "stuck", Every: time.Second, Run: func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }},
			{Name: "steady", Every: time.Second, Run: func(context.Context) error { steadyRuns.Add(1); return nil }},
			{Name: "faulty", Every: time.Second, Run: func(context.Context) error {
				if !broken.Load() {
					return nil
				}
				failedRuns.Add(1)
				return errors.New("disk full")
			}},
		}}
		ctx, cancel := context.WithCancel(t.Context())
		advance := func(d time.Duration) {
			time.Sleep(d)
			synctest.Wait()
		}
		broken.Store(true)
		start := time.Now()
		go s.Run(ctx)

		advance(time.Hour)
		failures := s.Failures()
		if len(failures) != 1 || failures[0].Task != "faulty" || !failures[0].Since.Equal(start) {
			t.Errorf("the failures are %v", failures)
		}
		if steadyRuns.Load() != 3601 || failedRuns.Load() < 60 || failedRuns.Load() > 70 {
			t.Errorf("in an hour, the steady task ran %d times and the faulty one %d", steadyRuns.Load(), failedRuns.Load())
		}

		broken.Store(false)
		advance(maxRetryDelay)
		cancel()
		synctest.Wait()
		if failures := s.Failures(); failures != nil {
			t.Errorf("after the recovery and a shutdown, the failures are %v", failures)
		}
		if lines := strings.Count(diagnostics.String(), "\n"); lines != 1 {
			t.Errorf("one failure was logged %d times", lines)
		}
	})
}
