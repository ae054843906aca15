package simulate

import (
	"encoding/binary"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// Subject is the vehicle of every simulated history.
const Subject = "vehicle/VAVCRV7G9KT004217"

// Inspector is the author that is treated as an inspection body.
const Inspector = "tester"

// History is a vehicle's history under construction.
type History struct {
	Now       time.Time                  // time of the report
	Logged    time.Time                  // log time of the records that are added next; if zero, they are logged at the time of the report
	Prompt    bool                       // overrides Logged: records are logged on the day of their event
	Standings map[string]verify.Standing // keyed by author
	Effects   []cases.Effect
	Cases     []cases.Status
	Disputed  []string // leaf hashes of the readings under an open dispute
	Salt      uint64   // changes every leaf hash, and the order of the hashes

	results []verify.Result
}

// unlogged is the log time of a record that is logged at the time of the report.
const unlogged = math.MaxInt64

// Clone returns a copy that can be extended independently. The existing records count as logged by h.Now, even if the
// copy's clock advances.
func (h *History) Clone() *History {
	other := *h
	other.Effects, other.Disputed, other.results = slices.Clone(h.Effects), slices.Clone(h.Disputed), h.logged()
	return &other
}

// logged returns a copy of the records with their log times.
func (h *History) logged() []verify.Result {
	results := slices.Clone(h.results)
	for i := range results {
		if results[i].Time == unlogged {
			results[i].Time = h.Now.UnixMilli()
		}
	}
	return results
}

// readingsByOthers returns the readings with a value that none of the given members wrote.
func (h *History) readingsByOthers(members []string) []verify.Result {
	return slices.DeleteFunc(h.logged(), func(e verify.Result) bool {
		return !rectype.IsReading(e.Record.Type) || !e.Record.Body.Has("value") || slices.Contains(members, e.Record.Author)
	})
}

// Add appends a record and returns its leaf hash. The body may list the record's "attachments".
func (h *History) Add(author string, day time.Time, recordType string, body jcs.Value) string {
	e := verify.Result{
		Subject: h.subjectOf(recordType, body), Index: uint64(len(h.results)), Time: unlogged, Verdict: verify.Valid,
		Record: &record.Record{
			Author: author, Type: recordType, Def: record.Lookup(recordType), Body: body, EventTime: day, Precision: "date",
			Envelope: jcs.Make().With("attachments", body.Get("attachments")),
		},
	}
	if h.Prompt {
		e.Time = day.UnixMilli()
	} else if !h.Logged.IsZero() {
		e.Time = h.Logged.UnixMilli()
	}
	binary.BigEndian.PutUint64(e.Hash[:], h.Salt*(e.Index+1))
	binary.BigEndian.PutUint64(e.Hash[24:], e.Index)
	h.results = append(h.results, e)
	return verify.Hex(e.Hash)
}

// subjectOf returns the history of a new record. A correction belongs to that of its target.
func (h *History) subjectOf(recordType string, body jcs.Value) string {
	if def := record.Lookup(recordType); def != nil && def.Subjects[0] == "workshop" {
		return "workshop" + strings.TrimPrefix(Subject, "vehicle")
	}
	if target := body.Get("target").Str; target != "" {
		if i := slices.IndexFunc(h.results, func(e verify.Result) bool { return verify.Hex(e.Hash) == target }); i >= 0 {
			return h.results[i].Subject
		}
	}
	return Subject
}

// Read appends a visual odometer reading, with optional fields that override the defaults.
func (h *History) Read(author string, day time.Time, value int64, unit string, fields ...jcs.Field) string {
	body := jcs.Make().With("value", jcs.Number(value)).With("unit", jcs.Text(unit)).With("result", jcs.Text("read")).
		With("precision", jcs.Text("exact")).With("source", jcs.Text("visual")).With("purpose", jcs.Text("service_in"))
	if author == Inspector {
		body = body.With("purpose", jcs.Text("inspection"))
	}
	for _, f := range fields {
		body = body.With(f.Name, f.Value)
	}
	return h.Add(author, day, recbody.ReadingType(body), body)
}

// Report returns the report that a verifier would produce for the history.
func (h *History) Report() *verify.Report {
	known := verify.Known{
		Rules: &verify.Rules{}, AsOf: h.Now.UnixMilli(), Effects: h.Effects, Cases: h.Cases, Disputed: h.Disputed,
		Standings: map[string]verify.Standing{},
	}
	results := h.logged()
	for _, e := range results {
		hash := verify.Hex(e.Hash)
		entries := &known.Entries
		if e.Subject != Subject {
			entries = &known.Workshop
		}
		*entries = append(*entries, judge.Entry{Index: e.Index, Time: e.Time, Hash: hash, Record: e.Record})
		if standing, ok := h.Standings[e.Record.Author]; ok {
			known.Standings[hash] = standing
		} else if e.Record.Author == Inspector {
			known.Standings[hash] = verify.StandingInspector
		}
	}
	m := verify.Mean(&known)
	return &verify.Report{
		Verified: true, Genuine: true, Subject: Subject, AsOf: h.Now.Unix(), Records: len(known.Entries), Results: results,
		Meaning: m, Found: m,
	}
}
