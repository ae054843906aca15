package verify_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// The names of the members that appear in the files of package buyertest.
const (
	lyon     = "dealer.example/lyon"
	torino   = "dealer.example/torino"
	rhone    = "inspection.example"
	mutual   = "insurer.example"
	disputes = "arbitration.example"
	avenir   = "avenir.example"
)

// roadLog builds the histories of five cars. Each record is logged on the day of its event.
type roadLog struct {
	*world
	readings map[string]string // leaf hash by VIN and value
	cases    map[string][2]string
}

// roads returns a log whose members have realistic legal names. Its rules list only the record types in use, so that
// the proof files in the repository stay small.
func roads(t *testing.T) *roadLog {
	w := emptyWorld(t, cast{"milepost.example/roads", []string{"association.example", mutual}, 2, []string{"lyon", "mutual", "torino"}})
	w.clock = time.Date(2017, 1, 2, 8, 0, 0, 0, time.UTC).UnixMilli()
	var types []string
	var rights []jcs.Value
	for _, d := range record.Types() {
		if slices.Contains([]string{"log.genesis/1", "member.admitted/1", "node.added/1", "key.added/1", "role.granted/1", "odometer.reading/1", "vehicle.created/1",
			"inspection.result/1", "insurance.event/1", "recall.published/1", "recall.affects/1", "dispute.opened/1", "dispute.answered/1", "dispute.decided/1"}, d.Name) {
			types = append(types, d.Name)
			rights = append(rights, obj("read", d.ReadClasses(), "type", d.Name, "write", d.Writers))
		}
	}
	genesis := w.genesis()
	genesis = genesis.With("rules", genesis.Get("rules").With("types", jcs.Texts(types)).With("rights", jcs.Array(rights...)))
	w.add(envelope{"log.genesis/1", w.govs[0].Name(), []string{"governance"}, genesis, nil}, w.govs...)
	for _, m := range []struct{ name, legal, kind string }{
		{lyon, "Garage de Lyon", "DLR"}, {torino, "Officina Torino", "DLR"}, {rhone, "Rhône Vehicle Testing", "PTI"},
		{mutual, "Mutual Insurance", "INS"}, {disputes, "Rhône Arbitration", "ARB"}, {avenir, "Avenir", "MFR"},
	} {
		w.admit(m.name, func(b jcs.Value) jcs.Value {
			if m.name == avenir {
				b = b.With("wmi", jcs.Texts([]string{"VAV"}))
			}
			return b.With("legal_name", jcs.Text(m.legal)).With("valid_from", jcs.Text("2017-01-01"))
		}, m.kind)
	}
	w.addKey(disputes, w.actorKey(disputes, "ada"), "record", "actor", "ada")
	w.grantRole(disputes, "ada", "arbitrator")
	w.seal()
	return &roadLog{w, map[string]string{}, map[string][2]string{}}
}

// on sets the clock to 09:30 on the given day.
func (l *roadLog) on(day string) {
	at, err := time.Parse(time.DateOnly, day)
	l.must(err)
	if ms := at.Add(9*time.Hour + 30*time.Minute).UnixMilli(); ms > l.clock {
		l.clock = ms
	}
}

func (l *roadLog) write(author, typ string, subjects []string, body jcs.Value, more ...jcs.Field) string {
	key := l.workshop(author)
	if author == disputes {
		key, more = l.actorKey(disputes, "ada"), append(more, as("ada")...)
	}
	hash := l.hashAt(l.add(envelope{typ, author, subjects, body, more}, key))
	l.seal()
	return hash
}

func (l *roadLog) read(day, author, vin string, km int, purpose string) string {
	l.on(day)
	e := readingOf(author, vin, km)
	hash := l.write(author, e.typ, e.subjects, e.body.With("purpose", jcs.Text(purpose)))
	l.readings[fmt.Sprintf("%s %d", vin, km)] = hash
	return hash
}

// inspect logs a passed inspection that is valid for the given number of years.
func (l *roadLog) inspect(day, vin string, km, years int) {
	ref := l.read(day, rhone, vin, km, "inspection")
	at, err := time.Parse(time.DateOnly, day)
	l.must(err)
	l.write(rhone, "inspection.result/1", []string{"vehicle/" + vin},
		obj("expires", at.AddDate(years, 0, 0).Format(time.DateOnly), "passed", true, "reading_ref", ref, "test_no", "T"+day))
}

func (l *roadLog) insure(day, vin, kind string) {
	l.on(day)
	l.write(mutual, "insurance.event/1", []string{"vehicle/" + vin}, obj("claim", b64(seed("claim "+vin)), "kind", kind, "severity", "severe"))
}

// dispute opens a dispute about readings of a car.
func (l *roadLog) dispute(day, by, vin, claim string, km ...int) {
	l.on(day)
	var targets []string
	for _, n := range km {
		targets = append(targets, l.readings[fmt.Sprintf("%s %d", vin, n)])
	}
	id := l.write(by, "dispute.opened/1", []string{"vehicle/" + vin},
		obj("arbitrator", disputes, "claim", claim, "for", "buyer", "remedy", "that it does not count", "targets", targets), attached("claim"))
	l.cases[vin] = [2]string{id, id}
}

// decide logs the response to a car's dispute, and a decision that replaces the disputed mileages.
func (l *roadLog) decide(day, author, vin string, found ...[2]int) {
	l.on(day)
	c := l.cases[vin]
	c[1] = l.write(author, "dispute.answered/1", []string{"vehicle/" + vin}, obj("case", c[0], "position", "no_knowledge", "prev", c[1]), attached("answer"))
	var findings []jcs.Value
	for _, f := range found {
		findings = append(findings, obj("effective", obj("value", f[1]), "finding", "not_actual", "target", l.readings[fmt.Sprintf("%s %d", vin, f[0])]))
	}
	c[1] = l.write(disputes, "dispute.decided/1", []string{"vehicle/" + vin},
		obj("case", c[0], "findings", findings, "prev", c[1], "reasons", "the control units hold the higher mileage"), attached("decision"))
	l.cases[vin] = c
}

// TestBuyersFiles generates the proof files of package buyertest. All the cars are on one log, and their records are
// added in chronological order.
func TestBuyersFiles(t *testing.T) {
	t.Parallel()
	l := roads(t)
	keep := func(name, vin string) {
		golden(t, "../buyer/buyertest/testdata/"+name+".mileproof", l.file(vin).Bytes())
	}
	const (
		corvo   = "VAVCRV7G9KT004217" // grey, 2019
		van     = "VAVPRT4B2RT001176" // white, 2024
		green   = "VAVCRV7G5JT002648"
		silver  = "VAVCRV7G1JT003301" // flood damage
		blue    = "VAVCRV7G8HT009035" // odometer rolled back
		newborn = "VAVCRV7G6TT005512"
	)
	l.read("2017-03-21", torino, blue, 8, "delivery")
	l.read("2018-03-15", lyon, blue, 21_300, "service_in")
	l.read("2018-05-16", lyon, silver, 10, "delivery")
	l.read("2018-09-03", torino, green, 11, "delivery")
	l.read("2019-04-02", lyon, blue, 44_760, "service_in")
	l.read("2019-05-21", lyon, silver, 18_100, "service_in")
	l.read("2019-06-14", lyon, corvo, 12, "delivery")
	l.read("2019-09-10", torino, green, 14_200, "service_in")
	l.read("2020-06-04", lyon, silver, 33_900, "service_in")
	l.read("2020-06-09", lyon, corvo, 11_840, "service_in")
	l.read("2020-06-11", torino, blue, 66_150, "service_in")
	l.read("2020-10-01", torino, green, 27_900, "service_in")
	l.inspect("2021-03-18", blue, 84_020, 2)
	l.read("2021-06-22", lyon, corvo, 23_105, "service_in")
	l.read("2022-03-24", torino, blue, 106_480, "service_in")
	l.inspect("2022-05-12", silver, 61_240, 2)
	l.read("2022-06-30", lyon, corvo, 35_480, "service_in")
	l.inspect("2022-09-08", green, 55_340, 2)
	l.read("2022-11-20", mutual, silver, 69_800, "insurance")
	l.insure("2022-11-20", silver, "flood")
	l.insure("2022-11-21", silver, "total_loss")
	l.inspect("2023-03-14", blue, 128_350, 2)
	l.inspect("2023-06-06", corvo, 47_630, 2)
	l.inspect("2023-08-29", silver, 70_150, 2)
	l.read("2023-09-19", lyon, green, 68_100, "service_in")
	l.read("2024-02-05", lyon, van, 9, "delivery")
	l.read("2024-02-12", torino, blue, 148_900, "service_in")
	l.read("2024-06-18", torino, corvo, 60_290, "service_in")
	l.read("2024-08-13", lyon, van, 21_400, "service_in")
	l.inspect("2024-09-12", green, 81_250, 2)
	l.read("2025-02-11", lyon, van, 42_650, "service_in")
	l.inspect("2025-03-20", blue, 91_370, 2)
	l.inspect("2025-06-05", corvo, 72_950, 2)
	l.on("2025-06-12")
	l.seal()
	keep("old", corvo)
	l.read("2025-08-08", torino, van, 6_312, "service_in")
	l.inspect("2025-08-14", silver, 92_310, 2)
	l.read("2025-10-02", lyon, green, 93_480, "service_in")
	l.inspect("2026-02-10", van, 74_900, 2)
	l.read("2026-03-18", lyon, blue, 96_820, "service_in")
	l.read("2026-05-03", lyon, corvo, 84_210, "service_in")
	l.on("2026-09-01")
	recall := l.write(avenir, "recall.published/1", []string{"campaign/26A-101"}, obj("affected", 1, "campaign", "26A-101", "component", "front airbags",
		"consequence", "they may not open", "defect", "the igniter corrodes", "remedy", "replace both", "safety", true))
	l.write(avenir, "recall.affects/1", []string{"campaign/26A-101", "vehicle/" + corvo}, obj("case", recall))
	l.read("2026-11-30", lyon, newborn, 7, "delivery")
	l.on("2026-12-01")
	l.seal()
	keep("fell", blue)
	l.dispute("2026-12-10", lyon, blue, "rolled_back", 91_370, 96_820)
	l.dispute("2026-12-13", torino, green, "reading_wrong", 93_480)
	l.read("2026-12-14", lyon, van, 86_310, "service_in")
	l.on("2026-12-18")
	l.seal()
	for name, vin := range map[string]string{"clean": corvo, "typing": van, "disputed": green, "wrecked": silver, "fell_disputed": blue, "new": newborn} {
		keep(name, vin)
	}
	withheld := l.file(corvo)
	if n, err := withheld.Withhold("inspection.result", l.readings[corvo+" 60290"]); n != 3 || err != nil {
		t.Fatal(n, err)
	}
	golden(t, "../buyer/buyertest/testdata/left_out.mileproof", withheld.Bytes())
	l.decide("2027-01-20", rhone, blue, [2]int{91_370, 148_900}, [2]int{96_820, 154_350})
	l.on("2027-01-21")
	l.seal()
	keep("turned_back", blue)
	l.inspect("2027-03-18", blue, 102_110, 2)
	keep("read_again", blue)
	golden(t, "../buyer/buyertest/testdata/trust.policy", []byte(l.policy))
}
