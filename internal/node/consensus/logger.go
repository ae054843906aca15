package consensus

import (
	"context"
	"log/slog"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
)

// raftLogger sends Raft's log lines to ours, its chatter left out.
func raftLogger(l *slog.Logger) hclog.Logger {
	return hclog.NewInterceptLogger(&hclog.LoggerOptions{
		Name: "raft", Level: hclog.Warn, Output: &slogWriter{log: l, now: time.Now}, DisableTime: true,
	})
}

// maxRaftLines is how many of its own lines Raft may log a second: it has one
// for each message that it refuses, and a peer may send thousands.
const maxRaftLines = 20

// slogWriter is called by one goroutine at a time: the logger holds a lock.
type slogWriter struct {
	log            *slog.Logger
	now            func() time.Time
	second         int64 // Unix time
	lines, dropped int   // in that second
}

func (w *slogWriter) Write(p []byte) (int, error) {
	if s := w.now().Unix(); s != w.second {
		if w.dropped > 0 {
			w.log.Warn("more lines of Raft's were left out", "lines", w.dropped)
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

// raftLine logs a line of Raft's own, such as "[WARN]  raft: heartbeat timeout
// reached", at its level.
func raftLine(log *slog.Logger, line string) {
	level := slog.LevelInfo
	if rest, ok := strings.CutPrefix(line, "["); ok {
		if name, rest, ok := strings.Cut(rest, "]"); ok {
			level, line = map[string]slog.Level{"WARN": slog.LevelWarn, "ERROR": slog.LevelError}[name], strings.TrimSpace(rest)
		}
	}
	log.Log(context.Background(), level, line)
}
