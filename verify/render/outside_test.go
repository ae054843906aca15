package render_test

import (
	"testing"
	"time"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/render"
)

// attestedReport returns a report with every kind of outside evidence.
func attestedReport(t *testing.T) *verify.Report {
	b := newLogbook(t)
	stories[0].tell(b)
	r := b.report(stories[0].asOf)
	first := r.Results[0]
	r.Records = 2
	r.Outside = verify.Outside{
		Witnesses:   []verify.Cosigner{{Name: "a.example", Signed: true, Time: 1}, {Name: "b.example"}},
		Authorities: []string{"tsa.example"},
		Timestamps: map[uint64]verify.Timestamp{
			first.Index: {Authority: "tsa.example", Time: time.UnixMilli(first.Time).Add(61 * time.Second)},
		},
		Seal: &verify.Timestamp{Authority: "tsa.example", Time: time.Date(2026, 5, 4, 12, 0, 0, 0, time.UTC)},
	}
	return r
}

func TestOutsideText(t *testing.T) {
	t.Parallel()
	r := attestedReport(t)
	want := `Outside witnesses: 1 of 2 cosigned ("a.example"); missing: "b.example". A witness vouches only for
  the log's consistency, not for its records.
Timestamps: 1 of 2 records dated by tsa.example, at most 2 minutes after the log time. The whole
  history existed by 2026-05-04T12:00:00Z, according to tsa.example.
`
	if got := render.OutsideText(r); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	r.Outside = verify.Outside{Authorities: []string{"tsa.example"}}
	want = `Outside witnesses: none listed in the trust policy.
Timestamps: none in this file, although the trust policy lists tsa.example.
`
	if got := render.OutsideText(r); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
