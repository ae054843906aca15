package lifecycle

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestTicksCoincideWheneverTheyStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		defer func(was time.Time) { epoch = was }(epoch)
		epoch = time.Now()
		time.Sleep(130 * time.Millisecond)
		ticker := NewTicker(time.Second)
		defer ticker.Stop()
		time.Sleep(1700 * time.Millisecond)
		Tick(t.Context(), 250*time.Millisecond)
		if now, tick := time.Now(), <-ticker.C; !tick.Equal(now) {
			t.Errorf("Tick returned after %v, but the ticker ticked after %v", now.Sub(epoch), tick.Sub(epoch))
		}
	})
}
