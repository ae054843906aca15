package page

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"html/template"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/internal/words"
)

// view is the template's data.
type view struct {
	Style template.CSS
	Paper string
	Lang  string
	Title string

	Vehicle facts    // make, model, first registration and the date of issue; empty unless a vehicle's file verifies
	Answer  *answer  // nil if the file is not about a vehicle
	Genuine bool     // true if the proofs are valid, even if the caller's options reject the file
	AsOf    string   // day up to which the file is complete; "" if unknown
	Result           // Scope is in the report's language; the verifier's other messages are in English
	Steps   []string // trust policy changes that the verifier followed, in English

	Identity    facts // identifies the file, the log and the verifier
	Log         string
	Fingerprint string // the log's fingerprint

	Plot      *plot
	Readings  *readingTable // set only for the summary
	Judgement *judgement
	Parts     []part
	Changes   []change
	Cases     []caseView
	Recalls   string        // open recalls; "" if the file is not about a vehicle
	Campaign  []words.Topic // progress of a recall, for a campaign's file
	Answers   []words.Topic
	Asked     string // evaluation date of Answers
	Partial   bool   // some records are withheld, so Answers may be incomplete
	Withheld  int
	// Late describes the late records, with one line per author. The declaration for the custodian of records shows
	// these lines as a warning.
	Late      []string
	LateCount int
	Authors   []author
	Head      *head
	Outside   *outside
	Presented *presented
	Repeat    repeat
	Made      string // when the report was made, and by which program
}

// Result is the outcome of verification, in sentences.
type Result struct {
	Verified bool
	Scope    string
	Reason   string // why the file did not verify
	Code     string
	Hint     string
	Warnings []string
}

// ResultOf derives a Result from the verifier's report.
func ResultOf(r *verify.Report) Result {
	out := Result{Verified: r.Verified}
	for _, w := range r.Warnings {
		out.Warnings = append(out.Warnings, sentence(w))
	}
	if r.Verified {
		out.Scope = sentence(r.Scope())
	} else {
		out.Reason, out.Code, out.Hint = sentence(fmt.Sprint(r.Failure)), fault.Code(r.Failure), sentence(fault.Hint(r.Failure))
	}
	return out
}

func newView(r *reporter) *view {
	in, sum := r.in, fmt.Sprintf("%x", sha256.Sum256(r.in.File))
	v := &view{
		Style: Style(r.T("report.footer", "sum", sum[:32])), Paper: in.Paper, Lang: string(r.Language),
		Title:  r.Labelled(r.T("report.title"), r.subject()),
		Result: ResultOf(r.report), Genuine: r.report.Genuine, Answer: answerOf(r), Repeat: newRepeat(in, sum),
		Made: "milepost " + in.Version + ", " + utc(in.Now.UnixMilli()),
	}
	v.identify(r, sum)
	if v.Verified {
		v.addHistory(r)
	}
	return v
}

// subject returns the VIN, or the full subject of a file that is not about a vehicle.
func (r *reporter) subject() string { return strings.TrimPrefix(clean(r.report.Subject), "vehicle/") }

func (v *view) identify(r *reporter, sum string) {
	v.Identity.add(r.T("about.file"), r.in.FileName)
	v.Identity.add(r.T("about.size"), r.Plural("report.bytes", int64(len(r.in.File))))
	v.Identity.addMono(r.T("about.file_sum"), sum)
	if origin := r.report.Origin; origin != "" {
		v.Log, v.Fingerprint = clean(origin[:max(0, strings.LastIndex(origin, "/"))]), record.Fingerprint(origin)
		v.Identity.add(r.T("about.log"), v.Log)
		v.Identity.addMono(r.T("about.fingerprint"), v.Fingerprint)
	}
	if r.in.Policy != nil {
		v.Identity.addMono(r.T("about.policy_sum"), fmt.Sprintf("%x", sha256.Sum256([]byte(r.in.Policy.Text()))))
	}
	v.Identity.add(r.T("about.checked"), v.Made)
}

// addHistory adds everything that is shown only if the file verifies.
func (v *view) addHistory(r *reporter) {
	v.Scope, v.AsOf, v.Withheld = scopeOf(r), r.completeOn(), r.report.Withheld
	for _, step := range r.report.PolicySteps {
		v.Steps = append(v.Steps, sentence(step))
	}
	v.Parts = numberEntries(r)
	v.Late, v.LateCount = lateRecords(r)
	v.Head, v.Authors, v.Outside, v.Presented = headOf(r), authorsOf(r), outsideOf(r), presentedOf(r)
	v.Campaign = cleanTopics(r.Campaign(r.report.Campaign))
	m := r.meaning
	if m == nil {
		return
	}
	v.Vehicle, v.Plot, v.Recalls = vehicleOf(r), plotOf(r), clean(r.OpenRecalls(m))
	v.Judgement, v.Changes, v.Cases = judgementOf(r), changesOf(r), casesOf(r)
	v.Asked, v.Partial, v.Answers = m.Answers.AsOf, m.Answers.Partial, cleanTopics(r.Answers(m.Answers))
	if r.in.Summary {
		v.Readings = readingsOf(r)
	}
}

// completeOn returns the day up to which the file is complete, or "" if it is unknown.
func (r *reporter) completeOn() string {
	if r.report.AsOf <= 0 {
		return ""
	}
	return locale.Date(time.Unix(r.report.AsOf, 0).UTC()).Format(r.Language)
}

// scopeOf states what the file proves to a reader who does not know how the log works.
func scopeOf(r *reporter) string {
	id := "report.scope"
	if r.report.Records == 0 {
		id = "report.scope.none"
	}
	sentences := []string{
		r.Plural(id, int64(r.report.Records), "subject", r.subject(), "time", r.utcSeconds(r.report.AsOf)),
	}
	if r.report.Head != nil {
		signed, nodes := r.report.SigningNodes()
		sentences = append(sentences,
			r.T("report.scope.signed", "signed", r.Number(int64(signed)), "nodes", r.Number(int64(nodes))))
	}
	if r.report.Withheld > 0 {
		sentences = append(sentences, r.Plural("report.scope.withheld", int64(r.report.Withheld)))
	}
	if g := r.report.Governance; g != nil {
		for _, p := range g.Predecessors {
			id := "report.scope.recovered"
			if p.Closed {
				id = "report.scope.continues"
			}
			sentences = append(sentences, r.T(id, "origin", clean(p.Origin), "date", words.LogDay(p.Time)))
		}
	}
	return strings.Join(sentences, " ")
}

// vehicleOf identifies the vehicle from the first record that describes it.
func vehicleOf(r *reporter) (vehicle facts) {
	var created jcs.Value
	for _, e := range r.meaning.InForce(r.report.Results) {
		if e.Record != nil && e.Record.Type == rectype.VehicleCreated && e.Subject == r.report.Subject {
			created = e.Record.Body
			break
		}
	}
	unknown := r.T("report.vehicle.unknown")
	vehicle.add(r.T("report.vehicle.make"), cmp.Or(created.Get("make").Str, unknown))
	vehicle.add(r.T("report.vehicle.model"), cmp.Or(created.Get("model").Str, unknown))
	vehicle.add(r.T("report.vehicle.registered"), cmp.Or(r.Day(created.Get("first_registration").Str), unknown))
	vehicle.add(r.T("report.vehicle.issued"), locale.Date(r.in.Now.UTC()).Format(r.Language))
	return vehicle
}

func cleanTopics(topics []words.Topic) (out []words.Topic) {
	for _, topic := range topics {
		cleaned := words.Topic{Title: clean(topic.Title)}
		for _, line := range topic.Lines {
			cleaned.Lines = append(cleaned.Lines, unbroken(clean(strings.TrimPrefix(line, "- "))))
		}
		out = append(out, cleaned)
	}
	return out
}
