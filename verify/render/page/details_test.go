package page

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/verify/judge"
)

// Every line of a visit appears in both the overview and the full record, and each claim shows its cover.
func TestWorkAndClaimsInFull(t *testing.T) {
	t.Parallel()
	s := newStory(t)
	at := "2020-03-01T10:00:00+01:00"
	in := s.reading("dealer.example/lyon", at, 12_000, "KMT")
	var lines []string
	for i := range 30 {
		lines = append(lines, fmt.Sprintf(`{"correction":"part %d replaced","pay":"customer","work_type":"brakes"}`, i))
	}
	s.add("dealer.example/lyon", "service.visit/1", at, time.Hour,
		`{"lines":[`+strings.Join(lines, ",")+`],"odometer_work":false,"order_no":"A-1","reading_in":"`+in+`","service_type":"repair"}`)
	for _, r := range []struct{ author, typ, body string }{
		{"maker.example", "warranty.cover/1", `{"coverage":"whole","ends":"2023-01-31","parts_groups":["all"],"starts":"2020-02-01","transferable":false}`},
		{"dealer.example/lyon", "warranty.claim/1", `{"failure_date":"2020-02-28","for":"self","lines":[{"pay":"warranty","work_type":"cooling"}],"order_no":"W-1","parts_requested":false,"reading_ref":"` + in + `","version":1}`},
	} {
		hash := s.add(r.author, r.typ, at, time.Hour, r.body)
		e := s.results[len(s.results)-1]
		s.known.Workshop = append(s.known.Workshop, judge.Entry{Index: e.Index, Time: e.Time, Hash: hash, Record: e.Record})
	}
	doc := read(t, write(t, s.input()))
	for _, section := range []string{"records", "details"} {
		says(t, doc.find(t, section), "Brakes: part 0 replaced; paid by the customer", "Brakes: part 29 replaced", "over at the failure on 2020-02-28, at 12,000 km: whole in force (inference)")
	}
}
