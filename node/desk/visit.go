package desk

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/outbox"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/render"
)

// visitView is the page on which a car comes in.
type visitView struct {
	*Visit
	Wrong    wrong
	Car      *car
	CarSays  string // where there is no car to show
	Warnings []warning
	Recalls  []recall
	Covers   []answers.Cover
	Due      []tile
	Stands   bool // VIN and mileage are signed

	NoLine, NoKey bool
	Waiting       int
	Member        string
	Currency      string
	Works         []string
	Payers        any
	Prices        bool // this account sees them
	Papers        []*Paper
}

// warning is what to look at before the mileage is saved. Seen comes back with the
// form, so that each is shown once.
type warning struct {
	Field             string // vin or km, beside which it stands
	Text, Meant, Seen string
}

type recall struct {
	No    string
	Added bool
}

const (
	firstLines = 2
	mostLines  = 50
)

var visitID = regexp.MustCompile(`^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}$`)

// visit reads one that is kept; nil if there is none.
func (t *tx) visit(id string) (*Visit, error) {
	v := new(Visit)
	ok, err := t.get(visitsBucket, id, v)
	if !ok {
		return nil, err
	}
	return v, err
}

func (d *Desk) keptVisit(id string) (v *Visit, err error) {
	err = d.store.read(func(t *tx) error { v, err = t.visit(id); return err })
	return v, err
}

func (d *Desk) getVisit(c *call) error {
	if id := c.r.PathValue("id"); id != "" {
		v, err := d.keptVisit(id)
		if err != nil {
			return err
		}
		if v == nil {
			return errNoPage
		}
		f, err := d.typedBefore(c)
		if f != nil {
			v, err = d.visitOf(f.Values)
		}
		if err != nil {
			return err
		}
		if v.Work != nil || v.Reading != nil && c.r.FormValue("go") == "" {
			return d.showSaved(c, v, nil)
		}
		return d.showVisit(c, http.StatusOK, v, nil)
	}
	id, err := record.NewUUIDv7(d.cfg.Now(), rand.Reader)
	if err != nil {
		return err
	}
	v := &Visit{ID: id, VIN: c.r.FormValue("vin"), Unit: d.unit(c.r.Context())}
	if old, err := d.keptVisit(c.r.FormValue("like")); err != nil {
		return err
	} else if old != nil { // what the log refused is typed again from there
		v.VIN, v.KM, v.Unit, v.Lines = old.VIN, old.KM, old.Unit, old.Lines
		v.Account, v.By, v.Began = c.account.No, c.account.Name, d.cfg.Now()
		if err := cmp.Or(d.copyPapers(old.ID, v.ID), d.keep(v)); err != nil {
			return err
		}
		c.to("/visit/" + v.ID)
		return nil
	}
	return d.showVisit(c, http.StatusOK, v, nil)
}

// typed reads the form. What is signed already stays as it is.
func (d *Desk) typed(c *call) (*Visit, error) {
	if err := c.r.ParseForm(); err != nil {
		return nil, err
	}
	v, err := d.visitOf(c.r.PostForm)
	if paper := c.r.PostForm.Get("drop"); err == nil && paper != "" {
		err = d.dropPaper(v.ID, paper)
	}
	return v, err
}

// visitOf is the visit as a form would leave it. It changes nothing that is kept.
func (d *Desk) visitOf(form url.Values) (*Visit, error) {
	last := func(name string) string { // a button has the last word
		if all := form[name]; len(all) > 0 {
			return strings.TrimFunc(all[len(all)-1], unicode.IsSpace)
		}
		return ""
	}
	id := last("id")
	if !visitID.MatchString(id) {
		return nil, fault.New("request_form", "id", "This page is too old, or not whole.").WithHint("Open it anew: Car in.")
	}
	v, err := d.keptVisit(id)
	if err != nil || v != nil && v.Work != nil {
		return v, err
	}
	if v == nil {
		v = &Visit{ID: id, Began: d.cfg.Now()}
	}
	if v.Reading == nil {
		v.VIN, v.KM, v.Unit, v.Confirmed = last("vin"), last("km"), last("unit"), nil
		if v.Unit != "SMI" {
			v.Unit = "KMT"
		}
		v.KM = strings.TrimSuffix(v.KM, " "+render.Unit(v.Unit).Symbol()) // it stands before the field
	}
	had := v.Lines
	v.Lines = nil
	for i := range mostLines {
		n := strconv.Itoa(i)
		if !form.Has("work" + n) {
			break
		}
		l := Line{last("work" + n), last("part" + n), last("price" + n), last("pay" + n), last("campaign" + n)}
		if !form.Has("price"+n) && i < len(had) { // typed by somebody who sees prices
			l.Price = had[i].Price
		}
		if !slices.ContainsFunc(payers, func(p struct{ Code, Text string }) bool { return p.Code == l.Pay }) {
			l.Pay = payers[0].Code
		}
		v.Lines = append(v.Lines, l)
	}
	if no := last("recall"); no != "" && len(no) <= 32 {
		v.Lines = slices.DeleteFunc(v.Lines, Line.empty)
		v.Lines = append(v.Lines, Line{Work: "Recall " + no, Campaign: no, Pay: "campaign"})
	}
	if last("more") != "" && len(v.Lines) < mostLines {
		v.Lines = append(v.Lines, Line{Pay: payers[0].Code})
	}
	return v, nil
}

// keep keeps a visit. What is signed is never lost to a form that was on its way
// before.
func (d *Desk) keep(v *Visit) error {
	return d.store.change(func(t *tx) error {
		old, err := t.visit(v.ID)
		if err != nil || old != nil && (old.Reading != nil && v.Reading == nil || old.Work != nil && v.Work == nil) {
			return err
		}
		if len(v.Costs) > 0 {
			if err := t.put(costsBucket, v.Work.Hash, v.Costs); err != nil {
				return err
			}
		}
		for _, p := range v.papers {
			if err := t.keepPaper(v.ID, p); err != nil {
				return err
			}
		}
		return t.put(visitsBucket, v.ID, v)
	})
}

// postCheck keeps what is typed, and shows the page with what the log says to it:
// the script asks for this while somebody types.
func (d *Desk) postCheck(c *call) error {
	v, err := d.typed(c)
	if err != nil {
		return err
	}
	if v.Work != nil {
		return d.showSaved(c, v, nil)
	}
	if v.By == "" {
		v.Account, v.By = c.account.No, c.account.Name
	}
	if v.VIN+v.KM != "" || v.worked() {
		if err := d.keep(v); err != nil {
			return err
		}
	}
	return d.showVisit(c, http.StatusOK, v, nil)
}

// postVisit signs and sends what was typed, as one act: the same form again is the
// same visit.
func (d *Desk) postVisit(c *call) error {
	v, err := d.typed(c)
	if err != nil {
		return err
	}
	if v.Work != nil || v.Reading != nil && !v.worked() {
		c.to("/visit/" + v.ID)
		return nil
	}
	seen := c.r.PostForm["seen"]
	ask, bad, err := d.enter(c.r.Context(), c.account, v, func(w warning) bool { return slices.Contains(seen, w.Seen) })
	switch {
	case err != nil:
		return err
	case ask != nil:
		d.showView(c, http.StatusUnprocessableEntity, ask)
		return nil
	case len(bad) > 0:
		return d.showVisit(c, http.StatusUnprocessableEntity, v, bad)
	}
	c.to("/visit/" + v.ID)
	return nil
}

// enter signs a visit and sends it. Before that it may ask about what wasn't seen
// yet, or say what is wrong with the work, by its field.
func (d *Desk) enter(ctx context.Context, a *Account, v *Visit, seen func(warning) bool) (ask *visitView, bad wrong, err error) {
	v.Account, v.By = a.No, a.Name
	if err := d.keep(v); err != nil {
		return nil, nil, err
	}
	if v.Reading == nil {
		view, err := d.look(ctx, a, v)
		if err != nil {
			return nil, nil, err
		}
		if len(view.Wrong) > 0 || view.NoKey || slices.ContainsFunc(view.Warnings, func(w warning) bool { return !seen(w) }) {
			return view, nil, nil
		}
		for _, w := range view.Warnings {
			code, _, _ := strings.Cut(w.Seen, " ")
			if !slices.Contains(v.Confirmed, code) {
				v.Confirmed = append(v.Confirmed, code)
			}
		}
		v.Vehicle, _ = vehicleOf(v.VIN) // look has found nothing wrong with it
		if view.Car != nil {
			v.Car = view.Car.Name
		}
	}
	signed, bad, err := d.signOnce(ctx, a, v)
	if err != nil || len(bad) > 0 {
		return nil, bad, err
	}
	if err := d.send(ctx, signed); err != nil {
		return nil, nil, err
	}
	d.wrote(a, "took a car in", signed.Plain())
	return nil, nil, nil
}

// Enter takes a car in for a program, as a person does on the page; warnings count as
// seen. Without lines the car stays in the workshop.
func (d *Desk) Enter(ctx context.Context, a *Account, vin, mileage string, lines ...Line) error {
	id, err := record.NewUUIDv7(d.cfg.Now(), rand.Reader)
	if err != nil {
		return err
	}
	v := &Visit{ID: id, Began: d.cfg.Now(), VIN: vin, KM: mileage, Unit: d.unit(ctx), Lines: lines}
	ask, bad, err := d.enter(ctx, a, v, func(warning) bool { return true })
	if ask != nil {
		bad = ask.Wrong
	}
	for field, what := range bad {
		return fault.New("field", field, what)
	}
	if ask != nil {
		return fault.New("key_unknown", "", "the log doesn't know the record key of account "+a.Actor())
	}
	return err
}

// signOnce signs what isn't signed yet and keeps it, before anybody hears of it.
// With bad nothing is signed: reading and work go together.
func (d *Desk) signOnce(ctx context.Context, a *Account, v *Visit) (out *Visit, bad wrong, err error) {
	d.firm(ctx) // asked for before others have to wait
	d.saving.Lock()
	defer d.saving.Unlock()
	kept, err := d.keptVisit(v.ID)
	if err != nil {
		return nil, nil, err
	}
	if kept.Work != nil || kept.Reading != nil && !v.worked() {
		return kept, nil, nil // somebody pressed twice
	}
	papers, err := d.papersOf(v.ID)
	if err != nil {
		return nil, nil, err
	}
	papers = slices.DeleteFunc(papers, func(p *Paper) bool { return p.Leaf != "" })
	signed := *v
	signed.papers = papers
	if signed.Reading = kept.Reading; signed.Reading == nil {
		arrival := papers
		if v.worked() { // they belong to the work
			arrival = nil
		}
		if signed.Reading, err = d.signReading(ctx, a, v, v.Vehicle, arrival...); err != nil {
			return nil, nil, err
		}
	}
	if v.worked() {
		signed.Order = orderNo(v)
		if signed.Work, signed.Costs, bad, err = d.signWork(ctx, a, &signed, papers); len(bad) > 0 || err != nil {
			return v, bad, err
		}
	}
	signed.Queued = false
	return &signed, nil, d.keep(&signed)
}

// orderNo numbers an order by its day and the random end of its id.
func orderNo(v *Visit) string { return v.Began.UTC().Format("060102") + "-" + v.ID[len(v.ID)-5:] }

// A person waits so long for the log, and less when it is known to be out of reach.
const (
	waitForLog  = 5 * time.Second
	waitForNone = 300 * time.Millisecond
)

// send queues what was signed, and waits a moment for the log.
func (d *Desk) send(ctx context.Context, v *Visit) error {
	wait := waitForLog
	if d.line.down.Load() {
		wait = waitForNone
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	_, err := d.sender.Send(ctx, v.notes()...)
	d.cars.forget()
	if err != nil {
		return err
	}
	select {
	case d.papersWait <- struct{}{}:
	default:
	}
	v.Queued, v.papers = true, nil
	return d.keep(v)
}

// queueAgain queues what a crash kept from the outbox.
func (d *Desk) queueAgain() error {
	var lost []*Visit
	err := d.store.read(func(t *tx) error {
		return t.each(visitsBucket, func(_ string, open func(any) error) error {
			v := new(Visit)
			err := open(v)
			if !v.Queued && v.Reading != nil {
				lost = append(lost, v)
			}
			return err
		})
	})
	for _, v := range lost {
		if err == nil {
			_, err = d.queue.Add(v.notes()...)
		}
		if v.Queued = true; err == nil {
			err = d.keep(v)
		}
	}
	return err
}

// showVisit shows the page with what was typed. While nothing is typed in a field,
// nothing is wrong with it.
func (d *Desk) showVisit(c *call, status int, v *Visit, bad wrong) error {
	view, err := d.look(c.r.Context(), c.account, v)
	if err != nil {
		return err
	}
	if v.VIN == "" {
		delete(view.Wrong, "vin")
	}
	if v.KM == "" {
		delete(view.Wrong, "km")
	}
	for field, what := range bad {
		view.Wrong[field] = what
	}
	d.showView(c, status, view)
	return nil
}

func (d *Desk) showView(c *call, status int, view *visitView) {
	ctx := c.r.Context()
	for len(view.Lines) < firstLines {
		view.Lines = append(view.Lines, Line{Pay: payers[0].Code})
	}
	if view.Car != nil && view.Car.Last != nil && view.KM == "" { // the dashboard goes on as it did
		view.Unit = view.Car.Last.Unit
	}
	papers, err := d.papersOf(view.ID)
	view.Papers = slices.DeleteFunc(papers, func(p *Paper) bool { return p.Leaf != "" })
	if err != nil {
		d.cfg.Log.Error("photos and papers can't be listed", "err", err)
	}
	waiting, err := d.queue.Pending()
	if err != nil {
		d.cfg.Log.Error("what waits can't be read", "err", err)
	}
	view.NoLine, view.Waiting = d.line.down.Load(), len(waiting)
	view.Currency, view.Payers, view.Prices, view.Member = d.currency(ctx), payers, c.account.prices(), d.cfg.Member
	for _, w := range works {
		view.Works = append(view.Works, w.Text)
	}
	d.show(c, status, "visit", frame{Title: "A car comes in", Place: "visit"}, view)
}

// savedView says what became of a visit.
type savedView struct {
	*Visit
	Wrong   wrong
	Typed   string // as the right mileage
	Waits   bool
	Refused []*client.ErrorBody
	Prices  bool
	Papers  int
	Slip    bool // it can be put right here
	Opens   bool // this account may open cases
}

func (d *Desk) showSaved(c *call, v *Visit, bad wrong) error {
	view := savedView{Visit: v, Wrong: bad, Typed: c.r.PostFormValue("km"), Prices: c.account.prices()}
	papers, err := d.papersOf(v.ID)
	if err != nil {
		return err
	}
	view.Papers = len(papers)
	view.Slip = d.ownSlip(v)
	view.Opens = slices.Contains(opens, c.account.Role)
	v.Reading.At = d.local(c.r.Context(), v.Reading.At)
	for _, s := range []*Signed{v.Reading, v.Work} {
		if s == nil {
			continue
		}
		it, err := d.queue.Find(s.Hash)
		if err != nil {
			return err
		}
		view.Waits = view.Waits || it.State == outbox.Pending
		if it.State == outbox.Refused {
			view.Refused = append(view.Refused, it.Error)
		}
	}
	view.Slip = view.Slip && !view.Waits && len(view.Refused) == 0
	d.show(c, bad.status(), "saved", frame{Title: "Saved", Place: "visit"}, view)
	return nil
}
