package render_test

import (
	"strings"
	"testing"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
	"github.com/milepost-log/milepost/verify/render"
)

// recallReport is a campaign of four vehicles, two of whose owners have not been notified.
func recallReport(t *testing.T) *verify.Report {
	b := newLogbook(t)
	published := b.apart("campaign/26V-014", maker, "recall.published/1", "2026-04-01T10:00:00+02:00",
		`{"affected":5,"campaign":"26V-014","component":"brake booster","consequence":"longer braking distance","defect":"the diaphragm may tear","remedy":"replace the booster","safety":true}`)
	at, due := ms(t, "2026-04-01T09:00:00Z"), ms(t, "2026-04-08T21:59:59Z")
	all := []cases.Status{{Case: published.Hash, Kind: "campaign", State: "published", Words: "published", Open: true, Subject: "campaign/26V-014", Opened: at, By: cases.Party{Member: maker},
		Clocks: []cases.ClockStatus{{Name: "affects", Set: at, Target: due, Breach: due, Overdue: due + 1, Breached: true, Rules: 1}}}}
	for i, state := range []string{"open", "remedied", "open", "notified"} {
		all = append(all, cases.Status{Case: published.Hash, Kind: "recall", State: state, Words: cases.Lookup("recall").States[state], Open: state != "remedied", Campaign: "campaign/26V-014",
			Subject: "vehicle/VF1RECAA00000000" + string(rune('1'+i)), Opened: at, By: cases.Party{Member: maker},
			Clocks: []cases.ClockStatus{{Name: "notify", Set: at, Target: due, Breach: due, Overdue: map[bool]int64{true: due + 1}[state == "open"], Rules: 1}}})
	}
	r := b.report("2026-05-04T12:00:00Z")
	r.Subject, r.Records, r.Meaning = "campaign/26V-014", 6, nil
	r.Campaign = verify.CampaignOf([]judge.Entry{published}, all, ms(t, "2026-05-04T12:00:00Z"))
	return r
}

func TestRecallProgress(t *testing.T) {
	t.Parallel()
	const want = `Safety recall 26V-014 by maker.example, published
  published on 2026-04-01
  component: brake booster
  defect: the diaphragm may tear
  consequence: longer braking distance
  remedy: replace the booster
  4 vehicles listed of 5 affected, OVERDUE since 2026-04-08
  1 carried out or lifted, 3 still open
  2 vehicles, open, the owner is not told, OVERDUE since 2026-04-08: VF1RECAA000000001
    VF1RECAA000000003
  1 vehicle, open, the owner is told: VF1RECAA000000004
  1 vehicle, carried out: VF1RECAA000000002
  A remedy that was withdrawn or struck out counts as carried out until the manufacturer reopens the
    recall. The vehicle's own history shows such corrections.
`
	if got := render.Text(recallReport(t), render.AsEntered); !strings.Contains(got, "\n"+want+"\n"+render.NotProved) {
		t.Errorf("%s", got)
	}
}

// A node may return a recall without the record that published it.
func TestARecallWithoutItsRecord(t *testing.T) {
	t.Parallel()
	all := []cases.Status{{Case: "ab", Kind: "campaign", Subject: "campaign/26V-014"}}
	if got := render.CampaignText(verify.CampaignOf([]judge.Entry{{Hash: "ab"}}, all, 0)); got != "No recall of this number is on the log.\n" {
		t.Error(got)
	}
}
