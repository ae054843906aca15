package page

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/render"
)

// entry is one visible or withheld record of the file.
type entry struct {
	No       int // position on the page, counted from 1
	History  string
	What     string
	Details  []string // further facts from the record
	Happened string   // event date
	Mileage  string
	Pace     *pace  // average daily distance since the previous reading; nil if unknown
	Author   string // the author's legal name and its member name
	Marks    []string
	Refused  bool // the record is invalid
	Withheld bool
	Facts    []pair
	Content  []string // the signed body, split into pieces between which the browser may wrap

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

var partHeadings = map[string]string{
	"vehicle":  "History of the vehicle",
	"workshop": "Workshop records: for dealers, the manufacturer and arbitrators",
	"notice":   "Notices by a member: service plans and outages",
	"access":   "Who was given access to the history, and who used it",
}

// entriesOf lists the records in log order. They are numbered later, by partsOf.
func entriesOf(in *Input) (es []*entry) {
	rs := in.Report.Results
	for i := range rs {
		e := entryOf(in, &rs[i])
		e.Facts = append(e.Facts, timestampFact(in.Report, &rs[i])...)
		es = append(es, e)
	}
	return es
}

// partsOf groups the records by history and numbers them consecutively. The vehicle history comes first.
func partsOf(es []*entry) (parts []part) {
	at := map[string]int{}
	for _, class := range []string{"vehicle", ""} {
		for _, e := range es {
			is, _, _ := strings.Cut(e.History, "/")
			if (is == "vehicle") != (class == "vehicle") {
				continue
			}
			n, ok := at[e.History]
			if !ok {
				n, at[e.History] = len(parts), len(parts)
				heading := partHeadings[is]
				if heading == "" {
					heading = "History " + e.History
				}
				parts = append(parts, part{Heading: heading})
			}
			parts[n].Records = append(parts[n].Records, e)
		}
	}
	no := 0
	for i := range parts {
		p := &parts[i]
		slices.SortStableFunc(p.Records, func(a, b *entry) int { return render.Happened(*a.res).Compare(render.Happened(*b.res)) })
		for _, e := range p.Records {
			no++
			e.No = no
			p.Paces = p.Paces || e.Pace != nil
		}
	}
	return parts
}

func entryOf(in *Input, res *verify.Result) *entry {
	e := &entry{History: clean(res.Subject), hash: verify.Hex(res.Hash), res: res, rec: res.Record}
	log := pair{"Log time", utc(res.Time) + ", log index " + record.Thousands(int64(res.Index)), false}
	leaf := pair{"Leaf hash", e.hash, true}
	if e.rec == nil {
		e.What, e.Withheld, e.Happened = "Contents withheld by the file's supplier; entered "+utc(res.Time)[:10], true, "–"
		e.Facts = []pair{log, {"Verdict", "Withheld: the record's existence and log time are proved, but its content is not shown.", false}, leaf}
		return e
	}
	r := e.rec
	what, mileage := render.Describe(r)
	if v := r.Vehicle(); v != "" && strings.HasPrefix(res.Subject, "campaign/") { // a campaign covers many vehicles
		what += ": " + strings.TrimPrefix(v, "vehicle/")
	}
	e.What, e.Mileage = sentenceCase(clean(what)), unbroken(clean(mileageIn(in.Unit, r, mileage)))
	e.Content = strings.SplitAfter(clean(string(r.Body.Bytes())), ",") // break lines only after commas, never within a number
	for _, s := range render.Details(r) {
		e.Details = append(e.Details, sentenceCase(unbroken(clean(s))))
	}
	e.Happened = r.EventTime.Format("2006-01-02")
	e.Author = authorName(res)
	e.Refused = res.Verdict.Refused()
	e.Facts = append(e.Facts,
		pair{"Type", clean(typeOf(r)), false},
		pair{"Happened", happened(r), false},
		log,
		pair{"Delay", delay(res), false},
		pair{"Signed", utc(r.Captured.UnixMilli()), false},
		pair{"Author", e.Author, false},
		pair{"Actor", actorOf(res), false},
		pair{"Key", keyOf(res.Key), false},
		pair{"Verdict", verdictOf(res), false},
	)
	for _, m := range marksOf(in, e) {
		e.Marks = append(e.Marks, m.brief)
		if m.long != "" {
			e.Facts = append(e.Facts, pair{"Note", m.long, false})
		}
	}
	for i, a := range r.Attachments() {
		hidden := "SHA-256 "
		if a.Salted {
			hidden = "commitment "
		}
		e.Facts = append(e.Facts, pair{fmt.Sprintf("Attachment %d", i+1), words(a.Kind) + ", " + clean(a.MediaType) + ", " + count(a.Bytes, "byte") + ", " + hidden + a.Digest, true})
	}
	for _, c := range r.Commitments() {
		e.Facts = append(e.Facts, pair{"Commitment", words(c.Field) + ": " + c.Commitment, true})
	}
	e.Facts = append(e.Facts, pair{"Record id", r.ID, true}, leaf)
	return e
}

// typeOf returns a record's type with its description.
func typeOf(r *record.Record) string {
	if r.Def == nil {
		return r.Type + ", which this program does not know: the signature is checked, the meaning is not known"
	}
	return r.Type + ": " + r.Def.Sentence
}

// mileageIn formats a record's mileage in the reader's unit, adding the original if it was converted.
func mileageIn(unit render.Unit, r *record.Record, mileage string) string {
	if in := unit.Of(r, mileage); in != mileage {
		return in + " (as entered " + mileage + ")"
	}
	return mileage
}

func authorName(res *verify.Result) string {
	name := clean(res.Record.Author)
	if res.Author == nil {
		return name
	}
	return clean(res.Author.LegalName) + " (" + name + ")"
}

func actorOf(res *verify.Result) string {
	a := res.Record.Actor
	if a == "" {
		return "none named: the key is bound to no person or device"
	}
	s := clean(a)
	if res.Author != nil && len(res.Author.Roles[a]) > 0 {
		s += ", in the role of " + clean(strings.Join(res.Author.Roles[a], ", "))
	}
	return s + " (a name that the business gave to the holder of this key)"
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
func delay(res *verify.Result) string {
	seconds := delaySeconds(res)
	switch {
	case seconds > 0 && res.Record.Precision == "date":
		return span(seconds) + " after the day on which it happened"
	case seconds > 0:
		return span(seconds) + " between the event and the log"
	case res.Record.Precision == "date" && !res.Record.EventTime.After(time.UnixMilli(res.Time)):
		return "none: in the log on the day on which it happened"
	case seconds == 0:
		return "none"
	}
	return "the event is dated " + span(-seconds) + " after its entry into the log"
}

func verdictOf(res *verify.Result) string {
	s := sentenceCase(string(res.Verdict))
	if res.Reason != "" {
		s += ": " + clean(res.Reason)
	}
	return s
}

func sentenceCase(s string) string { return strings.TrimSuffix(sentence(s), ".") }
