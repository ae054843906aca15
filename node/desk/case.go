package desk

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer/sketch"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// caseView is the page of one case. What may be done in it, and by whom, is what
// verify/cases says.
type caseView struct {
	*car
	Case    *cases.Status
	About   string // what the case is, in small
	Heading string
	Steps   []caseStep
	Wait    *waiting
	Talk    []said
	Plot    *sketch.Plot
	Paces   []pace // of a dispute
	Form    *Form
	Wrong   wrong
	Typed   []string // before, for what the case doesn't ask any more
	Do      *deed    // the one next thing
	Others  []*deed  // what may be said or asked for besides
	Experts []string

	desk     *Desk
	account  *Account
	now      time.Time
	currency string
	records  []*record.Record // of the case, in the order of the log
	amounts  map[string]string
}

// caseStep is one on the way of a case.
type caseStep struct {
	Text string
	Done bool
	Now  bool
}

// waiting says what the case waits for, and until when.
type waiting struct {
	Mine   bool
	Says   string
	Who    string // who may, if it is another
	Due    *deadline
	Appeal *deadline // until when this account may appeal instead
}

// deadline is a moment, with the days that it comes from.
type deadline struct {
	At   time.Time
	Late bool
	Days string
}

// pace is how a car went on to one reading from the one before.
type pace struct {
	KM, Day, By, Since string
	First              string // what was entered, where another mileage counts
	Disputed           bool
}

// actor is an account as cases know it.
func (d *Desk) actor(ctx context.Context, a *Account) *cases.Actor {
	m := d.firm(ctx)
	if role := a.Role.OnTheLog(); role != "" && !slices.Contains(m.Roles[a.Actor()], role) {
		d.learnMembers(ctx) // it may have been granted a moment ago
		m = d.firm(ctx)
	}
	who := &cases.Actor{Party: cases.Party{Member: d.cfg.Member, Actor: a.Actor()}, Kinds: m.Kinds, Roles: m.Roles[a.Actor()]}
	if m.Suspended != nil {
		who.Kinds = nil
	}
	return who
}

// turn is what an account may do in a case: what the log lets it, and its role here.
func (a *Account) turn(who *cases.Actor, s *cases.Status, makers []string, now time.Time) cases.Turn {
	t := s.Turn(who, makers, now.UnixMilli())
	for _, list := range []*[]cases.Possible{&t.Next, &t.Also, &t.Later} {
		*list = slices.DeleteFunc(*list, func(p cases.Possible) bool { return !a.sends(p.Type) })
	}
	return t
}

// caseAt finds a case and its car.
func (d *Desk) caseAt(c *call) (*car, *cases.Status, error) {
	subject, err := vehicleOf(c.r.PathValue("vin"))
	if err != nil {
		return nil, nil, errNoPage
	}
	d.cars.drop(subject) // a case goes on at other desks too
	v, err := d.carOrPart(c.r.Context(), subject)
	if err != nil {
		return nil, nil, err
	}
	for i := range v.meaning.Cases {
		if s := &v.meaning.Cases[i]; s.Case == c.r.PathValue("case") {
			return v, s, nil
		}
	}
	return nil, nil, errNoPage
}

// carOrPart is a car or, for who may not read it, as much of it as the member's own
// cases are about.
func (d *Desk) carOrPart(ctx context.Context, subject string) (*car, error) {
	v, err := d.car(ctx, subject, "workshop")
	if err == nil && v.history.Known != nil || err != nil && !mayNot(err) {
		return v, err
	}
	var own *client.Vehicle
	err = d.line.ask(ctx, func(ctx context.Context, c *client.Client) (err error) {
		own, err = c.Vehicle(ctx, subject, d.cfg.Member)
		return err
	})
	if err != nil {
		return nil, err
	}
	return d.meant(ctx, subject, own.Answer)
}

func (d *Desk) getCase(c *call) error {
	v, s, err := d.caseAt(c)
	if err != nil {
		return err
	}
	f, err := d.typedBefore(c)
	if err != nil {
		return err
	}
	view, err := d.caseView(c, v, s)
	if err != nil {
		return err
	}
	d.showCase(c, http.StatusOK, view, f, nil)
	return nil
}

// typedBefore is the form that somebody was typing when their session ended; nil if
// there is none.
func (d *Desk) typedBefore(c *call) (*Form, error) {
	f, err := d.keptForm(c.r.FormValue("typed"))
	if f == nil || f.On || f.Path != c.r.URL.Path || f.Account != c.account.No && f.Account != 0 {
		return nil, err
	}
	return f, err
}

// newID names a form that nobody has typed into.
func (d *Desk) newID() string {
	id, err := record.NewUUIDv7(d.cfg.Now(), rand.Reader)
	if err != nil {
		panic(err) // the system has no random numbers
	}
	return id
}

// postCase does what somebody may do in the case.
func (d *Desk) postCase(c *call) error {
	f, bad, err := d.readForm(c, c.account)
	if err != nil || c.typing() {
		return err
	}
	v, s, err := d.caseAt(c)
	if err != nil {
		return d.keptFor(c, f, err)
	}
	var do *deed
	var view *caseView
	if !f.On {
		if view, err = d.caseView(c, v, s); err != nil {
			return d.keptFor(c, f, err)
		}
	}
	if !f.On && len(bad) == 0 {
		if do = view.deed(f.Values.Get("do")); do == nil && f.Notes == nil {
			return d.keptFor(c, f, fault.New("case_moved", "", "The case has gone on since you opened it.").WithHint("Look at what was said, and decide anew."))
		}
		if bad, err = d.carryOut(c, f, "vehicle/"+v.Vehicle, s.Subject, do); err != nil {
			return d.keptFor(c, f, err)
		}
	}
	if len(bad) > 0 {
		d.showCase(c, http.StatusUnprocessableEntity, view, f, bad)
		return nil
	}
	if do != nil && do.Opens { // there it goes on
		c.to("/cases/" + v.Link() + "/" + f.Case)
		return nil
	}
	c.to(c.r.URL.EscapedPath())
	return nil
}

// keptFor says why a form didn't go in, and leads back to it: what was typed is kept.
func (d *Desk) keptFor(c *call, f *Form, err error) error {
	says, status := errorView{Says: err.Error(), Do: fault.Hint(err)}, http.StatusUnprocessableEntity
	switch {
	case f.On: // of two records the log took one
		return err
	case noLine(err):
		says, status = errorView{Says: "No line at the moment.", Do: "Send it again in a while."}, http.StatusServiceUnavailable
	case fault.Code(err) == "internal":
		return err
	}
	says.Typed = c.backTo(f)
	d.show(c, status, "error", frame{Title: says.Says}, says)
	return nil
}

func (v *caseView) deed(name string) *deed {
	if v.Do != nil && v.Do.Name == name {
		return v.Do
	}
	if i := slices.IndexFunc(v.Others, func(o *deed) bool { return o.Name == name }); i >= 0 {
		return v.Others[i]
	}
	return nil
}

func (d *Desk) showCase(c *call, status int, view *caseView, f *Form, bad wrong) {
	view.Form, view.Wrong = f, bad
	if f != nil && f.Notes != nil && view.deed(f.Values.Get("do")) == nil { // the log may have it, and its answer was lost
		view.Others = append(view.Others, &deed{Name: f.Values.Get("do"), Title: "What you sent", Button: "Send it again"})
	}
	if f != nil && view.deed(f.Values.Get("do")) == nil { // what it was typed for isn't asked any more
		for name, all := range f.Values {
			if name != "id" && name != "do" && len(all[0]) > 20 {
				view.Typed = append(view.Typed, all[0])
			}
		}
	}
	d.show(c, status, "case", frame{Title: view.Heading, Place: "cases"}, view)
}

func (d *Desk) caseView(c *call, car *car, s *cases.Status) (*caseView, error) {
	ctx := c.r.Context()
	v := &caseView{car: car, Case: s, desk: d, account: c.account, now: d.local(ctx, d.cfg.Now()), amounts: map[string]string{}, currency: d.currency(ctx)}
	for _, e := range car.results {
		r := e.Record
		if r != nil && (verify.Hex(r.Hash) == s.Case || r.Body.Get("case").Str == s.Case) && !slices.ContainsFunc(v.records, func(o *record.Record) bool { return o.Hash == r.Hash }) {
			v.records = append(v.records, r)
		}
	}
	if err := v.talk(ctx); err != nil {
		return nil, err
	}
	v.head()
	v.Steps = stepsOf(s)
	turn := c.account.turn(d.actor(ctx, c.account), s, car.history.Known.Makers, v.now)
	v.offer(turn)
	v.Wait = v.waits(ctx, turn)
	for _, do := range append(v.Others, v.Do) {
		if do != nil {
			do.ID = d.newID()
		}
	}
	if s.Kind == "dispute" || s.Kind == "correction" {
		v.Plot = sketch.Of(car.report(), car.Answer)
		v.Paces = car.paces(ctx, d, s.Targets)
	}
	v.experts()
	return v, nil
}

// waits says what the case waits for: of this account first, else of others.
func (v *caseView) waits(ctx context.Context, mine cases.Turn) *waiting {
	t := awaitedIn(v.Case, mine, v.history.Known.Makers, v.now)
	next := t.step
	if next == nil {
		return nil
	}
	w := &waiting{Mine: t.mine}
	w.Says = v.Case.Todo(next)
	if v.Do != nil && w.Mine {
		w.Says = v.Do.Title
	}
	w.Who = v.desk.whom(ctx, v.Case, next, v.history.Known.Makers)
	if t.due != 0 {
		w.Due = v.deadline(ctx, t.due)
	}
	if t.appeal != 0 {
		w.Appeal = v.deadline(ctx, t.appeal)
	}
	return w
}

// awaited is the step that a case waits for.
type awaited struct {
	step   *cases.Possible // nil for none
	mine   bool
	due    int64 // ms; 0 for no deadline
	appeal int64 // until when this account may appeal instead, ms; 0 if it may not
}

// awaitedIn finds it, given what an account may do. An appeal is no duty, but its time
// runs out: where nothing else is to be done, the case waits for it.
func awaitedIn(s *cases.Status, mine cases.Turn, makers []string, now time.Time) awaited {
	appealOf := func(t cases.Turn) (*cases.Possible, int64) {
		for _, p := range t.Also {
			if p.Until >= now.UnixMilli() {
				return &p, p.Until
			}
		}
		return nil, 0
	}
	appeal, until := appealOf(mine)
	all := s.Turn(nil, makers, now.UnixMilli())
	switch {
	case len(mine.Next) > 0:
		return awaited{step: &mine.Next[0], mine: true, due: mine.Due, appeal: until}
	case appeal != nil:
		return awaited{step: appeal, mine: true, due: until}
	case len(all.Next) > 0:
		return awaited{step: &all.Next[0], due: all.Due}
	case len(all.Later) > 0:
		return awaited{step: &all.Later[0]}
	}
	appeal, until = appealOf(all)
	return awaited{step: appeal, due: until}
}

// whom names the firms that a step is for.
func (d *Desk) whom(ctx context.Context, s *cases.Status, p *cases.Possible, makers []string) string {
	words := s.Whom(p, makers)
	for _, m := range slices.Concat([]string{s.By.Member, s.Arbitrator}, s.Authors, makers) {
		if m != "" {
			words = strings.ReplaceAll(words, m, d.member(ctx, m).LegalName)
		}
	}
	return words
}

// deadline finds the clock that ends at a moment, and tells of its days.
func (v *caseView) deadline(ctx context.Context, end int64) *deadline {
	out := &deadline{At: v.desk.local(ctx, time.UnixMilli(end)), Late: v.now.UnixMilli() > end}
	for i := range v.Case.Clocks {
		t := &v.Case.Clocks[i]
		if t.Target != end {
			continue
		}
		days, off := v.Case.Count(t, v.history.Known.Calendars)
		kind := "days"
		if slices.ContainsFunc(cases.Lookup(v.Case.Kind).Clocks, func(k cases.Clock) bool { return k.Name == t.Name && k.Working }) {
			kind = "working days"
		}
		out.Days = fmt.Sprintf("%d %s after %s", days, kind, v.desk.local(ctx, time.UnixMilli(t.Set)).Format("Monday 2 January"))
		if days == 1 {
			out.Days = strings.Replace(out.Days, "days", "day", 1)
		}
		for n, day := range off {
			at, _ := time.Parse(time.DateOnly, day)
			switch {
			case n == 0:
				out.Days += "; not counted: "
			case n == len(off)-1:
				out.Days += " and "
			default:
				out.Days += ", "
			}
			out.Days += at.Format("Mon 2 January")
		}
	}
	return out
}

// ways are the steps of each kind of case, and how many are done in each state.
var ways = map[string]struct {
	steps []string
	done  map[string]int
}{
	"warranty": {[]string{"Sent", "Taken up", "Decision", "Repair", "Payment"}, map[string]int{"filed": 1, "more_info": 1, "registered": 2, "suspended": 2, "refused": 2,
		"appealed": 2, "approved": 3, "partly": 3, "reported": 4, "payable": 4, "paid": 5, "refused_final": 3}},
	"correction": {[]string{"Asked for", "Decision"}, map[string]int{"requested": 1, "in_force": 2, "rejected": 2}},
	"dispute":    {[]string{"Opened", "Answer", "Decision", "Appeal"}, map[string]int{"opened": 1, "answered": 2, "decided": 3, "appealed": 3, "final": 4}},
	"order":      {[]string{"Asked for", "Ordered", "Sent", "Received"}, map[string]int{"requested": 1, "ordered": 2, "shipped": 3, "received": 4, "refused": 1, "cancelled": 1}},
	"return":     {[]string{"Asked for", "Accepted", "Sent back", "Credited"}, map[string]int{"requested": 1, "accepted": 2, "received": 3, "credited": 4, "refused": 1}},
}

func stepsOf(s *cases.Status) (all []caseStep) {
	way := ways[s.Kind]
	done := way.done[s.State]
	if s.State == "withdrawn" {
		return []caseStep{{Text: way.steps[0], Done: true}, {Text: "Taken back", Done: true}}
	}
	for i, text := range way.steps {
		if !s.Open && i >= max(done, 1) {
			break // it ended there
		}
		all = append(all, caseStep{text, i < done, i == done})
	}
	return all
}

// paces tells how far the car went a day between its readings, newest first.
func (v *car) paces(ctx context.Context, d *Desk, disputed []string) (all []pace) {
	readings := slices.DeleteFunc(slices.Clone(v.meaning.Judgement.Readings), func(r judge.Reading) bool {
		return r.Entered.Unit == "" || r.Status == judge.Unreadable || r.Status == judge.NoOdometer
	})
	slices.SortStableFunc(readings, func(a, b judge.Reading) int { return int(a.Day - b.Day) })
	for i, r := range readings {
		n := r.Effective
		p := pace{KM: judge.Mileage(n.Unit, judge.Length(n.Unit)*n.Value), Day: dayText(n.EventTime[:min(10, len(n.EventTime))]), By: d.member(ctx, r.Author).LegalName, Disputed: slices.Contains(disputed, r.Hash)}
		if first := judge.Mileage(r.Entered.Unit, judge.Length(r.Entered.Unit)*r.Entered.Value); first != p.KM {
			p.First = first
		}
		if i > 0 {
			was := readings[i-1].Effective
			way, days := judge.Length(n.Unit)*n.Value-judge.Length(was.Unit)*was.Value, max(1, r.Day-readings[i-1].Day)
			p.Since = fmt.Sprintf("%s km a day", record.Thousands(way/1_000_000/days))
			if way < 0 {
				p.Since = "less than before by " + record.Thousands(-way/1_000_000) + " km"
			}
		}
		all = append(all, p)
	}
	slices.Reverse(all)
	return all
}

// experts is what an ordinary reader doesn't need.
func (v *caseView) experts() {
	add := func(format string, args ...any) { v.Experts = append(v.Experts, fmt.Sprintf(format, args...)) }
	add("Case %s, in %s", v.Case.Case, v.Case.Subject)
	add("State: %s. Newest record: %s", v.Case.Words, v.Case.Last)
	for _, p := range cases.Next(v.Case) {
		what := p.Type
		if p.Outcome != "" {
			what += ", " + p.Outcome
		}
		add("May come next: %s, by %s", what, p.Who)
	}
}
