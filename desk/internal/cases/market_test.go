package cases_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/desk/internal/cases/investigation"
	"github.com/milepost-log/milepost/desk/internal/cases/oversight"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

const (
	marketDealers  = 200
	marketVehicles = 20_000
	marketMonths   = 36
	month          = 30 * 24 * time.Hour
	unluckyDealer  = 3 // is honest, but two of its four vehicles were clocked before an unrecorded purchase
)

// clockersStock is the number of vehicles of the first three dealers, which each clock every tenth one.
var clockersStock = []int{60, 100, 400}

func dealer(n int) string { return fmt.Sprintf("dealer%03d.example", n) }

type marketReading struct {
	month   int
	author  string
	purpose string
	km      int64
}

func (r marketReading) body() jcs.Value {
	text := func(name, value string) jcs.Field { return jcs.Field{Name: name, Value: jcs.Text(value)} }
	return jcs.Make(text("precision", "exact"), text("purpose", r.purpose), text("result", "read"), text("source", "visual"),
		text("unit", "KMT"), jcs.Field{Name: "value", Value: jcs.Number(r.km)})
}

// newMarket returns the readings of each vehicle. The honest dealers' stocks have a log-normal distribution.
func newMarket(seed uint64) (market [][]marketReading) {
	random := rand.New(rand.NewPCG(seed, 41))
	for n, stock := range clockersStock {
		for i := range stock {
			market = append(market, newMarketVehicle(random, dealer(n), i%10 == 0, false))
		}
	}
	for i := range 4 {
		market = append(market, newMarketVehicle(random, dealer(unluckyDealer), false, i < 2))
	}
	var weights []float64 // cumulative
	for n, total := unluckyDealer+1, 0.0; n < marketDealers; n++ {
		total += math.Exp(1.3 * random.NormFloat64())
		weights, market = append(weights, total), append(market, newMarketVehicle(random, dealer(n), false, false))
	}
	for len(market) < marketVehicles {
		n, _ := slices.BinarySearch(weights, random.Float64()*weights[len(weights)-1])
		market = append(market, newMarketVehicle(random, dealer(unluckyDealer+1+n), false, false))
	}
	return market
}

// newMarketVehicle has three yearly inspections, and passes through a dealer before the last. Private owners clock one
// vehicle in a hundred, a fifth of the purchases are not recorded, and one vehicle in fifty has a mistyped reading.
func newMarketVehicle(random *rand.Rand, dealer string, clocked, unlucky bool) (readings []marketReading) {
	chance := func(p float64) bool { return random.Float64() < p }
	km, pace, now := 40_000+random.Int64N(100_000), 600+random.Int64N(1400), random.IntN(12)
	drive := func(months int) { now, km = now+months, km+int64(months)*pace }
	note := func(author, purpose string) { readings = append(readings, marketReading{now, author, purpose, km}) }
	clock := func(applies bool) {
		if applies {
			km -= km * (30 + random.Int64N(30)) / 100
		}
	}
	note(simulate.Inspector, "inspection")
	drive(12)
	note(simulate.Inspector, "inspection")
	due := now + 12
	drive(1 + random.IntN(6))
	clock(unlucky || chance(0.005))
	if !unlucky && chance(0.8) {
		note(dealer, "purchase")
	}
	now, km = now+1+random.IntN(2), km+random.Int64N(200)
	clock(clocked)
	note(dealer, "sale")
	drive(due - now)
	clock(chance(0.005))
	note(simulate.Inspector, "inspection")
	if typo := &readings[random.IntN(len(readings))]; chance(0.01) {
		typo.km /= 10
	} else if chance(0.01) {
		typo.km += (random.Int64N(10) - typo.km/10_000%10) * 10_000
	}
	return readings
}

func tallyMarket(market [][]marketReading) oversight.Tally {
	start, tally := time.Date(2023, 1, 1, 0, 0, 0, 0, time.UTC), oversight.Tally{}
	for _, readings := range market {
		history := simulate.History{Now: start.Add(marketMonths * month), Prompt: true}
		for _, r := range readings {
			history.Add(r.author, start.Add(time.Duration(r.month)*month), "odometer.reading/1", r.body())
		}
		report := history.Report()
		tally.Add(oversight.TallyOf(report.Found, report.Results))
	}
	return tally
}

func checkRanking(t testing.TB, ranking []oversight.Comparison) {
	t.Helper()
	held, small := 0, 0
	for i, c := range ranking {
		clocks := c.Member < dealer(len(clockersStock))
		if clocks != (i < len(clockersStock)) || c.StandsOut != clocks {
			t.Errorf("rank %d is %+v", i+1, c)
		}
		if c.Member == dealer(unluckyDealer) && c.Own != (oversight.Share{Count: 2, Of: 4}) {
			t.Errorf("the unlucky dealer has %+v", c.Own)
		}
		if held += c.Own.Of; c.Own.Of <= 20 {
			small++
		}
	}
	if len(ranking) != marketDealers || held != marketVehicles || small < 20 {
		t.Errorf("%d dealers, of which %d are small, held %d vehicles", len(ranking), small, held)
	}
}

func TestClockersRankFirstInAMarket(t *testing.T) {
	t.Parallel()
	tally, oneKind := tallyMarket(newMarket(1)), func(string) string { return "DLR" }
	checkRanking(t, tally.Compare(oversight.Decrease, oneKind))
	for _, figure := range oversight.Patterns[1:] {
		if first := tally.Compare(figure, oneKind)[0]; first.StandsOut {
			t.Errorf("%+v stands out for %s", first, figure)
		}
	}
}

// BenchmarkMarketSeeds reports how often the ranking is wrong, with another market in each iteration.
func BenchmarkMarketSeeds(b *testing.B) {
	var seed uint64
	var missed, accused, outranked float64
	for b.Loop() {
		seed++
		for i, c := range tallyMarket(newMarket(seed)).Compare(oversight.Decrease, func(string) string { return "DLR" }) {
			switch clocks := c.Member < dealer(len(clockersStock)); {
			case clocks && !c.StandsOut:
				missed++
			case !clocks && c.StandsOut:
				accused++
			}
			if c.Member < dealer(len(clockersStock)) && i >= len(clockersStock) {
				outranked++
			}
		}
	}
	b.ReportMetric(missed, "clockers-missed")
	b.ReportMetric(outranked, "clockers-outranked")
	b.ReportMetric(accused, "honest-flagged")
}

// logMarket signs and submits each month's readings, and advances the log's clock.
func logMarket(b *testing.B, market [][]marketReading) *desktest.Log {
	const station = "station.example"
	members := memberText(station, "PTI")
	for n := range marketDealers {
		members += memberText(dealer(n), "DLR")
	}
	log, signers := startLog(b, members), map[string]certs.Signer{}
	for now := range marketMonths {
		notes := map[string][][]byte{}
		for n, readings := range market {
			i := slices.IndexFunc(readings, func(r marketReading) bool { return r.month == now })
			if i < 0 {
				continue
			}
			author, at := strings.Replace(readings[i].author, simulate.Inspector, station, 1), record.FormatUTC(log.Now())
			text, err := record.Draft{
				Author: author, Type: "odometer.reading/1", Subjects: []string{record.VehicleSubject(vin(n))}, Body: readings[i].body(),
				ID: drafts.NewID(log.Now()), Origin: log.Origin, Captured: at, EventTime: at, Precision: "second",
			}.Text()
			desktest.Must(b, err)
			if signers[author] == nil {
				signers[author], err = log.Signer(author)
				desktest.Must(b, err)
			}
			note, err := record.Sign(text, signers[author])
			desktest.Must(b, err)
			notes[author] = append(notes[author], note)
		}
		for author, all := range notes {
			submitAll(b, log, author, all)
		}
		log.Advance(month)
	}
	return log
}

func submitAll(b *testing.B, log *desktest.Log, author string, notes [][]byte) {
	node := log.As(author)
	defer node.Close()
	for batch := range slices.Chunk(notes, 256) {
		response, err := node.SubmitAgain(b.Context(), batch...)
		desktest.Must(b, err)
		for _, r := range response.Records {
			if r.Error != nil {
				b.Fatalf("the log refused a reading: %+v", r.Error)
			}
		}
	}
}

// BenchmarkMarketWorklist times an auditor's investigation and count of the whole market, on a real log, and then the
// median of 21 requests for each page. Run it with -benchtime 1x.
func BenchmarkMarketWorklist(b *testing.B) {
	market := newMarket(1)
	log := logMarket(b, market)
	desk := log.Desk(auditor)
	analyst := desk.Hire("Ana", authz.Reception)
	desktest.Must(b, desk.Model.Sync(b.Context()))
	var file strings.Builder
	file.WriteString("VIN,Reference,Mileage (km)\n")
	for n, readings := range market {
		fmt.Fprintf(&file, "%s,P-%d,%d\n", vin(n), n, readings[len(readings)-1].km+500)
	}
	drain := func() {
		for {
			progress := desk.Jobs.Progress()
			stats, err := desk.Jobs.Stats(b.Context())
			if desktest.Must(b, err); stats.Failed > 0 {
				b.Fatalf("jobs: %+v", stats)
			} else if stats.Queued == 0 {
				return
			}
			<-progress
		}
	}
	var list string
	for b.Loop() {
		list = upload(analyst, file.String()).Shows(msg("investigation.running")).Path
		drain()
	}
	worklist, err := desk.Investigations.List(b.Context(), analyst.Principal, "")
	desktest.Must(b, err)
	counts := worklist.Items[0].Counts
	if counts[investigation.Open]+counts[investigation.Clear] != marketVehicles {
		b.Fatalf("the counts are %v", counts)
	}
	b.ReportMetric(float64(counts[investigation.Open]), "flagged")

	started := time.Now()
	analyst.Post("/members", nil)
	drain()
	b.ReportMetric(time.Since(started).Seconds(), "count-s")
	_, ranking, err := desk.Oversight.Compare(b.Context(), analyst.Principal, oversight.Decrease)
	desktest.Must(b, err)
	checkRanking(b, ranking)

	for name, path := range map[string]string{
		"worklist": list, "clear": list + "?state=clear", "finding": list + "/vehicles/" + vin(0), "today": "/",
		"search": "/search?q=P-1234", "members": "/members", "patterns": "/members/patterns",
		"behind": "/members/vehicles?figure=held&member=" + dealer(2),
	} {
		times := make([]time.Duration, 21)
		for i := range times {
			started := time.Now()
			analyst.Get(path)
			times[i] = time.Since(started)
		}
		slices.Sort(times)
		b.ReportMetric(times[len(times)/2].Seconds()*1000, name+"-ms")
	}
}
