package desk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/judge"
)

// said is what somebody said in a case: one record, with its letters and papers.
type said struct {
	Who, Firm string
	At        time.Time
	Mine      bool
	Says      string
	Letters   []string
	Papers    []document
	Lacks     bool // a letter isn't handed in yet, or isn't for this member
}

// letter is a text that a record names.
type letter struct {
	record *record.Record
	number int
	text   string
	lacks  bool
}

// talk tells what was said in the case, in the order of the log.
func (v *caseView) talk(ctx context.Context) error {
	letters, err := v.letters(ctx)
	if err != nil {
		return err
	}
	var names map[string]string
	if err := v.desk.store.read(func(t *tx) error { names, err = t.names(); return err }); err != nil {
		return err
	}
	for _, r := range v.records {
		s := said{Firm: v.desk.member(ctx, r.Author).LegalName, At: v.desk.local(ctx, r.EventTime), Mine: r.Author == v.desk.cfg.Member, Says: undirected(v.says(r))}
		if s.Mine {
			s.Who = names[r.Actor]
		}
		for i, a := range r.Attachments() {
			switch {
			case !v.account.opens(r, a):
			case a.MediaType == letterType:
				n := slices.IndexFunc(letters, func(l *letter) bool { return l.record == r && l.number == i })
				if s.Lacks = s.Lacks || n < 0 || letters[n].lacks; n >= 0 && letters[n].text != "" && !strings.Contains(s.Says, letters[n].text) && !slices.Contains(s.Letters, letters[n].text) {
					s.Letters = append(s.Letters, letters[n].text)
				}
			default:
				s.Papers = append(s.Papers, document{Text: plainCode(a.Kind), Href: fmt.Sprintf("/cars/%s/documents/%x/%d", v.Link(), r.Hash, i), Photo: shown[a.MediaType]})
			}
		}
		v.Talk = append(v.Talk, s)
	}
	return nil
}

// names are those of this desk's accounts, by what stands for them on the log.
func (t *tx) names() (map[string]string, error) {
	all, err := t.accounts()
	names := map[string]string{}
	for _, a := range all {
		names[a.Actor()] = a.Name
	}
	return names, err
}

// letters fetches the texts of the case's records, and the amounts that they commit to.
func (v *caseView) letters(ctx context.Context) (all []*letter, err error) {
	var mu sync.Mutex
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(4)
	for _, r := range v.records {
		for i, a := range r.Attachments() {
			if a.MediaType != letterType || a.Bytes > maxLetter {
				continue
			}
			l := &letter{record: r, number: i}
			all = append(all, l)
			g.Go(func() error {
				data, err := v.desk.fetch(ctx, r, i)
				l.text = undirected(strings.ToValidUTF8(string(data), "?"))
				if l.lacks = errors.Is(err, errNotHandedIn); l.lacks {
					return nil
				}
				return err
			})
		}
		for _, d := range documents.Of(r) {
			if d.Field == "" || !v.account.prices() {
				continue
			}
			g.Go(func() error {
				var o record.Opening
				err := v.desk.line.ask(ctx, func(ctx context.Context, c *client.Client) (err error) {
					o, err = documents.FetchValue(ctx, c, &d)
					return err
				})
				if noLine(err) {
					return err
				}
				mu.Lock()
				defer mu.Unlock()
				if err == nil { // else it isn't handed in, or not for this member
					v.amounts[o.Commitment] = undirected(o.Value)
				}
				return nil
			})
		}
	}
	return all, g.Wait()
}

func plainCode(code string) string {
	s := strings.ReplaceAll(code, "_", " ")
	if s == "" {
		return ""
	}
	return strings.ToUpper(s[:1]) + s[1:]
}

// amount is what a commitment hides, as far as its opening is shown here.
func (v *caseView) amount(commitment jcs.Value) string { return v.amounts[commitment.Str] }

// lineText says what a line of a claim asks for.
func lineText(l jcs.Value) string {
	return cmp.Or(l.Get("correction").Str, l.Get("complaint").Str, plainCode(l.Get("work_type").Str))
}

// first is the record that opened the case; nil if it isn't shown.
func (v *caseView) first() *record.Record {
	if len(v.records) > 0 && verify.Hex(v.records[0].Hash) == v.Case.Case {
		return v.records[0]
	}
	return nil
}

// sum adds up the lines of the claim that pays says yes to; known is false where an amount
// isn't shown.
func (v *caseView) sum(pays func(i int) bool) (m money, known bool) {
	known = true
	if r := v.first(); r != nil {
		for i, l := range r.Body.Get("lines").List {
			if !pays(i) {
				continue
			}
			one, ok := parseMoney(v.amount(l.Get("cost")))
			known = known && ok && (m.Currency == "" || m.Currency == one.Currency)
			m = money{m.Hundredths + one.Hundredths, cmp.Or(m.Currency, one.Currency)}
		}
	}
	return m, known
}

// reading says which mileage a record has, by its leaf hash.
func (v *caseView) reading(hash string) string {
	for _, e := range v.results {
		if e.Record == nil || verify.Hex(e.Hash) != hash {
			continue
		}
		if b := e.Record.Body; b.Has("value") {
			return mileageOf(b) + ", " + e.Record.EventTime.Format("2 January 2006")
		}
		if e.Record.Def != nil {
			text, _ := e.Record.Def.Say(e.Record.Body)
			return text + ", " + e.Record.EventTime.Format("2 January 2006")
		}
	}
	return "A record that isn’t shown here"
}

// mileageOf is a value with its unit, as readings, claims and findings have it.
func mileageOf(b jcs.Value) string {
	unit := cmp.Or(b.Get("unit").Str, "KMT")
	return judge.Mileage(unit, judge.Length(unit)*b.Get("value").Int)
}

// mileageFor is a value that is to count for a reading: in that reading's unit, unless it
// names another.
func (v *caseView) mileageFor(b jcs.Value, target string) string {
	return mileageOf(b.With("unit", jcs.Text(cmp.Or(b.Get("unit").Str, v.unitOf(target)))))
}

// unitOf is the unit of a reading, by its leaf hash.
func (v *caseView) unitOf(target string) string {
	for _, e := range v.results {
		if e.Record != nil && verify.Hex(e.Hash) == target {
			return cmp.Or(e.Record.Body.Get("unit").Str, "KMT")
		}
	}
	return "KMT"
}

// undirected leaves out the characters that make a text read otherwise than it is written.
func undirected(text string) string {
	return strings.Map(func(r rune) rune {
		if '\u202a' <= r && r <= '\u202e' || '\u2066' <= r && r <= '\u2069' {
			return -1
		}
		return r
	}, text)
}

// outcomes say what became of things, by type and outcome.
var outcomes = map[string]string{
	"warranty.status/1 suspended": "Something has to be cleared up first. The clock stands.", "warranty.status/1 resumed": "We go on.",
	"warranty.status/1 approved": "We pay all of it.", "warranty.status/1 refused": "We don’t pay.",
	"warranty.appeal_decided/1 upheld": "The decision stands.", "warranty.appeal_decided/1 granted": "The appeal succeeds: we pay.",
	"warranty.appeal_decided/1 partly": "The appeal succeeds in part.", "warranty.appealed/1 ": "We appeal against this decision.",
	"warranty.payment_requested/1 ": "Please pay.", "warranty.paid/1 ": "Paid.", "warranty.job_report/1 ": "The work is done.",
	"dispute.answered/1 admits": "Our entry was wrong.", "dispute.answered/1 denies": "Our entry was right.", "dispute.answered/1 no_knowledge": "We can’t tell.",
	"dispute.appealed/1 ": "We appeal against this decision.", "case.withdrawn/1 ": "We take it back.", "correction.decided/1 rejected": "It stays as it was entered.",
	"case.message/1 ": " ", "case.evidence/1 ": " ",
}

// claims say what a dispute is about.
var disputes = []option{{"rolled_back", "The mileage was turned back"}, {"reading_wrong", "A mileage is wrong"}, {"replaced_unrecorded", "The counter was replaced, and nobody said so"},
	{"work_not_done", "Work was not done"}, {"work_missing", "Work is missing"}, {"warranty", "It is about warranty"}, {"other", "Something else is wrong"}}

func textOf(all []option, value string) string {
	if i := slices.IndexFunc(all, func(o option) bool { return o.Value == value }); i >= 0 {
		return all[i].Text
	}
	return plainCode(value)
}

// says puts a record into the words of daily life.
func (v *caseView) says(r *record.Record) string {
	b := r.Body
	out := strings.TrimSpace(outcomes[r.Type+" "+cmp.Or(b.Get("outcome").Str, b.Get("status").Str, b.Get("position").Str)])
	because := func() {
		if b.Has("reason") {
			out = strings.TrimSpace(out + " Reason: " + strings.ToLower(textOf(refusals, b.Get("reason").Str)) + ".")
		}
		if b.Has("reasons") {
			out = strings.TrimSpace(out + " " + b.Get("reasons").Str)
		}
	}
	lines := func(all []jcs.Value, fits func(jcs.Value) bool) string {
		var parts []string
		for i, l := range all {
			if fits(l) {
				parts = append(parts, v.lineOf(i))
			}
		}
		return strings.Join(parts, "; ")
	}
	switch r.Type {
	case "warranty.claim/1":
		var parts []string
		for i := range b.Get("lines").List {
			parts = append(parts, v.lineOf(i))
		}
		return "We ask for: " + strings.Join(parts, "; ") + "."
	case "warranty.status/1":
		switch b.Get("status").Str {
		case "registered":
			out = "We have your claim."
			for _, c := range v.meaning.Answers.Covers {
				if c.Record == b.Get("cover_ref").Str {
					out += " The cover ends on " + dayText(c.Ends) + "."
				}
			}
			return out
		case "more_info":
			return "Please send: " + strings.ReplaceAll(strings.Join(b.Get("missing").Strings(), ", "), "_", " ") + "."
		case "partly":
			all := b.Get("lines").List
			out = "We pay: " + lines(all, func(l jcs.Value) bool { return l.Get("ok").Int == 1 }) + ". We don’t pay: " + lines(all, func(l jcs.Value) bool { return l.Get("ok").Int == 0 }) + "."
		}
	case "warranty.payment_requested/1", "warranty.paid/1":
		if m := v.amount(b.Get("amount")); m != "" {
			out = strings.TrimSuffix(out, ".") + ": " + m + "."
		}
	case "correction.requested/1":
		if !b.Get("claim").Has("value") {
			return v.reading(b.Get("target").Str) + ", is wrong: " + strings.ReplaceAll(b.Get("reason").Str, "_", " ") + "."
		}
		return "It was " + v.mileageFor(b.Get("claim"), b.Get("target").Str) + ". Entered was " + v.reading(b.Get("target").Str) + "."
	case "correction.decided/1":
		if e := b.Get("effective"); e.Has("value") && len(v.Case.Targets) > 0 {
			out = v.mileageFor(e, v.Case.Targets[0]) + " counts."
		} else if b.Get("outcome").Str == "accepted" {
			out = "It is put right."
		}
	case "dispute.opened/1":
		return textOf(disputes, b.Get("claim").Str) + ". " + sentence("we ask: "+b.Get("remedy").Str)
	case "dispute.decided/1", "dispute.appeal_decided/1":
		var parts []string
		for _, f := range b.Get("findings").List {
			part := v.reading(f.Get("target").Str) + ": " + strings.ToLower(textOf(findings, f.Get("finding").Str))
			if e := f.Get("effective"); e.Has("value") {
				part += ", it was " + v.mileageFor(e, f.Get("target").Str)
			}
			parts = append(parts, part)
		}
		out = strings.Join(parts, "; ") + "."
	}
	if out == "" && outcomes[r.Type+" "] == "" && r.Def != nil {
		text, _ := r.Def.Say(b)
		return sentence(text)
	}
	because()
	return out
}

// lineOf is a line of the claim with its amount.
func (v *caseView) lineOf(i int) string {
	r := v.first()
	if r == nil || i >= len(r.Body.Get("lines").List) {
		return fmt.Sprintf("line %d", i+1)
	}
	l := r.Body.Get("lines").List[i]
	text := lineText(l)
	if m := v.amount(l.Get("cost")); m != "" && v.account.prices() {
		text += ", " + m
	}
	return text
}

// kindNames say what a case is.
var kindNames = map[string]string{"warranty": "Warranty claim", "correction": "A mileage to be put right", "dispute": "Dispute", "order": "Order of a part", "return": "Return of a part",
	"recall": "Recall"}

// head says what the case is about.
func (v *caseView) head() {
	v.About = kindNames[v.Case.Kind]
	what := v.About
	if r := v.first(); r != nil {
		b := r.Body
		switch v.Case.Kind {
		case "warranty":
			v.About += " " + b.Get("order_no").Str
			what = cmp.Or(b.Get("lines").List[0].Get("complaint").Str, lineText(b.Get("lines").List[0]))
		case "correction":
			v.About, what = "A mileage to be put right", "was "+v.reading(b.Get("target").Str)+" typed wrongly?"
		case "dispute":
			what = textOf(disputes, b.Get("claim").Str)
		case "order":
			what = "part " + b.Get("part_no").Str
		}
	}
	if v.Case.For != "" && v.Case.For != "self" {
		v.About += ", for the " + v.Case.For
	}
	_, n := utf8.DecodeRuneInString(what)
	v.Heading = v.car.Title() + ": " + strings.ToLower(what[:n]) + what[n:]
}
