package reach_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/milepost-log/milepost/node/reach"
)

type conn struct {
	at     string
	closed *[]string
}

func (c conn) Close() error { *c.closed = append(*c.closed, c.at); return nil }

// answer is the delay and result of a simulated dial.
type answer struct {
	after time.Duration
	err   error
}

func TestEither(t *testing.T) {
	refused, stranger := errors.New("connection refused"), errors.New("another key")
	for name, test := range map[string]struct {
		log, file answer
		want      string // address, or the error
		took      time.Duration
		closed    int
	}{
		"at the registered address":        {answer{10 * time.Millisecond, nil}, answer{0, nil}, "log", 10 * time.Millisecond, 0},
		"the node has moved":               {answer{0, refused}, answer{10 * time.Millisecond, nil}, "file", 10 * time.Millisecond, 0},
		"another server has the address":   {answer{time.Millisecond, stranger}, answer{0, nil}, "file", time.Millisecond, 0},
		"the registered address hangs":     {answer{time.Hour, refused}, answer{0, nil}, "file", 300 * time.Millisecond, 0},
		"slow node and wrong cluster file": {answer{time.Second, nil}, answer{0, refused}, "log", time.Second, 0},
		"the registered address is slower": {answer{400 * time.Millisecond, nil}, answer{time.Millisecond, nil}, "file", 301 * time.Millisecond, 1},
		"the node is down":                 {answer{0, refused}, answer{time.Second, stranger}, "connection refused", time.Second, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var closed []string
				start := time.Now()
				c, err := reach.Either(t.Context(), "log", "file", func(ctx context.Context, at string) (conn, error) {
					a := map[string]answer{"log": test.log, "file": test.file}[at]
					if a.after < time.Hour {
						time.Sleep(a.after) // simulate a dial that ignores cancellation
						return conn{at, &closed}, a.err
					}
					<-ctx.Done()
					return conn{}, ctx.Err()
				})
				got := c.at
				if err != nil {
					got = err.Error()
				}
				if took := time.Since(start); got != test.want || took != test.took {
					t.Errorf("%q after %s, want %q after %s", got, took, test.want, test.took)
				}
				time.Sleep(2 * time.Second)
				synctest.Wait()
				if len(closed) != test.closed {
					t.Errorf("closed connections: %q", closed)
				}
			})
		})
	}
}
