package page

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/internal/words"
	"github.com/milepost-log/milepost/verify/render"
)

// entry is one visible or withheld record of the file.
type entry struct {
	No        int // position on the page, counted from 1
	What      string
	Details   []string // further facts from the record
	Happened  string   // event date
	Mileage   string
	Pace      *pace  // average daily distance since the previous reading; nil if unknown
	Author    string // the author's legal name and its member name
	Marks     []string
	Uncounted string // why the verdict did not count the record; "" if it did
	Refused   bool   // the record is invalid
	Withheld  bool
	Facts     facts
	Content   []string // the signed body, split into pieces between which the browser may wrap

	Effective      string // adjusted mileage that replaces Mileage; "" if there is no adjustment
	EffectiveBasis string // why Effective differs from Mileage

	hash string
	res  *verify.Result
	rec  *record.Record
}

// part is one of the vehicle's histories, in event order.
type part struct {
	Heading string
	Paces   bool // true if Pace is set for at least one entry
	Records []*entry
}

// numberEntries describes the records, groups them by history and numbers them consecutively. The vehicle history
// comes first.
func numberEntries(r *reporter) (parts []part) {
	for i := range r.report.Results {
		e := entryOf(r, &r.report.Results[i])
		r.entries = append(r.entries, e)
		r.byHash[e.hash] = cmp.Or(r.byHash[e.hash], e)
	}
	if r.meaning != nil {
		setPaces(r)
		setEffectiveMileage(r)
	}
	position := map[string]int{}
	for _, ownHistory := range []bool{true, false} {
		for _, e := range r.entries {
			subject := e.res.Subject
			if strings.HasPrefix(subject, "vehicle/") != ownHistory {
				continue
			}
			if _, ok := position[subject]; !ok {
				position[subject], parts = len(parts), append(parts, part{Heading: partHeading(r, subject)})
			}
			p := &parts[position[subject]]
			p.Records, p.Paces = append(p.Records, e), p.Paces || e.Pace != nil
		}
	}
	no := 0
	for _, p := range parts {
		slices.SortStableFunc(p.Records, func(a, b *entry) int { return render.Happened(*a.res).Compare(render.Happened(*b.res)) })
		for _, e := range p.Records {
			no++
			e.No = no
		}
	}
	return parts
}

func partHeading(r *reporter, subject string) string {
	if class, _, _ := strings.Cut(subject, "/"); locale.Has("table.part." + class) {
		return r.Code("table.part", class)
	}
	return r.T("table.other_part", "subject", clean(subject))
}

func entryOf(r *reporter, res *verify.Result) *entry {
	e := &entry{hash: verify.Hex(res.Hash), res: res, rec: res.Record}
	logged := r.T("entry.logged", "time", utc(res.Time), "index", r.Number(int64(res.Index)))
	if e.rec == nil {
		e.What, e.Withheld, e.Happened = r.T("table.hidden", "date", words.LogDay(res.Time)), true, "–"
		e.Facts.add(r.T("entry.log_time"), logged)
		e.Facts.add(r.T("entry.verdict"), r.T("entry.withheld"))
	} else {
		e.describe(r)
		e.addFacts(r, logged)
	}
	e.Facts.addMono(r.T("entry.hash"), e.hash)
	e.Facts.add(r.T("entry.timestamp"), timestampOf(r, res))
	return e
}

// describe fills in the entry's row of the history table.
func (e *entry) describe(r *reporter) {
	rec := e.rec
	described := rec.Describe(string(r.Language))
	if v := rec.Vehicle(); v != "" && strings.HasPrefix(e.res.Subject, "campaign/") { // a campaign covers many vehicles
		described.Title = r.Labelled(described.Title, strings.TrimPrefix(v, "vehicle/"))
	}
	e.What, e.Mileage = unbroken(heading(described.Title)), unbroken(mileageOf(r, rec))
	for _, detail := range described.Details {
		e.Details = append(e.Details, unbroken(heading(detail)))
	}
	e.Content = strings.SplitAfter(clean(string(rec.Body.Bytes())), ",") // break lines only after commas, never within a number
	e.Happened, e.Author = rec.EventTime.Format(time.DateOnly), clean(rec.Author)
	if e.res.Author != nil {
		e.Author = r.Remarked(clean(e.res.Author.LegalName), e.Author)
	}
	e.Refused, e.Uncounted = e.res.Verdict.Refused(), unbroken(clean(r.uncounted[e.hash]))
}

// addFacts fills in the entry's section of "Each record in full".
func (e *entry) addFacts(r *reporter, logged string) {
	rec, res := e.rec, e.res
	e.Facts.add(r.T("entry.type"), cmp.Or(r.When(rec.Def == nil, "entry.unknown_type", "type", rec.Type), rec.Type))
	e.Facts.add(r.T("entry.happened"), r.happened(rec))
	e.Facts.add(r.T("entry.log_time"), logged)
	e.Facts.add(r.T("entry.delay"), delay(r, res))
	e.Facts.add(r.T("entry.signed"), utc(rec.Captured.UnixMilli()))
	e.Facts.add(r.T("entry.author"), e.Author)
	e.Facts.add(r.T("entry.actor"), actorOf(r, res))
	e.Facts.add(r.T("entry.key"), keyOf(r, res.Key))
	e.Facts.add(r.T("entry.verdict"), heading(r.Labelled(validity(r, res.Verdict), res.Reason)))
	e.Facts.add(r.T("entry.note"), e.Uncounted)
	for _, remark := range remarksOn(r, e) {
		e.Marks = append(e.Marks, remark.brief)
		e.Facts.add(r.T("entry.note"), remark.long)
	}
	for i, a := range rec.Attachments() {
		digest := cmp.Or(r.When(a.Salted, "entry.salted", "digest", a.Digest), "SHA-256 "+a.Digest)
		e.Facts.addMono(r.T("entry.attachment", "number", strconv.Itoa(i+1)),
			locale.List(r.Code("code", a.Kind), a.MediaType, r.Plural("report.bytes", a.Bytes), digest))
	}
	for _, c := range rec.Commitments() {
		e.Facts.addMono(r.T("entry.commitment"), r.Labelled(r.Code("code", c.Field), c.Commitment))
	}
	e.Facts.addMono(r.T("entry.id"), rec.ID)
}

// mileageOf formats the reading that a record contains or quotes in the reader's unit, adding the original if it was
// converted. It returns "" if there is none.
func mileageOf(r *reporter, rec *record.Record) string {
	reading := recbody.ReadingIn(rec.Type, rec.Body)
	if rec.Def == nil || !reading.HasValue {
		return ""
	}
	value, unit := reading.Value, reading.Unit
	mileage, entered := r.Mileage(value, unit), locale.Distance{Value: value, Unit: unit}.Format(r.Language)
	return cmp.Or(r.When(mileage != entered, "table.converted", "mileage", mileage, "entered", entered), mileage)
}

func actorOf(r *reporter, res *verify.Result) string {
	actor := res.Record.Actor
	if actor == "" {
		return r.T("entry.actor.none")
	}
	var roles string
	if res.Author != nil {
		roles = locale.List(res.Author.Roles[actor]...)
	}
	return r.Remarked(locale.List(actor, r.When(roles != "", "entry.actor.roles", "roles", roles)), r.T("entry.actor.named"))
}

// delaySeconds returns the time from a record's event to its log time.
func delaySeconds(res *verify.Result) int64 {
	happened := res.Record.EventTime
	if res.Record.Precision == "date" { // measure from the end of the day
		happened = happened.AddDate(0, 0, 1)
	}
	return int64(time.UnixMilli(res.Time).Sub(happened) / time.Second)
}

// delay formats the result of delaySeconds for display.
func delay(r *reporter, res *verify.Result) string {
	seconds := delaySeconds(res)
	switch {
	case seconds > 0 && res.Record.Precision == "date":
		return r.T("entry.delay.after_day", "delay", r.span(seconds))
	case seconds > 0:
		return r.T("entry.delay.after", "delay", r.span(seconds))
	case res.Record.Precision == "date" && !res.Record.EventTime.After(time.UnixMilli(res.Time)):
		return r.T("entry.delay.same_day")
	case seconds == 0:
		return r.T("entry.delay.none")
	}
	return r.T("entry.delay.ahead", "delay", r.span(-seconds))
}

// validities holds the message for each verdict that a disclosed record can have in a file that verifies.
var validities = map[verify.Verdict]string{
	verify.Valid: "validity.valid", verify.KeyLaterRetired: "validity.retired", verify.KeyLaterLost: "validity.lost",
	verify.LaterCompromised: "validity.compromised", verify.UnknownMeaning: "validity.unknown",
}

func validity(r *reporter, verdict verify.Verdict) string {
	return cmp.Or(r.When(validities[verdict] != "", validities[verdict]), string(verdict))
}
