package consensus

import (
	"context"
	"log/slog"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
)

// raftLogger forwards Raft's warnings and errors to l.
func raftLogger(l *slog.Logger) hclog.Logger {
	return hclog.NewInterceptLogger(&hclog.LoggerOptions{
		Name: "raft", Level: hclog.Warn, Output: &slogWriter{log: l, now: time.Now}, DisableTime: true,
	})
}

// maxRaftLines limits Raft's log messages per second. Raft logs every rejected request, and a peer can send
// thousands.
const maxRaftLines = 20

// slogWriter logs at most maxRaftLines messages per second. It needs no lock, because hclog serialises writes.
type slogWriter struct {
	log            *slog.Logger
	now            func() time.Time
	second         int64 // current Unix second
	lines, dropped int   // counts for the current second
}

func (w *slogWriter) Write(p []byte) (int, error) {
	if s := w.now().Unix(); s != w.second {
		if w.dropped > 0 {
			w.log.Warn("suppressed Raft log messages", "lines", w.dropped)
		}
		w.second, w.lines, w.dropped = s, 0, 0
	}
	if w.lines++; w.lines > maxRaftLines {
		w.dropped++
		return len(p), nil
	}
	raftLine(w.log, string(p[:max(len(p)-1, 0)]))
	return len(p), nil
}

// raftLine logs a line such as "[WARN]  raft: heartbeat timeout reached" at the level in its prefix.
func raftLine(log *slog.Logger, line string) {
	level := slog.LevelInfo
	if rest, ok := strings.CutPrefix(line, "["); ok {
		if name, rest, ok := strings.Cut(rest, "]"); ok {
			level, line = map[string]slog.Level{"WARN": slog.LevelWarn, "ERROR": slog.LevelError}[name], strings.TrimSpace(rest)
		}
	}
	log.Log(context.Background(), level, line)
}
