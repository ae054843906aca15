package documents_test

import (
	"context"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
)

// Record throughput stays above 80% while one node receives MILEPOST_TEST_PHOTOS photos of 3 MB each.
func TestRecordThroughputDuringUploads(t *testing.T) {
	count, _ := strconv.Atoi(os.Getenv("MILEPOST_TEST_PHOTOS"))
	if count == 0 {
		t.Skip("a slow load measurement; set MILEPOST_TEST_PHOTOS=1000")
	}
	c := nodetest.Start(t, nil)
	photos := make([]*nodetest.Document, 20) // identical uploads would be stored only once
	for i := range photos {
		photos[i] = c.Photo(3_000_000)
	}
	var written atomic.Int64
	ctx, stop := context.WithCancel(t.Context())
	var writers sync.WaitGroup
	for range 16 {
		writers.Go(func() {
			for ctx.Err() == nil {
				if _, err := c.As("leeds", nodetest.Dealer).Submit(ctx, c.Reading(nodetest.NewVIN(), 50_000)); err == nil {
					written.Add(1)
				}
			}
		})
	}
	rate := func(during func()) float64 {
		from, begun := written.Load(), time.Now()
		during()
		return float64(written.Load()-from) / time.Since(begun).Seconds()
	}
	alone := func() { nodetest.Pause(15 * time.Second) }
	alone() // warm up
	before := rate(alone)
	begun := time.Now()
	beside := rate(func() {
		for i := range count {
			p := photos[i%len(photos)]
			if i >= len(photos) {
				nodetest.Must(t, os.Remove(c.DocumentPath("turin", p)))
				nodetest.Must(t, os.Remove(c.DocumentPath("lyon", p)))
			}
			if _, err := c.Upload("turin", nodetest.Dealer, p, p.Content); err != nil {
				t.Error(err)
			}
		}
	})
	took := time.Since(begun)
	after := rate(alone)
	stop()
	writers.Wait()
	t.Logf("%d photos of 3 MB in %.0f s; records per second: %.0f before, %.0f during, %.0f after", count, took.Seconds(), before, beside, after)
	if beside < 0.8*(before+after)/2 {
		t.Errorf("record throughput fell to %.0f %% of normal", 200*beside/(before+after))
	}
}
