package verify_test

import (
	"fmt"
	"testing"

	"github.com/milepost-log/milepost/verify"
)

// A campaign's proof file shows every recalled vehicle and its progress. Evidence that is only in a vehicle's
// history does not break the chain.
func TestACampaignInAFile(t *testing.T) {
	t.Parallel()
	g := newCatalogue(t)
	const subject = "campaign/26V-014"
	options := func() verify.Options { o := g.options(); o.Subject = subject; return o }
	file := func() *verify.File { return g.fileAt(subject, len(g.leaves), g.signers()...) }
	if r := accepted(t, file().Bytes(), options()); r.Records != 0 || len(r.Campaign.Recalls) != 0 {
		t.Fatalf("before it is published: %+v", r.Campaign)
	}
	g.recalls()
	campaign := g.id
	g.puts(dealer, "case.evidence/1", inRecall[1:], g.step(), []string{"photo"})
	g.notifies()
	g.puts(maker, "recall.affects/1", []string{subject, "vehicle/" + vinB}, obj("case", campaign), nil)
	r := accepted(t, file().Bytes(), options())
	if r.Meaning != nil || r.Campaign == nil || len(r.Campaign.Recalls) != 1 {
		t.Fatalf("%+v", r.Campaign)
	}
	c := r.Campaign.Recalls[0]
	var got []string
	for _, v := range c.Vehicles {
		got = append(got, v.Subject+" "+v.State)
	}
	if want := "[vehicle/" + vinA + " notified vehicle/" + vinB + " open]"; fmt.Sprint(got) != want || c.Status.State != "published" || c.Published.Body.Get("component").Str != "booster" {
		t.Errorf("%v of %+v, want %s", got, c.Status, want)
	}
	for _, res := range r.Results {
		if res.Verdict != verify.Valid {
			t.Errorf("log index %d: %s %s", res.Index, res.Verdict, res.Reason)
		}
	}
	f := file()
	h := f.History(subject)
	h.Entries = h.Entries[:len(h.Entries)-1]
	refused(t, f.Bytes(), options(), "index_present < index_proof", "not the complete, unchanged history")
	f = file()
	f.History(subject).Entries[1].Note = nil
	refused(t, f.Bytes(), options(), "withheld", "only records of the vehicle may be withheld")
}
