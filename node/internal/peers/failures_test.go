package peers

import (
	"log/slog"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

func TestOnlyTemporaryFailuresStartAnotherRound(t *testing.T) {
	for code, want := range map[string]bool{"unreachable": true, "wrong_server_key": true, "forbidden": true, "consistency": false} {
		tracker := &Tracker{cfg: Config{Now: time.Now, Log: slog.New(slog.DiscardHandler)}, byID: map[string]*peer{}}
		tracker.RecordCosign("turin", 5, fault.New(code, "", "no cosignature"))
		if got := tracker.wasUnavailable("turin"); got != want {
			t.Errorf("after %s, another round is started: %v", code, got)
		}
	}
}
