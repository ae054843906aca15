package quiet

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// An error that occurs 75 times in a minute is logged twice: the first and last occurrences. Informational messages,
// and errors with a different message, peer or code, are not suppressed.
func TestOnceAMinute(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		log := slog.New(Handler(slog.NewTextHandler(&out, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
			if a.Key == slog.TimeKey {
				return slog.Attr{}
			}
			return a
		}}))).With("node", "lyon")
		for i := range 75 {
			log.Warn("peer is not responding", "peer", "turin", "err", fmt.Errorf("try %d", i), "code", "unreachable")
			time.Sleep(time.Millisecond)
			log.Error(fmt.Sprintf("raft: failed to heartbeat to: peer=10.0.0.2:7401 backoff time=%dms error=\"no %d\"", i, i))
			time.Sleep(500 * time.Millisecond)
		}
		log.Warn("peer is not responding", "peer", "leeds", "err", errors.New("none"), "code", "unreachable")
		log.Info("ready")
		log.Info("ready")
		time.Sleep(3 * Every)
		synctest.Wait()
		want := `level=WARN msg="peer is not responding" node=lyon peer=turin err="try 0" code=unreachable
level=ERROR msg="raft: failed to heartbeat to: peer=10.0.0.2:7401 backoff time=0ms error=\"no 0\"" node=lyon
level=WARN msg="peer is not responding" node=lyon peer=leeds err=none code=unreachable
level=INFO msg=ready node=lyon
level=INFO msg=ready node=lyon
level=WARN msg="peer is not responding" node=lyon peer=turin err="try 74" code=unreachable repeated=74
level=ERROR msg="raft: failed to heartbeat to: peer=10.0.0.2:7401 backoff time=74ms error=\"no 74\"" node=lyon repeated=74
`
		if out.String() != want {
			t.Errorf("unexpected log output:\n%s", out.String())
		}
		// After a quiet minute, the next occurrence is logged immediately.
		out.Reset()
		log.Warn("peer is not responding", "peer", "turin", "err", errors.New("again"), "code", "unreachable")
		if strings.Count(out.String(), "again") != 1 {
			t.Errorf("unexpected output for the next occurrence: %q", out.String())
		}
		time.Sleep(2 * Every)
	})
}
