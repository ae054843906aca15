package buyer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

// Event is one entry in a car's history: a visit with its readings, work and inspection, or another record with the
// reading that accompanies it.
type Event struct {
	Day, Mileage, What, Who string
	Marks                   []Note
	Records                 []*verify.Result // the first record determines Day; amended entries other than readings are in their current version
	Details                 []string         // work done, defects found and other particulars
}

// Note is a remark with its severity.
type Note struct {
	Sign Sign
	Text string
}

// Meaning returns the meaning of the history without the backdated records that the answer did not count. Charts and
// lists that accompany the answer must use it. It is nil unless the file is genuine.
func (a *Answer) Meaning() *verify.Meaning {
	if a == nil || a.report == nil || a.report.Found == nil {
		return nil
	}
	backdated := map[string]bool{}
	for _, n := range a.NotCounted {
		if n.Code == "backdated" {
			backdated[n.Record] = true
		}
	}
	return mileage.Shown(a.report.Found, a.report.Results, backdated)
}

// Uncounted returns the sentences of NotCounted by leaf hash.
func (a *Answer) Uncounted() map[string]string {
	sentences := map[string]string{}
	for _, n := range a.NotCounted {
		sentences[n.Record] = n.Sentence
	}
	return sentences
}

// History lists a car's own records in English, latest first.
func History(r *verify.Report) (all []Event) { return (&Answer{report: r}).History() }

// History lists the car's own records in the answer's language, latest first. It is empty unless the file is genuine.
func (a *Answer) History() (all []Event) {
	if a == nil || a.report == nil || a.report.Found == nil {
		return nil
	}
	shown := *a.report
	shown.Found = a.Meaning()
	f := newFormatter(&shown, a.question)
	uncounted := a.Uncounted()
	for _, records := range visits(a.report) {
		all = append(all, f.event(records, uncounted))
	}
	return all
}

// event describes the records of one visit. The map holds the reason for each record that was not counted.
func (f formatter) event(records []*verify.Result, uncounted map[string]string) Event {
	first, history := records[0], f.report.Found.Effective
	out := Event{Records: records, Day: locale.ShortDate(eventTime(first)).Format(f.lang)}
	if first.Record == nil {
		out.What, out.Marks = f.lang.T("event.withheld"), []Note{{Warn, f.lang.T("note.withheld")}}
		return out
	}
	if out.Who = first.Record.Author; first.Author != nil {
		out.Who = first.Author.LegalName
	}
	var titles, details []string
	for _, e := range records {
		if companionOf(history, e) != "" {
			continue // the notes on the entry describe its corrections
		}
		described, mileage := f.describe(e.Record), f.mileage(e.Record)
		out.Mileage = cmp.Or(out.Mileage, mileage)
		switch {
		case e == first || rank(e) < rankDetail:
			titles = append(titles, locale.Capitalise(described.Title))
		case mileage != out.Mileage || mileage == "": // a reading that repeats the entry's mileage adds nothing
			details = append(details, f.lang.Labelled(described.Title, mileage))
		}
		details = append(details, described.Details...)
		notes := f.notes(e)
		if reason := uncounted[verify.Hex(e.Hash)]; reason != "" {
			notes = append(notes, Note{Warn, reason})
		}
		for _, note := range notes {
			if !slices.Contains(out.Marks, note) {
				out.Marks = append(out.Marks, note)
			}
		}
	}
	out.What = strings.Join(titles, " · ")
	for _, detail := range details {
		out.Details = append(out.Details, locale.Capitalise(detail))
	}
	return out
}

// describe is like Record.Describe, but gives advice on the next service in the unit that the odometer counts.
func (f formatter) describe(r *record.Record) record.Description {
	described, advice := r.Describe(string(f.lang)), r.Body.Get("next_service")
	if day, km := advice.Get("date").Str, advice.Get("km").Int; km > 0 {
		recorded := f.lang.NextService(day, locale.Distance{Value: km, Unit: "KMT"})
		if i := slices.Index(described.Details, recorded); i >= 0 {
			described.Details[i] = f.lang.NextService(day, f.distance(km*judge.Length("KMT")))
		}
	}
	return described
}

// mileage formats the reading that a record contains or quotes, as entered. It returns "" if there is none.
func (f formatter) mileage(r *record.Record) string {
	reading := recbody.ReadingIn(r.Type, r.Body)
	if !reading.HasValue {
		return ""
	}
	return f.value(judge.Value{Value: reading.Value, Unit: reading.Unit}).Format(f.lang)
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
		case verify.MarkExcluded:
			if mark.By == mark.Case && mark.By != "" {
				add(Warn, "note.withdrawn.reading", nil)
			} else {
				add(Warn, "note.excluded", nil)
			}
		case verify.MarkDisputed, verify.MarkContradicts:
			add(Warn, "note."+mark.Code, nil)
		case effective.RemarkAmended: // the list shows the current version
			add(Warn, "note.amended.from", locale.Args{"version": locale.Verbatim(effective.Summary(m.Effective.Entry(hash).Original, f.lang))})
		case effective.RemarkFoundTrue:
			all = append(all, Note{Good, m.Effective.Explain(hash, mark.Code, f.lang)})
		default:
			if text := m.Effective.Explain(hash, mark.Code, f.lang); text != "" {
				all = append(all, Note{Warn, text})
			}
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
