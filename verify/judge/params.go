package judge

import (
	"github.com/milepost-log/milepost/internal/scalar"
)

// Lengths are stored in whole millimetres, so that a mile can be represented exactly. Durations are stored in whole
// seconds.
const (
	kmMM    = scalar.Kilometre
	mileMM  = scalar.Mile
	metreMM = 1_000

	daySeconds  = 86_400
	yearSeconds = 365 * daySeconds

	maxValue = scalar.MaxReading
)

// Params holds the judgement's parameters under one version of the rules. docs/reference/judgement.md gives the
// reason for each value.
type Params struct {
	Rules int64 // rules version, for output only

	TolKMT, TolSMI                       int64 // tolerated decrease in metres, for readings in km and in miles
	HalfExact, Half10, Half100, Half1000 int64 // half the rounding step, in the reading's unit
	Rate, RateImpossible                 int64 // implausible and impossible speeds, in km per day
	JumpDistance, JumpYear, JumpDays     int64 // jump thresholds, in miles, miles per year and days
	StaticDays, StaticDistance           int64 // thresholds for flagging an odometer that has stopped, in days and miles
	GapDays                              int64 // longer periods between readings are flagged as gaps
	// RolloverFloor is the lowest reading from which an odometer can roll over to zero, as a percentage of its
	// range.
	RolloverFloor int64
	// AttestDays is the maximum age, in days, of a reading that corroborates an odometer replacement or rollover.
	AttestDays                      int64
	Late, VeryLate, Future          int64 // thresholds for late and future-dated records, in seconds
	OBD, Telematics, Photo, Visual  int64 // weight of a reading from each source
	Document, Estimate              int64
	WeightConfirmed, WeightAdmitted int64 // weights of readings that a decision confirmed or admitted
}

// tunables lists the parameters that the log's rules can set. Each value is clamped to a fixed range. This keeps sums
// within 64 bits, and prevents a typo in the rules from stopping the log.
var tunables = []struct {
	code         string
	v1, low, top int64
	at           func(*Params) *int64
}{
	{"tol_kmt_m", 100_000, 0, 10_000_000, func(p *Params) *int64 { return &p.TolKMT }},
	{"tol_smi_m", 100_000, 0, 10_000_000, func(p *Params) *int64 { return &p.TolSMI }},
	{"half_exact", 0, 0, 10_000, func(p *Params) *int64 { return &p.HalfExact }},
	{"half_rounded_10", 5, 0, 10_000, func(p *Params) *int64 { return &p.Half10 }},
	{"half_rounded_100", 50, 0, 10_000, func(p *Params) *int64 { return &p.Half100 }},
	{"half_rounded_1000", 500, 0, 10_000, func(p *Params) *int64 { return &p.Half1000 }},
	{"rate_km_day", 1_000, 1, 100_000, func(p *Params) *int64 { return &p.Rate }},
	{"rate_impossible_km_day", 9_600, 1, 100_000, func(p *Params) *int64 { return &p.RateImpossible }},
	{"jump_mi", 25_000, 1, 10_000_000, func(p *Params) *int64 { return &p.JumpDistance }},
	{"jump_year_mi", 60_000, 1, 10_000_000, func(p *Params) *int64 { return &p.JumpYear }},
	{"jump_days", 30, 1, 3_650, func(p *Params) *int64 { return &p.JumpDays }},
	{"static_days", 300, 1, 36_500, func(p *Params) *int64 { return &p.StaticDays }},
	{"static_mi", 100, 0, 10_000_000, func(p *Params) *int64 { return &p.StaticDistance }},
	{"gap_days", 730, 1, 36_500, func(p *Params) *int64 { return &p.GapDays }},
	{"rollover_floor_percent", 90, 0, 100, func(p *Params) *int64 { return &p.RolloverFloor }},
	{"attest_days", 31, 0, 36_500, func(p *Params) *int64 { return &p.AttestDays }},
	{"late_s", 86_400, 0, 1 << 40, func(p *Params) *int64 { return &p.Late }},
	{"very_late_s", 432_000, 0, 1 << 40, func(p *Params) *int64 { return &p.VeryLate }},
	{"future_s", 600, 0, 1 << 40, func(p *Params) *int64 { return &p.Future }},
	{"weight_obd", 2, 0, 1_000, func(p *Params) *int64 { return &p.OBD }},
	{"weight_telematics", 2, 0, 1_000, func(p *Params) *int64 { return &p.Telematics }},
	{"weight_photo", 2, 0, 1_000, func(p *Params) *int64 { return &p.Photo }},
	{"weight_visual", 2, 0, 1_000, func(p *Params) *int64 { return &p.Visual }},
	{"weight_document", 1, 0, 1_000, func(p *Params) *int64 { return &p.Document }},
	{"weight_estimate", 0, 0, 1_000, func(p *Params) *int64 { return &p.Estimate }},
	{"weight_confirmed", 8, 1, 1_000, func(p *Params) *int64 { return &p.WeightConfirmed }},
	{"weight_admitted", 1, 1, 1_000, func(p *Params) *int64 { return &p.WeightAdmitted }},
}

// DefaultParams returns the default (version 1) parameters, keyed by code.
func DefaultParams() map[string]int64 {
	m := map[string]int64{}
	for _, k := range tunables {
		m[k.code] = k.v1
	}
	return m
}

// ParamsOf reads parameters from the rules. Missing parameters get their default value, unknown parameters are
// ignored, and values are clamped to their range. The Rules field of the result is 1, and the caller may override
// it.
func ParamsOf(m map[string]int64) Params {
	p := Params{Rules: 1}
	for _, k := range tunables {
		v, ok := m[k.code]
		if !ok {
			v = k.v1
		}
		*k.at(&p) = min(max(v, k.low), k.top)
	}
	return p
}

// tol returns the largest tolerated decrease, in mm, for a reading in the given unit.
func (p *Params) tol(unit string) int64 {
	if unit == "SMI" {
		return p.TolSMI * metreMM
	}
	return p.TolKMT * metreMM
}

// half is half the rounding step in mm.
func (p *Params) half(precision, unit string) int64 {
	n := p.HalfExact
	switch precision {
	case "rounded_10":
		n = p.Half10
	case "rounded_100":
		n = p.Half100
	case "rounded_1000":
		n = p.Half1000
	}
	return n * scalar.Length(unit)
}

func (p *Params) weight(source string) int64 {
	switch source {
	case "obd":
		return p.OBD
	case "telematics":
		return p.Telematics
	case "photo":
		return p.Photo
	case "visual":
		return p.Visual
	case "document":
		return p.Document
	}
	return p.Estimate
}
