package cases

import (
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// The listed attachments are sufficient, and each is necessary.
func TestPapers(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		who, typ string
		body     func(*stage) jcs.Value
		want     string
	}{
		{"dealer.example", "warranty.claim/1", func(g *stage) jcs.Value { return claim(g.reads("dealer.example", 48_210)) }, "application photo defect_report specialist_report"},
		{"dealer.example", "warranty.claim/1", func(g *stage) jcs.Value {
			return claim(g.reads("dealer.example", 48_210)).With("parts_requested", jcs.Boolean(false))
		}, "application photo"},
		{"garage.example", "correction.requested/1", func(g *stage) jcs.Value { return request(g.reads("dealer.example", 48_210), "", 50_000) }, ""},
		{"fleet.example", "dispute.opened/1", func(g *stage) jcs.Value { return complaint("arbiter.example", g.reads("dealer.example", 48_210)) }, "claim"},
	} {
		for leave := -1; leave < len(strings.Split(c.want, " ")); leave++ {
			g := newStage(t)
			body := c.body(g)
			papers := Papers(c.typ, body, nil)
			if strings.Join(papers, " ") != c.want {
				t.Fatalf("%s needs %q, not %q", c.typ, c.want, papers)
			}
			if leave >= 0 {
				papers = slices.Delete(papers, leave, leave+1)
			}
			for i := range papers {
				if papers[i] == "" {
					papers[i] = "invoice"
				}
			}
			r := g.write(c.who, c.typ, body, more{attach: papers, on: g.place(c.typ, "")})
			if err := g.add(r); (err != nil) != (leave >= 0) || err != nil && fault.Code(err) != "case_needs" {
				t.Errorf("%s with %q: %v", c.typ, papers, err)
			}
		}
	}
	message := Papers("case.evidence/1", jcs.Make(), &Status{Kind: "warranty", State: "more_info", Missing: []string{"photo"}})
	if !slices.Equal(message, []string{"photo"}) || Papers("odometer.reading/1", jcs.Make(), nil) != nil || record.Lookup("odometer.reading/1") == nil {
		t.Errorf("%q", message)
	}
}
