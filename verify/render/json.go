package render

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// Report is the JSON form of a verifier's report; see docs/reference/format.md, section 10. The doc and enum tags are
// copied into the JSON Schema.
type Report struct {
	Answer      *buyer.Answer `json:"answer,omitempty" doc:"inference: the mileage verdict; absent if the file is not about a vehicle"`
	Verified    bool          `json:"verified"`
	Code        string        `json:"code,omitempty" doc:"why the file is not verified: docs/reference/format.md, section 9"`
	Reason      string        `json:"reason,omitempty" doc:"why the file is not verified, as a sentence"`
	Hint        string        `json:"hint,omitempty" doc:"what to do"`
	Scope       string        `json:"scope" doc:"what is shown, as a sentence (docs/reference/format.md, 9.9), or: nothing is established"`
	Subject     string        `json:"subject" doc:"name of the history; empty if it could not be read"`
	Origin      string        `json:"origin" doc:"according to the trust policy"`
	Fingerprint string        `json:"fingerprint" doc:"fingerprint of the trust policy's log, in groups of four"`
	TreeSize    uint64        `json:"tree_size" doc:"size of the checkpoint that satisfies the policy: the file's own or a later bridge's; 0 if there is none"`
	Root        string        `json:"root" doc:"root hash of that checkpoint; empty if there is none"`
	AsOf        string        `json:"complete_as_of,omitempty" doc:"time up to which the history is complete (docs/reference/format.md, 9.4); a later bridge does not advance it"`
	Records     int           `json:"records" doc:"entries of the subject's history"`
	Withheld    int           `json:"withheld" doc:"how many of them are withheld"`
	Tolerates   int           `json:"tolerates_liars" doc:"dishonest cosigners that the policy tolerates"`
	Cosigners   []Cosigner    `json:"cosigners" doc:"according to the trust policy"`
	Warnings    []string      `json:"warnings"`
	Outside     *Outside      `json:"outside,omitempty" doc:"outside witnesses and RFC 3161 timestamps; present if the file is genuine"`
	// The following fields are inferences. They are present for a verified vehicle file.
	Judgement json.RawMessage `json:"judgement,omitempty" doc:"inference: docs/reference/judgement.md"`
	Cases     []Case          `json:"cases,omitempty" doc:"inference: the vehicle's cases as of complete_as_of, including workshop cases if the file has that history; for a recall, the campaign and each vehicle's case"`
	Recalls   []string        `json:"open_recalls,omitempty" doc:"inference: campaigns that are open on the vehicle; where withheld is not 0, there may be others"`

	Answers *answers.Answers `json:"answers,omitempty" doc:"inference: other facts derived from the history"`

	Entries   []Entry `json:"entries" doc:"entries of the subject's history and of any workshop and access history"`
	NotProved string  `json:"not_proved"`
}

// Cosigner is one cosigner of the policy.
type Cosigner struct {
	Name   string `json:"name"`
	Signed bool   `json:"signed"`
	Time   string `json:"time,omitempty"`
}

// Entry is one record.
type Entry struct {
	History  string `json:"history"`
	Index    uint64 `json:"index"`
	LogTime  string `json:"log_time"`
	LeafHash string `json:"leaf_hash"`
	Verdict  string `json:"verdict"`
	Reason   string `json:"reason,omitempty"`
	Type     string `json:"type,omitempty"`
	Author   string `json:"author,omitempty"`
	KeyID    string `json:"key_id,omitempty" doc:"absent when the key is not known"`
	Event    string `json:"event_time,omitempty"`
	Text     string `json:"text,omitempty"`
	Mileage  string `json:"mileage,omitempty" doc:"in the unit of --unit, with a ~ if it was converted"`
	Note     string `json:"note,omitempty"`

	Details   []string `json:"details,omitempty" doc:"further facts from the record, one per line"`
	Entered   *Value   `json:"entered,omitempty" doc:"the original value of a corrected reading"`
	Effective *Value   `json:"effective,omitempty" doc:"inference: the corrected value"`
	Marks     []Mark   `json:"marks,omitempty" doc:"inference: annotations on the record"`

	Timestamp *Timestamp `json:"timestamp,omitempty" doc:"the record existed by this time, according to an RFC 3161 authority"`
}

// Value is an odometer value together with the time at which it was read.
type Value struct {
	Value     int64  `json:"value"`
	Unit      string `json:"unit" enum:"KMT|SMI"`
	EventTime string `json:"event_time"`
}

// Mark is an annotation on a record.
type Mark struct {
	Code      string `json:"code" doc:"late, very_late: logged later than the rules expect. future_dated: the event time is after the log time. corrected, excluded: a decision changed or removed the reading. reattributed, admitted: the record adds a reading from another vehicle or from off-log evidence. confirmed: an arbitrator found the reading actual. disputed: a dispute is open. contradicts: the judgement names the reading as suspect. one_side: it is on one side of a contradiction. amended, withdrawn: the author changed or removed an entry other than a reading. struck_out, found_true, found_untrue: an arbitrator's finding on such an entry. correction_pending: the author's correction needs a decision. no_effect: the record is a correction that has not taken effect. No mark means that a record is false" enum:"late|very_late|future_dated|corrected|excluded|reattributed|admitted|confirmed|disputed|contradicts|one_side|amended|withdrawn|struck_out|found_true|found_untrue|correction_pending|no_effect"`
	Seconds   int64  `json:"seconds,omitempty" doc:"seconds between event time and log time"`
	By        string `json:"by,omitempty" doc:"leaf hash of the record that decided"`
	Index     uint64 `json:"index,omitempty" doc:"its log index"`
	Author    string `json:"author,omitempty" doc:"its author"`
	Case      string `json:"case,omitempty" doc:"leaf hash of the record that opened the case"`
	Reason    string `json:"reason,omitempty" enum:"not_actual|duplicate|wrong_vehicle|withdrawn"`
	Unclear   bool   `json:"unclear,omitempty" doc:"for disputed: withheld records may have ended the dispute"`
	Entered   *Value `json:"entered,omitempty"`
	Effective *Value `json:"effective,omitempty"`
}

// JSON converts a report, with mileages in the reader's unit. The caller sets Answer, which depends on the reader's
// input.
func JSON(r *verify.Report, unit Unit) *Report {
	t := timeline{unit: unit}
	out := &Report{
		Verified: r.Verified, Scope: r.Scope(), Subject: r.Subject, Origin: r.Origin, Fingerprint: record.Fingerprint(r.Origin),
		Records: r.Records, Withheld: r.Withheld, Tolerates: r.Tolerates, Warnings: append([]string{}, r.Warnings...),
		Cosigners: []Cosigner{}, Entries: []Entry{}, NotProved: NotProved, Outside: OutsideJSON(r),
	}
	if r.Failure != nil {
		out.Code, out.Reason, out.Hint = fault.Code(r.Failure), r.Failure.Error(), fault.Hint(r.Failure)
	}
	if h := r.Head; h != nil {
		// Use r.AsOf rather than the checkpoint's time. A later checkpoint can authenticate an old file, but does
		// not make the file more recent.
		out.TreeSize, out.Root, out.AsOf = h.Size, verify.Hex(h.Root), seconds(r.AsOf)
		for _, c := range h.Cosigners {
			out.Cosigners = append(out.Cosigners, Cosigner{c.Name, c.Signed, seconds(c.Time)})
		}
	}
	for _, e := range r.Results {
		j := Entry{
			History: e.Subject, Index: e.Index, LogTime: verify.FormatLogTime(e.Time), LeafHash: verify.Hex(e.Hash),
			Verdict: string(e.Verdict), Reason: e.Reason, Timestamp: TimestampAt(r, e.Index),
		}
		if rec := e.Record; rec != nil {
			j.Type, j.Author, j.Event, j.Note = rec.Type, rec.Author, record.FormatTime(rec.EventTime), string(rec.Note)
			j.Text, j.Mileage = t.describe(rec)
			j.Details = Details(rec)
			if e.Key != nil {
				j.KeyID = e.Key.ID
			}
		}
		if r.Meaning != nil {
			j.mark(r.Meaning.Marks[j.LeafHash])
		}
		out.Entries = append(out.Entries, j)
	}
	if m := r.Meaning; m != nil {
		out.Judgement, out.Answers = m.Judgement.JSON(), m.Answers
		for i := range m.Cases {
			out.Cases = append(out.Cases, caseOf(&m.Cases[i]))
		}
		for _, campaign := range cases.OpenRecalls(m.Cases) {
			out.Recalls = append(out.Recalls, strings.TrimPrefix(campaign, "campaign/"))
		}
	}
	if r.Campaign != nil {
		for _, recall := range r.Campaign.Recalls {
			out.Cases = append(out.Cases, caseOf(&recall.Status))
			for i := range recall.Vehicles {
				v := caseOf(&recall.Vehicles[i])
				v.Vehicle = vinOf(&recall.Vehicles[i])
				out.Cases = append(out.Cases, v)
			}
		}
	}
	return out
}

func (e *Entry) mark(marks []verify.Mark) {
	for _, m := range marks {
		j := Mark{Code: m.Code, Seconds: m.Seconds, By: m.By, Index: m.Index, Author: m.Author, Case: m.Case, Reason: m.Reason, Unclear: m.Unclear,
			Entered: valueOf(m.Entered), Effective: valueOf(m.Effective)}
		if m.Code == verify.MarkCorrected {
			e.Entered, e.Effective = j.Entered, j.Effective
		}
		e.Marks = append(e.Marks, j)
	}
}

func valueOf(v *judge.Value) *Value {
	if v == nil {
		return nil
	}
	return &Value{v.Value, v.Unit, v.EventTime}
}

func seconds(t int64) string {
	if t == 0 {
		return ""
	}
	return time.Unix(t, 0).UTC().Format(time.RFC3339)
}
