package desk

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"
)

// The card and the visit say what is open, covered and due; the card also who may read the car
// and who did, and its history is filtered by kind, firm, year and cost.
func TestWhatACardTells(t *testing.T) {
	t.Parallel()
	w := openFour(t)
	ada := w.found()
	w.read("dealer.example/turin", corvo, 60_120, 400)
	f := ada.form(corvo, "84,210", Line{Work: "Yearly service", Price: "312.40", Pay: "customer"})
	_, _, body := ada.post("/visit", f)
	f["seen"] = seen(body)
	ada.saved(f)

	recall := w.enter(maker, "recall.published/1", "", `{"affected": 1, "campaign": "26V-014", "component": "brake booster", "consequence": "longer braking distance",
		"defect": "the diaphragm may tear", "remedy": "replace the booster", "safety": true}`)
	w.enter(maker, "recall.affects/1", corvo, fmt.Sprintf(`{"case": %q}`, recall))
	w.enter(maker, "warranty.cover/1", corvo, `{"coverage": "powertrain", "starts": "2020-01-02", "ends": "2099-01-01", "parts_groups": ["engine", "gearbox"], "transferable": true}`)
	reading := w.enter(lyon, "odometer.reading/1", corvo, `{"precision": "exact", "purpose": "inspection", "result": "read", "source": "visual", "unit": "KMT", "value": 84215}`)
	w.enter("inspection.example/leeds", "inspection.result/1", corvo, fmt.Sprintf(`{"expires": "2098-05-03", "passed": true, "reading_ref": %q, "test_no": "T-1"}`, reading))
	w.enter("dealer.example/turin", "service.visit/1", corvo, fmt.Sprintf(`{"lines": [{"pay": "customer", "work_type": "oil"}], "next_service": {"date": "2099-05-04", "km": 100000},
		"odometer_work": false, "order_no": "T-7", "reading_in": %q, "service_type": "maintenance"}`, reading))
	c, err := w.cluster.Client("mutual", "insurer.example/mutual") // an auditor reads without a grant
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.Proof(t.Context(), "vehicle/"+corvo); err != nil {
		t.Fatal(err)
	}
	ada.post("/send", nil) // cars are asked for anew

	card := words(ada.get("/cars/" + corvo))
	for _, says := range []string{"Open recalls 1 26V-014", "Warranty powertrain until 1 January 2099", "Next service 4 May 2099 or at 100,000 km", "Inspection valid until 3 May 2098",
		"Who may read this car Garages and inspection bodies that worked on it; its maker"} {
		if !strings.Contains(card, says) {
			t.Errorf("%q is not on the card: %s", says, card)
		}
	}
	visit := words(ada.get("/visit?vin=" + corvo))
	for _, says := range []string{"Open recall: 26V-014 . Free for the customer.", "Under warranty until 1 January 2099: engine, gearbox", "Next service: 4 May 2099, or at 100,000 km", "Inspection valid until: 3 May 2098"} {
		if !strings.Contains(visit, says) {
			t.Errorf("%q is not on the visit: %s", says, visit)
		}
	}
	// Who read it stands there once the node has written it down.
	for late := time.Now().Add(30 * time.Second); !strings.Contains(words(ada.get("/cars/"+corvo)), "Mutual Insurance (example) read it last on"); time.Sleep(200 * time.Millisecond) {
		if ada.post("/send", nil); time.Now().After(late) {
			t.Fatalf("who read it is not on the card: %s", words(ada.get("/cars/"+corvo)))
		}
	}

	entries := regexp.MustCompile(`(\d+) (?:of \d+ )?entr`)
	count := func(q url.Values) string {
		return entries.FindStringSubmatch(words(ada.get("/cars/" + corvo + "?" + q.Encode())))[1]
	}
	all := count(nil)
	for _, c := range []struct {
		name, value, shows, hides string
	}{
		{"kind", "inspection.", "Inspection", "Yearly service"},
		{"who", "Officina di Torino (example)", "60,120 km", "Yearly service"},
		{"year", time.Now().AddDate(0, 0, -400).Format("2006"), "60,120 km", "Yearly service"},
		{"cost", "100", "312.40 EUR", "60,120 km"},
	} {
		q := url.Values{c.name: {c.value}}
		_, log, _ := strings.Cut(ada.get("/cars/"+corvo+"?"+q.Encode()), `<ol class="log"`)
		if n := count(q); n == all || n == "0" || !strings.Contains(words(log), c.shows) || strings.Contains(words(log), c.hides) {
			t.Errorf("%s=%s shows %s of %s: %s", c.name, c.value, n, all, words(log))
		}
	}
}
