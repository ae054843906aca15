package desk

import (
	"context"
	"fmt"
	"html/template"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/sketch"
	"github.com/milepost-log/milepost/verify/render/page"
)

// cardView is the card of a car.
type cardView struct {
	*car
	Tone, Strip string // the answer in one line
	Wrong       wrong
	Tiles       []tile
	Plot        *sketch.Plot
	Readers     []reader
	Filters     []filter
	Events      []event
	All         int // events, also those that the filters leave out
	Enters      bool
	Opens       bool     // this account may open cases
	Cases       []option // by their addresses; nil for who doesn't see them
	Shares      bool     // this account may, with buyers
	Checker     bool     // this browser can check the car's file itself
	Website     bool     // there is one that a buyer's link leads to
	Papers      []option // that show whose car it is
}

type tile struct{ Name, Says, More, Sign string }

type filter struct {
	Name, Text, Chosen string
	Options            []option
}

type option struct{ Value, Text string }

// event is one of the history, with what only this desk knows of it.
type event struct {
	buyer.Event
	Kind    string
	Year    string
	Details []string
	Cost    string
	Papers  []document
	cents   int64
}

var tones = map[buyer.State]string{buyer.Yes: "good", buyer.Careful: "warn", buyer.No: "bad", buyer.CantSay: "none"}

func (d *Desk) getCard(c *call) error { return d.showCard(c, nil) }

func (d *Desk) showCard(c *call, bad wrong) error {
	ctx := c.r.Context()
	subject, err := vehicleOf(c.r.PathValue("vin"))
	if err != nil {
		return errNoPage
	}
	v, err := d.car(ctx, subject, "workshop", "access")
	if mayNot(err) || err == nil && len(v.results) == 0 {
		return fault.New("no_access", "", "This car wasn’t here yet.").WithHint("Its card opens once its mileage was entered here: Car in.")
	}
	if err != nil {
		return err
	}
	made, err := v.card(string(c.account.Role)+bad["paper"]+"?"+c.r.URL.RawQuery, func() (template.HTML, error) {
		view := cardView{car: v, Wrong: bad, Enters: c.account.enters(), Readers: d.readers(ctx, v), Papers: ownersPapers}
		view.Shares = slices.Contains(shares, c.account.Role) && !strings.HasPrefix(v.Vehicle, "short/")
		view.Opens = slices.Contains(opens, c.account.Role)
		if slices.Contains(inside, c.account.Role) {
			view.Cases = v.listCases(func(t time.Time) time.Time { return d.local(ctx, t) })
		}
		view.Checker = d.checker != nil
		view.Website = d.cfg.Cluster.Website != ""
		view.answer()
		view.tiles()
		if err := d.store.read(func(t *tx) error { return view.events(t, c.account) }); err != nil {
			return "", err
		}
		view.filter(c.r.URL.Query())
		return write("card", &view)
	})
	if err != nil {
		return err
	}
	d.show(c, bad.status(), "card", frame{Title: v.Title(), Place: "cars", Made: made}, nil)
	return nil
}

// Title is what people call the car.
func (v *car) Title() string {
	if v.Name != "" {
		return v.Name
	}
	return v.Vehicle
}

// Link is the car in an address: an old-timer's number has a slash.
func (v *car) Link() string { return url.PathEscape(v.Vehicle) }

func (v *car) report() *verify.Report {
	return &verify.Report{Genuine: true, Subject: v.history.Subject, Found: v.meaning, Results: v.results}
}

func (v *cardView) answer() {
	v.Tone, v.Strip = "none", "Not all of its history is shown"
	if v.Answer == nil {
		return
	}
	v.Tone, v.Strip = tones[v.Answer.State], v.Answer.Lead()+" "+v.Answer.Rest()
	if v.Answer.State == buyer.Yes {
		v.Strip = "Mileage: nothing speaks against it"
	}
	v.Plot = sketch.Of(v.report(), v.Answer)
}

func (v *cardView) tiles() {
	add := func(t tile) { v.Tiles = append(v.Tiles, t) }
	if v.Last != nil {
		add(tile{Name: "Last mileage", Says: v.Last.Text, More: v.Last.On.Format("2 January 2006")})
	}
	v.Tiles = append(v.Tiles, v.due()...)
	for _, c := range v.covers() {
		add(tile{Name: "Warranty", Says: strings.ReplaceAll(c.Coverage, "_", " "), More: "until " + dayText(c.Ends)})
	}
	recalls := tile{Name: "Open recalls", Says: "None"}
	if n := len(v.Recalls); n > 0 {
		recalls = tile{Name: "Open recalls", Says: strconv.Itoa(n), More: strings.Join(v.Recalls, ", "), Sign: "warn"}
	}
	add(recalls)
}

// due says when the car is to be serviced and inspected.
func (v *car) due() (all []tile) {
	add := func(t tile) { all = append(all, t) }
	a := v.meaning.Answers
	if n := a.Next; n != nil {
		t := tile{Name: "Next service", Says: dayText(n.Day)}
		if far := "at " + record.Thousands(n.KM) + " km"; n.KM > 0 && t.Says == "" {
			t.Says = far
		} else if n.KM > 0 {
			t.More = "or " + far
		}
		if n.Outcome == answers.Overdue || n.Outcome == answers.Due {
			t.Sign = "warn"
		}
		add(t)
	}
	switch i := a.Inspection; {
	case i == nil:
	case i.Failed != "":
		add(tile{Name: "Inspection", Says: "Failed", More: dayText(i.Failed), Sign: "bad"})
	case i.Over:
		add(tile{Name: "Inspection", Says: "Over", More: "since " + dayText(i.Until), Sign: "bad"})
	case i.Until != "":
		add(tile{Name: "Inspection valid until", Says: dayText(i.Until)})
	default:
		add(tile{Name: "Inspection passed", Says: dayText(i.Passed)})
	}
	return all
}

// dayText writes a day of a record as people do.
func dayText(day string) string {
	if t, err := time.Parse(time.DateOnly, day); err == nil {
		return t.Format("2 January 2006")
	}
	return day
}

// money is an amount in hundredths.
type money struct {
	Hundredths int64
	Currency   string
}

func (m money) String() string {
	sign, n := "", m.Hundredths
	if n < 0 {
		sign, n = "-", -n
	}
	return fmt.Sprintf("%s%s.%02d %s", sign, record.Thousands(n/100), n%100, m.Currency)
}

// cost is what a visit cost, by its leaf hash, as far as this desk knows. Of amounts
// in two currencies there is no sum.
func (t *tx) cost(hash string) (m money, ok bool, err error) {
	var costs []record.Opening
	if ok, err = t.get(costsBucket, hash, &costs); !ok {
		return m, false, err
	}
	for _, o := range costs {
		one, ok := parseMoney(o.Value)
		if !ok || m.Currency != "" && m.Currency != one.Currency {
			return money{}, false, nil
		}
		m = money{m.Hundredths + one.Hundredths, one.Currency}
	}
	return m, m.Currency != "", nil
}

// kinds are those of the history, by how the names of their types begin.
var kinds = []struct{ code, text string }{
	{"service", "Services and repairs"}, {"inspection", "Inspections"}, {"odometer", "Mileages"}, {"damage", "Damage"}, {"ownership", "Owners"}, {"", "Other"},
}

func (v *cardView) events(t *tx, a *Account) error {
	for _, e := range buyer.History(v.report()) {
		out := event{Event: e, Year: e.Day[max(0, len(e.Day)-4):]}
		for _, r := range e.Records {
			if r.Record == nil {
				continue
			}
			class, _, _ := strings.Cut(r.Record.Type, ".")
			if i := slices.IndexFunc(kinds, func(k struct{ code, text string }) bool { return k.code == class }); i >= 0 && out.Kind != "service" && out.Kind != "inspection" {
				out.Kind = class
			}
			if r.Record.Def != nil && r.Record.Def.Details != nil {
				out.Details = append(out.Details, r.Record.Def.Details(r.Record.Body)...)
			}
			out.Papers = append(out.Papers, documentsOf(v.Link(), r.Record, a)...)
			if m, ok, err := t.cost(verify.Hex(r.Hash)); err != nil {
				return err
			} else if ok && a.prices() {
				out.Cost, out.cents = m.String(), m.Hundredths
			}
		}
		v.Events = append(v.Events, out)
	}
	v.All = len(v.Events)
	return nil
}

// filter leaves out the events that were not asked for.
func (v *cardView) filter(q url.Values) {
	of := func(name, text string, options []option) {
		v.Filters = append(v.Filters, filter{name, text, q.Get(name), append([]option{{"", "All"}}, options...)})
	}
	var who, years, what []option
	add := func(to *[]option, o option) {
		if o.Value != "" && !slices.Contains(*to, o) {
			*to = append(*to, o)
		}
	}
	costs := false
	for _, e := range v.Events {
		add(&who, option{e.Who, e.Who})
		add(&years, option{e.Year, e.Year})
		costs = costs || e.Cost != ""
	}
	for _, k := range kinds {
		if slices.ContainsFunc(v.Events, func(e event) bool { return e.Kind == k.code }) {
			what = append(what, option{k.code + ".", k.text})
		}
	}
	of("kind", "What", what)
	of("who", "Who", who)
	of("year", "Year", years)
	if costs {
		of("cost", "Cost", []option{{"100", "over 100"}, {"500", "over 500"}})
	}
	least, _ := strconv.ParseInt(q.Get("cost"), 10, 64) // 0 for all
	v.Events = slices.DeleteFunc(v.Events, func(e event) bool {
		differs := func(name, is string) bool { return q.Get(name) != "" && q.Get(name) != is }
		return differs("kind", e.Kind+".") || differs("who", e.Who) || differs("year", e.Year) || least > 0 && e.cents <= least*100
	})
}

// prove fetches a car's proof file and checks it.
func (d *Desk) prove(c *call, with ...string) (in page.Input, subject string, err error) {
	if subject, err = vehicleOf(c.r.PathValue("vin")); err != nil {
		return in, "", errNoPage
	}
	err = d.line.ask(c.r.Context(), func(ctx context.Context, cl *client.Client) (err error) {
		in.File, err = cl.Proof(ctx, subject, with...)
		return err
	})
	if err != nil {
		return in, "", err
	}
	if in.Policy, err = d.policy(); err != nil {
		return in, "", err
	}
	in.FileName = strings.ReplaceAll(strings.TrimPrefix(subject, "vehicle/"), "/", "_") + ".mileproof"
	in.VIN, in.Now, in.Version, in.Allowed = subject, d.cfg.Now(), client.Version, true
	if in.Verify(subject); !in.Report.Verified {
		err = fault.New(fault.Code(in.Report.Failure), "", "the node sent a file that does not verify").Because(in.Report.Failure)
	}
	return in, subject, err
}

// policy reads whose signatures make a file true.
func (d *Desk) policy() (*verify.Policy, error) {
	text, err := os.ReadFile(d.cfg.Cluster.PolicyPath())
	if err != nil {
		return nil, fault.New("file", d.cfg.Cluster.PolicyPath(), "the trust policy can't be read").Because(err)
	}
	return verify.ParsePolicy(text)
}

// getProof saves the car's proof file.
func (d *Desk) getProof(c *call) error {
	in, subject, err := d.prove(c)
	if err != nil {
		return err
	}
	d.wrote(c.account, "saved the proof file", strings.TrimPrefix(subject, "vehicle/"))
	c.w.Header().Set("Content-Type", "application/json")
	c.w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="%s"`, in.FileName))
	c.w.Write(in.File)
	return nil
}

// reportPolicy lets the evidence report have its own style sheet, and nothing run.
const reportPolicy = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// getReport shows the evidence report of the proof file, or what it has of one case, to
// be printed.
func (d *Desk) getReport(c *call) error {
	id, with := c.r.PathValue("case"), []string{}
	if id != "" {
		with = []string{"workshop"}
	}
	in, subject, err := d.prove(c, with...)
	if err == nil && id != "" {
		in.Case, err = in.FindCase(id)
	}
	if err != nil {
		return err
	}
	html, err := page.HTML(in)
	if err != nil {
		return err
	}
	d.wrote(c.account, "opened the report", strings.TrimPrefix(subject, "vehicle/"))
	c.w.Header().Set("Content-Type", "text/html; charset=utf-8")
	c.w.Header().Set("Content-Security-Policy", reportPolicy)
	c.w.Write(html)
	return nil
}
