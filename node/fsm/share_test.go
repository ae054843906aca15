package fsm

import "testing"

// An author's quota refills as log time passes, up to its maximum.
func TestQuotaRefills(t *testing.T) {
	t.Parallel()
	const day = 24 * 60 * 60 * 1000
	s, ok := Share{}.Take(ShareBurst, day)
	if !ok || s.Used != ShareBurst {
		t.Fatalf("first burst: %+v %v", s, ok)
	}
	for _, c := range []struct {
		bytes, at int64
		ok        bool
	}{{1, day, false}, {1, day + 10_000, false}, {1, day + 11_000, true}, {shareDaily, 2 * day, true}, {shareDaily + 1, 2 * day, false}, {ShareBurst, 200 * day, true}, {ShareBurst + 1, 1000 * day, false}} {
		if _, ok := s.Take(c.bytes, c.at); ok != c.ok {
			t.Errorf("%d bytes after %d ms: %v", c.bytes, c.at-day, ok)
		}
	}
}
