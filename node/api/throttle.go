package api

import (
	"io"
	"net/http"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// uploadThrottle gives records priority over documents. While the log is busy, it allows a burst of uploads and then
// limits them to throttledRate bytes per second.
type uploadThrottle struct {
	mu      sync.Mutex
	bytes   *rate.Limiter // created on first use
	sampled time.Time
	size    uint64 // tree size at the last sample
	busy    bool   // true if the tree grew by more than ten leaves per second at the last sample
}

const (
	throttledRate = 4 << 20
	throttleBurst = 8 * throttledRate // bytes
)

// wait returns how long to pause after receiving n bytes, given the current tree size.
func (p *uploadThrottle) wait(n int, size uint64, now time.Time) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if since := now.Sub(p.sampled); since >= time.Second {
		p.busy = float64(size-min(p.size, size)) > 10*since.Seconds()
		p.sampled, p.size = now, size
	}
	if p.bytes == nil {
		p.bytes = rate.NewLimiter(throttledRate, throttleBurst)
	}
	if !p.busy {
		p.bytes.AllowN(now, n) // uses up the burst without overdrawing it
		return 0
	}
	return p.bytes.ReserveN(now, min(n, throttleBurst)).DelayFrom(now)
}

// throttledReader applies the throttle to a member's upload.
type throttledReader struct {
	io.Reader
	srv *Server
}

func (p *throttledReader) Read(b []byte) (int, error) {
	n, err := p.Reader.Read(b)
	size, _, _ := p.srv.Heads.State()
	time.Sleep(p.srv.uploadThrottle.wait(n, size, time.Now()))
	return n, err
}

// deadlineStream renews the connection's deadline for each read or write, so that slow transfers succeed and stalled
// ones fail.
type deadlineStream struct {
	io.Reader
	io.Writer
	control *http.ResponseController
}

func (p *deadlineStream) Read(b []byte) (int, error) {
	if err := p.control.SetReadDeadline(time.Now().Add(stallTimeout)); err != nil {
		return 0, err
	}
	return p.Reader.Read(b)
}

func (p *deadlineStream) Write(b []byte) (int, error) {
	if err := p.control.SetWriteDeadline(time.Now().Add(stallTimeout)); err != nil {
		return 0, err
	}
	return p.Writer.Write(b)
}
