package simulate

import (
	"encoding/binary"
	"time"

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
	Now       time.Time                  // time of the report; also each record's log time, unless Prompt is set
	Prompt    bool                       // records are logged on the day of their event
	Standings map[string]verify.Standing // keyed by author
	Effects   []cases.Effect

	results []verify.Result
}

// Add appends a record and returns its leaf hash.
func (h *History) Add(author string, day time.Time, recordType string, body jcs.Value) string {
	e := verify.Result{
		Subject: Subject, Index: uint64(len(h.results)), Time: h.Now.UnixMilli(), Verdict: verify.Valid,
		Record: &record.Record{
			Author: author, Type: recordType, Def: record.Lookup(recordType), Body: body, EventTime: day, Precision: "date",
		},
	}
	if h.Prompt {
		e.Time = day.UnixMilli()
	}
	binary.BigEndian.PutUint64(e.Hash[24:], e.Index)
	h.results = append(h.results, e)
	return verify.Hex(e.Hash)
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
	return h.Add(author, day, "odometer.reading/1", body)
}

// Report returns the report that a verifier would produce for the history.
func (h *History) Report() *verify.Report {
	known := verify.Known{
		Rules: &verify.Rules{}, AsOf: h.Now.UnixMilli(), Effects: h.Effects, Standings: map[string]verify.Standing{},
	}
	for _, e := range h.results {
		hash := verify.Hex(e.Hash)
		known.Entries = append(known.Entries, judge.Entry{Index: e.Index, Time: e.Time, Hash: hash, Record: e.Record})
		if standing, ok := h.Standings[e.Record.Author]; ok {
			known.Standings[hash] = standing
		} else if e.Record.Author == Inspector {
			known.Standings[hash] = verify.StandingInspector
		}
	}
	m := verify.Mean(&known)
	return &verify.Report{
		Verified: true, Genuine: true, Subject: Subject, AsOf: h.Now.Unix(), Records: len(h.results), Results: h.results,
		Meaning: m, Found: m,
	}
}
