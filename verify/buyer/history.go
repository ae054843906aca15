package buyer

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/judge"
)

const readingType = "odometer.reading/1"

// Event is one line of a car's history. It represents either a single record, or a workshop visit together with the
// odometer reading from that visit.
type Event struct {
	Day, Mileage, What, Who string
	Marks                   []Note
	Records                 []*verify.Result
}

// Note is a remark with its severity.
type Note struct {
	Sign Sign
	Text string
}

// History lists a car's own records in English, latest first.
func History(r *verify.Report) (all []Event) { return (&Answer{report: r}).History() }

// History lists the car's own records in the answer's language, latest first. It is empty unless the file is genuine.
func (a *Answer) History() (all []Event) {
	if a == nil || a.report == nil || a.report.Found == nil {
		return nil
	}
	var own []*verify.Result
	for i := range a.report.Results {
		if e := &a.report.Results[i]; e.Subject == a.report.Subject {
			own = append(own, e)
		}
	}
	slices.SortStableFunc(own, func(a, b *verify.Result) int { return eventTime(b).Compare(eventTime(a)) })
	f := newFormatter(a.report, a.question)
	for _, e := range own {
		if next := f.event(e); len(all) == 0 || !all[len(all)-1].merge(next) {
			all = append(all, next)
		}
	}
	return all
}

func (e *Event) isReading() bool {
	return len(e.Records) == 1 && e.Records[0].Record != nil && e.Records[0].Record.Type == readingType
}

// merge combines the two events if one is a visit and the other is the reading taken at that visit. It reports
// whether they were combined.
func (e *Event) merge(other Event) bool {
	switch {
	case e.Day != other.Day || e.Who != other.Who || e.isReading() == other.isReading():
		return false
	case other.isReading() && e.Mileage == "":
		e.Mileage = other.Mileage
	case e.isReading() && other.Mileage == "":
		e.What = other.What
	default:
		return false
	}
	e.Marks, e.Records = append(e.Marks, other.Marks...), append(e.Records, other.Records...)
	return true
}

func eventTime(e *verify.Result) time.Time {
	if e.Record == nil {
		return time.UnixMilli(e.Time).UTC()
	}
	return e.Record.EventTime
}

func (f formatter) event(e *verify.Result) Event {
	out := Event{Records: []*verify.Result{e}, Day: locale.ShortDate(eventTime(e)).Format(f.lang)}
	if e.Record == nil {
		out.What, out.Marks = f.lang.Text("event.withheld", nil), []Note{{Warn, f.lang.Text("note.withheld", nil)}}
		return out
	}
	out.What, out.Who, out.Marks = f.describe(e.Record), e.Record.Author, f.notes(e)
	if e.Author != nil {
		out.Who = e.Author.LegalName
	}
	reading := e.Record.Body
	if e.Record.Type != readingType {
		reading = reading.Get("reading")
	}
	if reading.Has("value") {
		out.Mileage = f.value(judge.Value{Value: reading.Get("value").Int, Unit: reading.Get("unit").Str}).Format(f.lang)
	}
	return out
}

// describe returns a title for a record. It uses the first of these catalogue messages that exists:
// event.TYPE.VARIANT, event.TYPE or event.FAMILY. In English, a record type's own description is preferred because
// it includes details such as the work done.
func (f formatter) describe(r *record.Record) string {
	args := locale.Args{"type": locale.Verbatim(r.Type)}
	if r.Def == nil {
		return f.lang.Text("event.unknown", args)
	}
	citesHashes := r.Def.Case == "dispute" || r.Def.Case == "correction"
	if f.lang == locale.English && r.Def.Say != nil && r.Type != readingType && !citesHashes {
		what, _ := r.Def.Say(r.Body)
		first, size := utf8.DecodeRuneInString(what)
		return strings.ToUpper(string(first)) + what[size:]
	}
	name, _, _ := strings.Cut(r.Type, "/")
	family, _, _ := strings.Cut(name, ".")
	for _, id := range []string{"event." + name + "." + variantOf(r), "event." + name, "event." + family} {
		if locale.Has(id) {
			return f.lang.Text(id, nil)
		}
	}
	return f.lang.Text("event.other", args)
}

// variantOf returns the code that distinguishes records of the same type.
func variantOf(r *record.Record) string {
	b := r.Body
	switch {
	case r.Type == readingType && !b.Has("value"):
		return "unreadable"
	case b.Has("passed") && b.Get("passed").Int == 0:
		return "failed"
	}
	return cmp.Or(b.Get("purpose").Str, b.Get("kind").Str, b.Get("service_type").Str)
}

// notes returns the remarks about a record's mileage and about the key that signed it.
func (f formatter) notes(e *verify.Result) (all []Note) {
	add := func(sign Sign, id string, args locale.Args) { all = append(all, Note{sign, f.lang.Text(id, args)}) }
	m, hash := f.report.Found, verify.Hex(e.Hash)
	for _, b := range m.Judgement.Breaks {
		if b.To == hash && b.Why == judge.Drop {
			add(Bad, "note.lower", locale.Args{"distance": f.distance(b.Amount)})
		}
	}
	for _, mark := range m.Marks[hash] {
		switch mark.Code {
		case verify.MarkCorrected:
			add(Warn, "note.corrected", locale.Args{"reading": f.value(*mark.Effective)})
		case verify.MarkExcluded, verify.MarkDisputed, verify.MarkContradicts:
			add(Warn, "note."+mark.Code, nil)
		}
	}
	switch {
	case e.Verdict == verify.LaterCompromised, m.Standings[hash] == verify.StandingCompromised:
		add(Warn, "note.key_stolen", nil)
	case m.Standings[hash] == verify.StandingFraud:
		add(Warn, "note.suspended", nil)
	case e.Verdict == verify.KeyLaterLost:
		add(Warn, "note.key_lost", nil)
	}
	return all
}
