package verify_test

import (
	"testing"
	"time"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

func TestDocumentRightsInCases(t *testing.T) {
	t.Parallel()
	a := ask(t)
	const me, them = "reader.example", "else.example"
	disputed := &record.Record{Hash: [32]byte{1}, Author: dealer, Type: "service.visit/1"}
	filed := &record.Record{Hash: [32]byte{2}, Author: dealer, Type: "case.evidence/1", Body: obj("case", "id")}
	unrelated := &record.Record{Hash: [32]byte{3}, Author: dealer, Type: "service.visit/1"}
	for _, tc := range []struct {
		name, opener, arbitrator, state string
		endedDaysAgo                    int
		filed, disputed, assigned       bool
	}{
		{"opener", me, them, "opened", 0, true, false, false},
		{"opener after withdrawal", me, them, "withdrawn", 1, true, false, false},
		{"opener that could hear the appeal", me, them, "appealed", 0, true, false, false},
		{"arbitrator", them, me, "opened", 0, true, true, true},
		{"arbitrator after withdrawal", them, me, "withdrawn", 1, true, false, false},
		{"arbitrator within a month", them, me, "final", 27, true, true, true},
		{"arbitrator after a month", them, me, "final", 32, false, false, false},
		{"other arbitrator", them, them, "opened", 0, false, false, false},
		{"other arbitrator during an appeal", them, them, "appealed", 0, true, true, false},
	} {
		part := cases.Part{
			Status:  cases.Status{Case: "id", Kind: "dispute", State: tc.state, By: cases.Party{Member: tc.opener}, Arbitrator: tc.arbitrator},
			Records: []string{verify.Hex(disputed.Hash)},
		}
		if tc.endedDaysAgo > 0 {
			part.Ended = a.now().AddDate(0, 0, -tc.endedDaysAgo).UnixMilli()
		}
		v := &verify.Vehicle{VIN: vinA, Cases: []cases.Part{part}}
		for rec, want := range map[*record.Record]bool{filed: tc.filed, disputed: tc.disputed, unrelated: false} {
			if _, err := a.auth.MayHaveDocuments(reader("ARB"), v, rec, func(string) bool { return false }, a.now()); (err == nil) != want {
				t.Errorf("%s, record %d: %v, want access %v", tc.name, rec.Hash[0], err, want)
			}
			if got := v.AssignedTo(me, rec, a.now()); got != (tc.assigned && rec != unrelated) {
				t.Errorf("%s, record %d: assigned is %v", tc.name, rec.Hash[0], got)
			}
		}
	}
}

func TestOnlyTimelyOwnWorkCountsAsAttendance(t *testing.T) {
	t.Parallel()
	members := map[string]*verify.Member{dealer: {Kinds: []string{"DLR"}}}
	sale := verify.Result{Record: &record.Record{Author: dealer, Type: "ownership.changed/1", Body: obj("kind", "sale")}}
	for _, tc := range []struct {
		name, author, source string
		device               *verify.Device
		afterSale            time.Duration
		marks                int
	}{
		{"earlier reading", dealer, "visual", nil, -1000 * time.Hour, 0},
		{"reading on the same day", dealer, "visual", nil, time.Hour, 0},
		{"later reading", dealer, "visual", nil, 25 * time.Hour, 1},
		{"another member's reading", maker, "visual", nil, 0, 1},
		{"estimate", dealer, "estimate", nil, 0, 1},
		{"device", dealer, "obd", &verify.Device{}, 0, 1},
	} {
		reading := verify.Result{
			Record: &record.Record{Author: tc.author, Type: "odometer.reading/1", Body: obj("source", tc.source)},
			Key:    &verify.Key{Device: tc.device}, Time: tc.afterSale.Milliseconds(),
		}
		if got := verify.FindUnattended([]verify.Result{sale, reading}, members); len(got) != tc.marks {
			t.Errorf("%s: %v", tc.name, got)
		}
	}
}
