// Package quiet collapses repeated warnings and errors in a diagnostic log.
package quiet

import (
	"context"
	"log/slog"
	"regexp"
	"sync"
	"time"
)

// Every is the minimum interval between repeats of a warning or error.
const Every = time.Minute

// maxKinds limits the number of distinct messages tracked. Further messages are logged without suppression.
const maxKinds = 4096

// Handler logs the first occurrence of a warning or error immediately, then suppresses repeats for a minute. After
// that it logs the latest repeat, so the log always ends with the current state. The `repeated` attribute gives the
// number of repeats. A repeat has the same message, peer and code.
func Handler(h slog.Handler) slog.Handler {
	return &handler{Handler: h, kinds: &kinds{of: map[string]*kind{}}}
}

type handler struct {
	slog.Handler
	kinds *kinds
	with  string // logger attributes, which form part of the deduplication key
}

type kinds struct {
	mu sync.Mutex
	of map[string]*kind
}

// kind tracks the suppressed repeats of one message.
type kind struct {
	held  int
	write func(held int) // logs the latest repeat
}

// varies matches the fields that differ between otherwise identical Raft messages.
var varies = regexp.MustCompile(`\b(error|backoff time|term|next|previous-index|last-index|last-leader-addr|last-leader-id|time)=("(\\.|[^"])*"|\S*)`)

func (h *handler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level < slog.LevelWarn {
		return h.Handler.Handle(ctx, r)
	}
	name := h.with + r.Level.String() + varies.ReplaceAllString(r.Message, "")
	r.Attrs(func(a slog.Attr) bool {
		if a.Key == "peer" || a.Key == "code" {
			name += " " + a.Value.String()
		}
		return true
	})
	h.kinds.mu.Lock()
	defer h.kinds.mu.Unlock()
	if k := h.kinds.of[name]; k != nil {
		r = r.Clone()
		k.held++
		k.write = func(held int) {
			if held > 1 {
				r.AddAttrs(slog.Int("repeated", held))
			}
			h.Handler.Handle(context.WithoutCancel(ctx), r)
		}
		return nil
	}
	if len(h.kinds.of) < maxKinds {
		h.kinds.of[name] = &kind{}
		time.AfterFunc(Every, func() { h.kinds.flush(name) })
	}
	return h.Handler.Handle(ctx, r)
}

// flush logs a message's suppressed repeats, or stops tracking the message if there were none.
func (s *kinds) flush(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	k := s.of[name]
	if k.held == 0 {
		delete(s.of, name)
		return
	}
	k.write(k.held)
	k.held, k.write = 0, nil
	time.AfterFunc(Every, func() { s.flush(name) })
}

func (h *handler) WithAttrs(as []slog.Attr) slog.Handler {
	with := h.with
	for _, a := range as {
		with += a.String() + " "
	}
	return &handler{h.Handler.WithAttrs(as), h.kinds, with}
}

func (h *handler) WithGroup(name string) slog.Handler {
	return &handler{h.Handler.WithGroup(name), h.kinds, h.with + name + "."}
}
