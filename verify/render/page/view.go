package page

import (
	"crypto/sha256"
	"fmt"
	"html/template"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/render"
)

// view is the template's data.
type view struct {
	Style template.CSS
	Paper string
	Title string

	Answer  *answer // nil if the file is not about a vehicle
	Genuine bool    // true if the proofs are valid, even if the caller's options reject the file
	AsOf    string  // day up to which the file is complete; "" if unknown
	Result
	Steps []string // trust policy changes that the verifier followed

	Identity    []pair // identifies the file, the log and the verifier
	Log         string
	Fingerprint string // the log's fingerprint

	Plot      *plot
	Judgement *judgement
	Records   []*entry
	Parts     []part
	Changes   []change
	Cases     []caseView
	Recalls   string          // open recalls; "" if the file is not about a vehicle
	Campaign  []render.Answer // progress of a recall, for a campaign's file
	Answers   []render.Answer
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
		out.Warnings = append(out.Warnings, sentence(clean(w)))
	}
	if r.Verified {
		out.Scope = sentence(r.Scope())
	} else {
		out.Reason, out.Code, out.Hint = sentence(clean(fmt.Sprint(r.Failure))), fault.Code(r.Failure), sentence(clean(fault.Hint(r.Failure)))
	}
	return out
}

// pair is an entry of a definition list.
type pair struct {
	Term, Text string
	Mono       bool // use a monospaced font, as for a hash or an ID
}

func newView(in *Input) *view {
	r := in.Report
	sum := fmt.Sprintf("%x", sha256.Sum256(in.File))
	v := &view{
		Style: Style("proof file SHA-256 " + sum[:32] + "…"), Paper: in.Paper, Title: "Evidence report", Result: ResultOf(r),
		Made: "milepost " + in.Version + ", " + utc(in.Now.UnixMilli()),
	}
	if vin := strings.TrimPrefix(clean(r.Subject), "vehicle/"); vin != "" {
		v.Title += ": " + vin
	}
	v.Identity = []pair{
		{"Proof file", clean(in.FileName), false}, {"Size", count(int64(len(in.File)), "byte"), false}, {"SHA-256 of the proof file", sum, true},
	}
	if r.Origin != "" {
		v.Log, v.Fingerprint = clean(r.Origin[:max(0, strings.LastIndex(r.Origin, "/"))]), record.Fingerprint(r.Origin)
		v.Identity = append(v.Identity, pair{"Log", v.Log, false}, pair{"Fingerprint of the log", v.Fingerprint, true})
	}
	if in.Policy != nil {
		v.Identity = append(v.Identity, pair{"SHA-256 of the trust policy", fmt.Sprintf("%x", sha256.Sum256([]byte(in.Policy.Text()))), true})
	}
	v.Identity = append(v.Identity, pair{"Checked on", v.Made, false})
	v.Answer, v.Genuine, v.Repeat = answerOf(in), r.Genuine, newRepeat(in, sum)
	if !r.Verified {
		return v
	}
	if r.AsOf > 0 {
		v.AsOf = time.Unix(r.AsOf, 0).UTC().Format("2 January 2006")
	}
	for _, s := range r.PolicySteps {
		v.Steps = append(v.Steps, sentence(clean(s)))
	}
	v.Withheld = r.Withheld
	v.Records = entriesOf(in)
	paces(in, v.Records)
	v.Parts = partsOf(v.Records)
	setEffectiveMileage(in, v.Records)
	v.Late, v.LateCount = lateRecords(r, v.Records)
	v.Head, v.Authors = headOf(r), authorsOf(v.Records)
	v.Outside = outsideOf(r)
	if m := in.Report.Meaning; m != nil {
		v.Recalls = clean(render.OpenRecalls(m))
	}
	v.Judgement, v.Changes, v.Cases = judgementOf(in, v.Records), changesOf(in, v.Records), casesOf(in, v.Records)
	v.Campaign = ready(render.Campaign(r.Campaign))
	v.answers(in)
	v.Plot = plotOf(in, v.Records)
	v.Presented = presentedOf(in, v.Records)
	return v
}

// answers adds the facts derived from the history.
func (v *view) answers(in *Input) {
	m := in.Report.Meaning
	if m == nil {
		return
	}
	v.Asked, v.Partial = m.Answers.AsOf, m.Answers.Partial
	v.Answers = ready(render.Answers(m.Answers, in.Unit))
}

// ready sanitises answers for the page.
func ready(all []render.Answer) (out []render.Answer) {
	for _, a := range all {
		p := render.Answer{Title: clean(a.Title)}
		for _, l := range a.Lines {
			p.Lines = append(p.Lines, unbroken(clean(strings.TrimPrefix(l, "- "))))
		}
		out = append(out, p)
	}
	return out
}

// sentence adds a full stop, and capitalises the first word unless it is a name or code.
func sentence(s string) string {
	if s == "" {
		return ""
	}
	first, _, _ := strings.Cut(s, " ")
	if strings.Trim(strings.TrimRight(first, ",;:."), "abcdefghijklmnopqrstuvwxyz-") == "" {
		s = strings.ToUpper(s[:1]) + s[1:]
	}
	if !strings.HasSuffix(s, ".") {
		s += "."
	}
	return s
}

// head describes the checkpoint that proves that the file is complete.
type head struct {
	Size      string
	Root      string
	AsOf      string
	Signed    int
	Of        int
	Quorum    int
	Mixed     bool // outside witnesses also count towards the quorum
	Tolerates string
	Later     bool
	Cosigners []cosigner
	Operators string // the distinct operators of the nodes that signed
}

type cosigner struct {
	Operator string
	IsAuthor bool // the operator also wrote records in the file
	Name     string
	Signed   bool
	Time     string
}

func headOf(r *verify.Report) *head {
	h := r.Head
	if h == nil {
		return nil
	}
	out := &head{
		Size: record.Thousands(int64(h.Size)), Root: verify.Hex(h.Root), AsOf: utcSeconds(r.AsOf),
		Quorum: h.Quorum, Later: r.Later,
		Tolerates: "every cosigner must be honest, or two different histories could both verify",
	}
	if n := int64(r.Tolerates); n > 0 {
		out.Tolerates = "up to " + count(n, "cosigner") + " can be dishonest without two different histories both verifying"
	}
	var operators []string
	out.Signed, out.Of = r.SigningNodes()
	out.Mixed = out.Of != h.Of
	for _, c := range h.Cosigners {
		if r.Policy != nil && !r.Policy.IsNode(c.KeyName) {
			continue // an outside witness did not compute the tree, and has its own section
		}
		row := cosigner{Name: clean(c.Name), Signed: c.Signed}
		row.Operator, row.IsAuthor = operatorOf(r, c)
		if c.Signed {
			operators = append(operators, row.Operator)
			row.Time = utcSeconds(c.Time)
		}
		out.Cosigners = append(out.Cosigners, row)
	}
	slices.Sort(operators)
	out.Operators = strings.Join(slices.Compact(operators), "; ")
	return out
}
