package judge

import "math/bits"

// Kinds of contradiction. Either one reading is wrong, or the odometer was changed between the two.
const (
	Drop            = "drop"             // the mileage fell from one day to a later one
	TooFast         = "too_fast"         // the distance is implausible for the elapsed time
	ImpossibleSpeed = "impossible_speed" // the distance is physically impossible
)

// contradict returns the kind of contradiction between two readings, or "" if both may be right. The readings must
// belong to the same part, and b must be the later reading.
func (p *Params) contradict(a, b *point) string {
	switch {
	case drop(a, b):
		return Drop
	case p.over(a, b, p.RateImpossible):
		return ImpossibleSpeed
	case p.over(a, b, p.Rate):
		return TooFast
	}
	return ""
}

func drop(a, b *point) bool { return a.Day != b.Day && b.up < a.low }

func (p *Params) tooFast(a, b *point) bool {
	return p.over(a, b, p.Rate) || p.RateImpossible < p.Rate && p.over(a, b, p.RateImpossible)
}

// over reports whether the distance between two readings exceeds a rate in km per day, even after allowing for
// rounding.
func (p *Params) over(a, b *point, rate int64) bool {
	d := (b.X - b.half) - (a.X + a.half)
	// Fast path: use a lower bound for the elapsed time. Subtracting three days allows for any time of day and any
	// time zone.
	if d <= rate*kmMM*max(1, b.Day-a.Day-3) {
		return false
	}
	t := between(a, b)
	if !a.DateOnly && !b.DateOnly {
		t = max(daySeconds, t)
	} else {
		t = max(daySeconds, t) + daySeconds
	}
	return more(d, daySeconds, rate*kmMM, t)
}

// between returns the time from a to b in seconds. The result is exact if both times of day are known. Otherwise it
// counts whole days between the two dates.
func between(a, b *point) int64 {
	if !a.DateOnly && !b.DateOnly {
		return max(a.Seconds-b.Seconds, b.Seconds-a.Seconds)
	}
	return max(a.Day-b.Day, b.Day-a.Day) * daySeconds
}

// jump reports whether the increase between two readings exceeds both thresholds for a jump: the absolute distance
// and the distance per year.
func (p *Params) jump(a, b *point) bool {
	d := b.X - a.X
	return d >= p.JumpDistance*mileMM && more(d, yearSeconds, p.JumpYear*mileMM, max(between(a, b), daySeconds))
}

// more reports whether a*b > c*d for non-negative numbers. It uses 128 bits, because millimetres times seconds can
// overflow 64.
func more(a, b, c, d int64) bool {
	h1, l1 := bits.Mul64(uint64(a), uint64(b))
	h2, l2 := bits.Mul64(uint64(c), uint64(d))
	return h1 > h2 || h1 == h2 && l1 > l2
}
