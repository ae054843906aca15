package fair

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

func TestTurns(t *testing.T) {
	t.Parallel()
	q := NewQueue[string](1)
	for i := range 1000 {
		q.Push("noisy", fmt.Sprint("noisy ", i))
	}
	q.Push("other", "other 0", "other 1")
	q.Push("third", "third 0")
	q.Push("nobody")
	var got []string
	for range 6 {
		it, _ := q.Pop()
		got = append(got, it)
	}
	if want := []string{"noisy 0", "other 0", "third 0", "noisy 1", "other 1", "noisy 2"}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	for i := 3; i < 1000; i++ {
		if it, ok := q.Pop(); !ok || it != fmt.Sprint("noisy ", i) {
			t.Fatalf("%q (%v) instead of number %d", it, ok, i)
		}
	}
	if it, ok := q.Pop(); ok || q.len() != 0 || len(q.order) != 0 || len(q.waiting) != 0 {
		t.Errorf("got %q from a queue of length %d, want an empty queue", it, q.len())
	}
}

func TestShares(t *testing.T) {
	t.Parallel()
	s := NewShares(1200)
	fill := func(caller string) (n int) {
		for s.Take(caller, 1) {
			n++
		}
		return n
	}
	if n := fill("alone"); n != 600 {
		t.Errorf("the only caller got %d units", n)
	}
	if n := fill("second"); n != 300 {
		t.Errorf("the second caller got %d units", n)
	}
	if n := fill("third"); n != 150 {
		t.Errorf("the third caller got %d units", n)
	}
	if s.Take("alone", 1) {
		t.Error("a caller that holds more than the free capacity was given more")
	}
	s.Give("alone", 600)
	// The shares converge as callers repeatedly release and reserve capacity.
	for range 2000 {
		for _, caller := range []string{"alone", "second", "third"} {
			if s.by[caller] > 0 {
				s.Give(caller, 1)
			}
			s.Take(caller, 1)
			s.Take(caller, 1)
		}
	}
	for caller, n := range s.by {
		if n < 250 || n > 350 {
			t.Errorf("%s holds %d of 1200", caller, n)
		}
	}
	for caller, n := range s.by {
		s.Give(caller, n)
	}
	if s.held != 0 || len(s.by) != 0 {
		t.Errorf("%d are left: %v", s.held, s.by)
	}
}

func TestRates(t *testing.T) {
	t.Parallel()
	now := time.Now()
	r := NewRates(100, func() time.Time { return now })
	spend := func(caller string, anonymous bool) (n int, err error) {
		for ; err == nil; n++ {
			err = r.Take(caller, anonymous)
		}
		return n - 1, err
	}
	n, err := spend("member", false)
	if n != 200 || fault.Code(err) != "rate_limited" || !strings.Contains(err.Error(), "wait 1 s") {
		t.Errorf("allowed a burst of %d requests, then %v", n, err)
	}
	if n, _ := spend("192.0.2.1/32", true); n != 20 {
		t.Errorf("allowed %d anonymous requests", n)
	}
	if n, _ := spend("another", false); n != 200 {
		t.Errorf("allowed %d requests from another member", n)
	}
	now = now.Add(500 * time.Millisecond)
	if n, _ := spend("member", false); n != 50 {
		t.Errorf("allowed %d requests after half a second", n)
	}
	now = now.Add(time.Hour)
	if n, _ := spend("member", false); n != 200 {
		t.Errorf("allowed %d requests after an hour", n)
	}
	// Refusals are counted after the fact, and cost ten times as much.
	now = now.Add(time.Hour)
	r.Refuse("member", false, 120)
	if err := r.Take("member", false); fault.Code(err) != "rate_limited" || !strings.Contains(err.Error(), "wait 10 s") {
		t.Errorf("after 120 refusals: %v", err)
	}
	now = now.Add(10 * time.Second)
	if err := r.Take("member", false); err != nil {
		t.Error(err)
	}
	// Memory use is limited regardless of the number of callers.
	for i := range maxBuckets + 1000 {
		r.Take(fmt.Sprint("address ", i), true)
	}
	if len(r.buckets) > maxBuckets+1 {
		t.Errorf("%d buckets", len(r.buckets))
	}
	now = now.Add(time.Minute)
	r.Take("new", true)
	if len(r.buckets) != 1 {
		t.Errorf("%d buckets remain after their callers became idle", len(r.buckets))
	}
	none := &Rates{perSecond: -1}
	if err := none.Take("member", false); err != nil {
		t.Error(err)
	}
}
