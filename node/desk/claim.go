package desk

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// openView is the page on which somebody opens a case about a car.
type openView struct {
	*car
	Do    *deed
	Form  *Form
	Wrong wrong
}

// openers make the form of each kind of case that is opened at the desk.
var openers = map[string]func(*Desk, *call, *car, *Form) (*deed, error){"claim": (*Desk).claimForm, "wrong": (*Desk).wrongForm, "dispute": (*Desk).disputeForm}

// opening finds the car and the form; f is what was typed into it, nil for nothing.
func (d *Desk) opening(c *call, f *Form) (*car, *deed, error) {
	subject, err := vehicleOf(c.r.PathValue("vin"))
	build := openers[c.r.PathValue("what")]
	if err != nil || build == nil {
		return nil, nil, errNoPage
	}
	v, err := d.car(c.r.Context(), subject, "workshop")
	if err != nil {
		return nil, nil, err
	}
	if v.history.Known == nil {
		return nil, nil, fault.New("no_access", "", "Not all of this car’s history is shown to you.").WithHint("Take it in first: then its whole history is.")
	}
	do, err := build(d, c, v, f)
	if err == nil {
		do.ID = d.newID()
	}
	return v, do, err
}

func (d *Desk) getOpening(c *call) error {
	f, err := d.typedBefore(c)
	if err != nil {
		return err
	}
	v, do, err := d.opening(c, f)
	if err != nil {
		return err
	}
	d.showOpening(c, http.StatusOK, openView{v, do, f, nil})
	return nil
}

func (d *Desk) showOpening(c *call, status int, v openView) {
	d.show(c, status, "open", frame{Title: v.Do.Title, Place: "cases"}, v)
}

func (d *Desk) postOpening(c *call) error {
	f, bad, err := d.readForm(c, c.account)
	if err != nil || c.typing() {
		return err
	}
	v, do, err := d.opening(c, f)
	if err != nil {
		return d.keptFor(c, f, err)
	}
	if f.Values.Has("more") {
		d.showOpening(c, http.StatusOK, openView{v, do, f, nil})
		return nil
	}
	if len(bad) == 0 {
		if bad, err = d.carryOut(c, f, "vehicle/"+v.Vehicle, "", do); err != nil {
			return d.keptFor(c, f, err)
		}
	}
	if len(bad) > 0 {
		d.showOpening(c, http.StatusUnprocessableEntity, openView{v, do, f, bad})
		return nil
	}
	c.to(fmt.Sprintf("/cases/%s/%s", v.Link(), f.Case))
	return nil
}

// claimLines are offered at first.
const claimLines = 2

// claimForm claims work on warranty. What is free, and why, stands beside each group of
// parts; what was entered at a visit is filled in.
func (d *Desk) claimForm(c *call, v *car, f *Form) (*deed, error) {
	ctx := c.r.Context()
	visit, err := d.cameFrom(c, v)
	if err != nil {
		return nil, err
	}
	photos, err := d.photosOf(visit)
	if err != nil {
		return nil, err
	}
	do := &deed{Name: "claim", Title: "Claim on warranty", Button: "Send the claim", After: "The maker sees it at once, with its papers."}
	do.Facts = v.facts("")
	today := d.local(ctx, d.cfg.Now()).Format(time.DateOnly)
	groups := []option{{"", "Which part?"}}
	for _, cover := range v.meaning.Answers.Covers {
		for _, g := range slices.Concat(cover.Groups, cover.Exclusions) {
			free, why := paysFor(v.meaning.Answers.Covers, g)
			o := option{g, fmt.Sprintf("%s: %s (%s)", plainCode(g), map[bool]string{true: "free", false: "paid"}[free], why)}
			if !slices.Contains(groups, o) {
				groups = append(groups, o)
			}
		}
	}
	groups = append(groups, option{"other", "Something else: paid (no cover names it)"})
	do.Asks = []ask{{Name: "broken", Kind: "letter", Text: "What is broken, and how does it show?", Why: "the maker decides by it", Must: true}}
	lines := slices.DeleteFunc(slices.Clone(visit.Lines), func(l Line) bool { return l.empty() || l.Pay == "customer" || l.Pay == "campaign" })
	rows := max(claimLines, len(lines))
	for f != nil && f.Values.Has("work"+strconv.Itoa(rows)) {
		rows++
	}
	if f != nil && f.Values.Has("more") {
		rows = min(rows+1, mostLines)
	}
	do.More = "+ One more line"
	for i := range rows {
		l := Line{}
		if i < len(lines) {
			l = lines[i]
		}
		n := strconv.Itoa(i)
		do.Asks = append(do.Asks, ask{Name: "work" + n, Kind: "line", Text: "Work or part", Value: l.Work, Must: i == 0, Row: true},
			ask{Name: "group" + n, Kind: "select", Text: "Cover", Options: groups, Must: i == 0, Row: true}, ask{Name: "price" + n, Kind: "money", Text: "Price, " + d.currency(ctx), Value: l.Price, Must: i == 0, Row: true})
	}
	last, failed := v.lastOwn(d.cfg.Member), today
	if visit.Reading != nil {
		last, failed = visit.Reading.Hash, d.local(ctx, visit.Reading.At).Format(time.DateOnly)
	}
	do.Asks = append(do.Asks,
		ask{Name: "failed", Kind: "date", Text: "Failed on", Value: failed, Must: true},
		ask{Name: "order", Kind: "line", Text: "Your order", Value: visit.Order, Must: true})
	if len(photos) > 0 {
		do.Asks = append(do.Asks, ask{Name: "along", Kind: "check", Text: fmt.Sprintf("Photos of the visit: %d", len(photos)), Value: "yes", Options: []option{{"yes", "They go along"}}})
		do.bring = func(f *Form) (wrong, error) { return d.bringPhotos(ctx, visit, photos, f) }
	}
	do.Asks = append(do.Asks,
		ask{Name: "file:photo", Kind: "file", Paper: "photo", Text: "Photo", Why: "the maker sees what is broken", Must: len(photos) == 0},
		ask{Name: "file:specialist_report", Kind: "file", Paper: "specialist_report", Text: "Specialist’s report", Why: "needed if the maker is to send parts"},
		ask{Name: "parts", Kind: "check", Text: "Parts", Options: []option{{"yes", "The maker is to send the parts"}}})
	do.enter = func(a typed) ([]entry, wrong) {
		if last == "" {
			return nil, wrong{"": "This car has no mileage yet: take it in first."}
		}
		if !a.has("photo") {
			return nil, wrong{"file:photo": "This is needed."}
		}
		e := entry{Type: "warranty.claim/1", Letters: letters("application", a.text("broken"))}
		if a.text("parts") != "" {
			if !a.has("specialist_report") {
				return nil, wrong{"file:specialist_report": "For parts the maker needs what a specialist found."}
			}
			e.Letters["defect_report"] = a.text("broken")
		}
		var lines []jcs.Value
		for i := range rows {
			n := strconv.Itoa(i)
			work, group, price := a.text("work"+n), a.text("group"+n), a.text("price"+n)
			if work+price == "" {
				continue
			}
			amount, err := typedMoney(price, d.currency(ctx))
			switch {
			case len(work) > 120 || work == "":
				return nil, wrong{"work" + n: "What is it? 120 letters at most."}
			case err != nil || amount == "":
				return nil, wrong{"price" + n: "An amount such as 312.40."}
			case group == "":
				return nil, wrong{"group" + n: "Which part is it about?"}
			}
			e.Costs = append(e.Costs, cost{"cost", amount, len(lines)})
			lines = append(lines, jcs.Make(text("correction", work), text("pay", "warranty"), text("work_type", group)))
		}
		if a.text("failed") > today {
			return nil, wrong{"failed": "This day is still to come."}
		}
		e.Body = jcs.Make(text("failure_date", a.text("failed")), text("for", "owner"), jcs.Field{Name: "lines", Value: jcs.Array(lines...)}, text("order_no", a.text("order")),
			jcs.Field{Name: "parts_requested", Value: jcs.Boolean(a.text("parts") != "")}, text("reading_ref", last), jcs.Field{Name: "version", Value: jcs.Number(1)})
		return []entry{e}, nil
	}
	return do, nil
}

// lastOwn is the newest reading of a member, or else of anybody.
func (v *car) lastOwn(member string) string {
	found, own := "", false
	for _, r := range v.meaning.Judgement.Readings {
		if is := r.Author == member; is || !own {
			found, own = r.Hash, own || is
		}
	}
	return found
}

// counted lists the car's readings, the newest first, as choices.
func (v *car) counted(ctx context.Context, d *Desk) (all []option) {
	readings := slices.Clone(v.meaning.Judgement.Readings)
	slices.SortStableFunc(readings, func(a, b judge.Reading) int { return cmp.Compare(b.Seconds, a.Seconds) })
	for _, r := range readings {
		if r.Status == judge.Unreadable || r.Status == judge.NoOdometer {
			continue
		}
		n := r.Effective
		words := judge.Mileage(n.Unit, judge.Length(n.Unit)*n.Value) + ", " + dayText(n.EventTime[:min(10, len(n.EventTime))]) + ", " + d.member(ctx, r.Author).LegalName
		if r.Named {
			words += ": probably typed wrongly"
		}
		all = append(all, option{r.Hash, words})
	}
	return all
}

// wrongForm asks for a mileage to be put right.
func (d *Desk) wrongForm(c *call, v *car, _ *Form) (*deed, error) {
	visit, err := d.cameFrom(c, v)
	if err != nil {
		return nil, err
	}
	do := &deed{Name: "wrong", Title: "Put a mileage right", Button: "Send it",
		After: "Your own entry of the last 24 hours is put right at once. All else the maker decides, by what you attach. What was typed first stays in sight."}
	do.Asks = []ask{{Name: "target", Kind: "pick", Text: "Which one was typed wrongly?", Options: v.counted(c.r.Context(), d), Value: visit.readingHash(), Must: true},
		{Name: "km", Kind: "km", Text: "It was", Why: "as the dashboard showed it"},
		{Name: "other", Kind: "check", Text: "Or is it of another car?", Options: []option{{"yes", "Another car was read: this mileage isn’t this car’s"}}},
		{Name: "file:proof", Kind: "file", Paper: "proof", Text: "What shows it", Why: "an invoice, or a photo of the dashboard; your own entry of today needs none"},
		{Name: "say", Kind: "letter", Text: "How did it come about?", Why: "optional"}}
	do.enter = func(a typed) ([]entry, wrong) {
		i := slices.IndexFunc(v.meaning.Judgement.Readings, func(r judge.Reading) bool { return r.Hash == a.text("target") })
		if i < 0 {
			return nil, wrong{"target": "Which one?"}
		}
		r := &v.meaning.Judgement.Readings[i]
		was, other := r.Effective, a.text("other") != ""
		is, unit, err := (&Visit{KM: a.text("km"), Unit: was.Unit}).mileage()
		if !other && (err != nil || unit != was.Unit || is == was.Value) {
			return nil, wrong{"km": "Another number than before, such as 84,210."}
		}
		own := r.Author == d.cfg.Member
		if at, err := record.ParseTime(r.Entered.EventTime); !a.has("proof") && (!own || err == nil && d.cfg.Now().Sub(at) > slipEnds) {
			return nil, wrong{"file:proof": "This entry is older than a day, or another firm’s: the maker needs something that shows it."}
		}
		claim, field, why := jcs.Make(jcs.Field{Name: "value", Value: jcs.Number(is)}), "value", slipOf(was.Value, is)
		if other {
			claim, field, why = jcs.Make(), "vehicle", "wrong_vehicle"
		}
		body := jcs.Make(jcs.Field{Name: "claim", Value: claim}, text("field", field), text("for", "self"),
			text("noticed_by", map[bool]string{true: "author", false: "other"}[own]), text("reason", why), text("target", r.Hash))
		if after := v.decidedLast(r.Hash); after != "" {
			body = body.With("after", jcs.Text(after))
		}
		return []entry{{Type: "correction.requested/1", Body: body, Letters: letters("message", a.text("say"))}}, nil
	}
	return do, nil
}

// decidedLast is the newest decision about a reading, by its leaf hash; "" if there is none.
func (v *car) decidedLast(reading string) string {
	var last cases.Decision
	for _, s := range v.meaning.Cases {
		for _, d := range s.Decisions {
			if slices.Contains(s.Targets, reading) && (last.Hash == "" || d.Index > last.Index) {
				last = d
			}
		}
	}
	return last.Hash
}

// disputeForm opens a dispute before an arbitrator.
func (d *Desk) disputeForm(c *call, v *car, _ *Form) (*deed, error) {
	ctx := c.r.Context()
	visit, err := d.cameFrom(c, v)
	if err != nil {
		return nil, err
	}
	d.firm(ctx) // the members are known then
	var arbitrators []option
	d.mu.Lock()
	for _, m := range d.members {
		if slices.Contains(m.Kinds, "ARB") && m.Suspended == nil && m.Name != d.cfg.Member {
			arbitrators = append(arbitrators, option{m.Name, m.LegalName})
		}
	}
	d.mu.Unlock()
	slices.SortFunc(arbitrators, func(a, b option) int { return strings.Compare(a.Text, b.Text) })
	do := &deed{Name: "dispute", Title: "Open a dispute", Button: "Open the dispute", After: "Whoever made the entries answers first. Then the arbitrator says of each one whether it is true."}
	do.Asks = []ask{{Name: "claim", Kind: "pick", Text: "What is wrong?", Options: disputes, Must: true},
		{Name: "targets", Kind: "check", Text: "Which entries?", Options: v.counted(ctx, d), Value: visit.readingHash(), Must: true},
		{Name: "say", Kind: "letter", Text: "What happened?", Why: "the arbitrator decides by it", Must: true},
		{Name: "file:contract", Kind: "file", Paper: "contract", Text: "Contract, photo or another paper", Why: "what shows it"},
		{Name: "for", Kind: "pick", Text: "For whom?", Options: []option{{"buyer", "The buyer"}, {"owner", "The owner"}, {"fleet", "A fleet"}, {"self", "Ourselves"}}, Must: true},
		{Name: "arbitrator", Kind: "select", Text: "Who is to decide?", Options: arbitrators, Must: true}}
	do.enter = func(a typed) ([]entry, wrong) {
		return []entry{{Type: "dispute.opened/1", Letters: letters("claim", a.text("say")), Body: jcs.Make(text("arbitrator", a.text("arbitrator")), text("claim", a.text("claim")),
			text("for", a.text("for")), text("remedy", "that the true mileage counts"), jcs.Field{Name: "targets", Value: jcs.Texts(a.Values["targets"])})}}, nil
	}
	return do, nil
}
