package buyer_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/buyertest"
	"github.com/milepost-log/milepost/verify/buyer/sketch"
	"github.com/milepost-log/milepost/verify/cases"
)

// scenario is one case of testdata/verdicts.txt, which describes the notation.
type scenario struct {
	history     simulate.History
	question    buyer.Question
	hashes      []string         // leaf hash of each record
	figures     map[string]int64 // expected figures, by their name in the notation
	says, omits []string         // IDs of the messages that the answer must and must not contain
}

// newScenario builds a case. The salt changes every leaf hash.
func newScenario(t *testing.T, steps string, salt uint64) *scenario {
	s := &scenario{
		history: simulate.History{Now: today, Salt: salt}, question: buyer.Question{VIN: vin, Now: today},
		figures: map[string]int64{},
	}
	for step := range strings.SplitSeq(steps, ";") {
		words := strings.Fields(step)
		d, _ := scalar.ParseDistance(words[len(words)-1])
		switch words[0] {
		case "prompt":
			s.history.Prompt = true
		case "logged":
			s.history.Prompt, s.history.Logged = false, today.AddDate(0, 0, -int(d.Value))
		case "dispute":
			s.history.Disputed = append(s.history.Disputed, s.hashes[d.Value])
		case "withdraw":
			withdrawal := cases.Effect{Target: s.hashes[d.Value], By: "own", Case: "own", Kind: cases.Excluded, Reason: "duplicate"}
			s.history.Effects = append(s.history.Effects, withdrawal)
		case "retract", "amend":
			s.correct(t, words)
		case "strike":
			s.decide(s.hashes[d.Value], "not_actual")
		case "uphold":
			s.decide(s.hashes[d.Value], "actual")
		case "confirm":
			s.confirm(s.hashes[d.Value])
		case "says":
			s.says = append(s.says, words[1])
		case "omits":
			s.omits = append(s.omits, words[1])
		case "minimum", "covered", "total", "doubt", "uncounted", "notes":
			s.figures[words[0]] = d.Value
		case "standing":
			s.history.Standings = map[string]verify.Standing{words[1]: verify.Standing(words[2])}
		case "self-correct":
			s.history.Effects = []cases.Effect{{Target: s.hashes[len(s.hashes)-1], By: "own", Case: "own", Kind: cases.Replaced, Value: &d.Value}}
		case "dashboard":
			s.question.Dashboard, s.question.DashboardUnit = &d.Value, d.Unit
		default:
			s.record(t, words)
		}
	}
	return s
}

func (s *scenario) record(t *testing.T, words []string) {
	ago, err := strconv.Atoi(words[1])
	if err != nil {
		t.Fatal(err)
	}
	day := today.Truncate(24*time.Hour).AddDate(0, 0, -ago)
	body := jcs.Make()
	for _, field := range words[3:] {
		name, text, _ := strings.Cut(field, "=")
		value := jcs.Text(text)
		if n, err := strconv.Atoi(text[1:]); err == nil && text[0] == '@' {
			value = jcs.Text(s.hashes[n])
		} else if name == "attachments" {
			value = jcs.Array(jcs.Make().With("kind", value))
		} else if v, err := jcs.Read([]byte(`{"v":` + text + `}`)); err == nil {
			value = v.Get("v")
		}
		body = body.With(name, value)
	}
	if d, ok := scalar.ParseDistance(words[2]); ok {
		s.hashes = append(s.hashes, s.history.Read(words[0], day, d.Value, cmp.Or(d.Unit, "KMT"), body.Obj...))
	} else {
		s.hashes = append(s.hashes, s.history.Add(words[0], day, words[2], body))
	}
}

// confirm adds an arbitrator's finding that a record is actual.
func (s *scenario) confirm(hash string) {
	s.history.Effects = append(s.history.Effects, cases.Effect{Target: hash, By: "decision", Case: "dispute", Kind: cases.Confirmed})
	s.decide(hash, "actual")
}

// decide adds a finding without an effect, as the case rules do for every record but a reading.
func (s *scenario) decide(hash, finding string) {
	decision := cases.Decision{Hash: "decision", Index: uint64(len(s.hashes)), Finding: map[string]string{hash: finding}}
	s.history.Cases = append(s.history.Cases, cases.Status{
		Case: "dispute", Kind: "dispute", Targets: []string{hash}, Decisions: []cases.Decision{decision},
	})
}

// correct adds the withdrawal or the amendment of a record by its author. An amendment changes the mileage.
func (s *scenario) correct(t *testing.T, words []string) {
	position, err := strconv.Atoi(words[1])
	if err != nil {
		t.Fatal(err)
	}
	entry := s.history.Report().Found.Effective.Entry(s.hashes[position])
	r, draft := entry.Original, entry.Withdrawal("other")
	if d, _ := scalar.ParseDistance(words[len(words)-1]); words[0] == "amend" {
		body := r.Body.With("value", jcs.Number(d.Value))
		if r.Body.Has("reading") {
			body = r.Body.With("reading", r.Body.Get("reading").With("value", jcs.Number(d.Value)))
		}
		draft = entry.Amendment("entry_error", body, r.EventTime)
	}
	s.hashes = append(s.hashes, s.history.Add(r.Author, today, draft.Type, draft.Body))
}

// eachScenario runs a parallel subtest for each case. Its arguments are the expected state and code, and the steps.
func eachScenario(t *testing.T, test func(t *testing.T, want, steps string)) {
	data, err := os.ReadFile("testdata/verdicts.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(strings.ReplaceAll(string(data), "\n\t", ";"), "\n") {
		if line == "" || line[0] == '#' {
			continue
		}
		heading, steps, _ := strings.Cut(line, ";")
		want, name, _ := strings.Cut(heading, ": ")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, want, steps)
		})
	}
}

func TestVerdicts(t *testing.T) {
	t.Parallel()
	eachScenario(t, func(t *testing.T, want, steps string) {
		s := newScenario(t, steps, 0)
		r := s.history.Report()
		a := buyer.Of(r, s.question)
		if got := string(a.State) + " " + a.Reasons[0].Code; got != want {
			t.Fatalf("got %s, want %s: %v", got, want, a.Reasons)
		}
		got := map[string]*int64{
			"minimum": a.DashboardAtLeastKM, "covered": a.CoveredAtLeastKM, "total": a.TotalKM, "doubt": a.InDoubtKM,
			"uncounted": new(int64(len(a.NotCounted))), "notes": new(int64(len(a.Notes))),
		}
		for name, want := range s.figures {
			if n := *cmp.Or(got[name], new(int64)); n != want {
				t.Errorf("%s is %d, want %d", name, n, want)
			}
		}
		for _, id := range slices.Concat(s.says, s.omits) {
			if contains(t, a, id) != slices.Contains(s.says, id) {
				t.Errorf("message %s: got %q, %q", id, a.More, a.Do)
			}
		}
		if (a.Compared != nil) != (s.question.Dashboard != nil) {
			t.Errorf("dashboard result: %v", a.Compared)
		}
		checkLanguages(t, r, a)
	})
}

// contains reports whether an English answer includes a message, with any arguments.
func contains(t *testing.T, a *buyer.Answer, id string) bool {
	if !locale.Has(id) {
		t.Fatalf("there is no message %s", id)
	}
	pattern := regexp.MustCompile(`\\\{\w+\\\}`).ReplaceAllString(regexp.QuoteMeta(locale.English.Text(id, nil)), ".+")
	return slices.ContainsFunc(slices.Concat(a.More, a.Do), regexp.MustCompile("^"+pattern+"$").MatchString)
}

// An author can choose a leaf hash by signing again, so no result may depend on it.
func TestHashesDoNotAffectVerdicts(t *testing.T) {
	t.Parallel()
	eachScenario(t, func(t *testing.T, _, steps string) {
		var first []byte
		for salt := range uint64(8) {
			s := newScenario(t, steps, salt*0x9e3779b97f4a7c15)
			a := s.history.Answer(s.question)
			for i := range a.NotCounted {
				a.NotCounted[i].Record = strconv.Itoa(slices.Index(s.hashes, a.NotCounted[i].Record))
			}
			got, err := json.Marshal(a)
			if salt == 0 {
				first = got
			}
			if err != nil || !bytes.Equal(got, first) {
				t.Fatalf("with other hashes: %v\n%s\nwas\n%s", err, got, first)
			}
		}
	})
}

// checkLanguages requires the same verdict in every language, with no message or argument missing.
func checkLanguages(t *testing.T, r *verify.Report, english *buyer.Answer) {
	t.Helper()
	for _, lang := range locale.Languages {
		a := english.In(string(lang))
		texts := slices.Concat(a.More, a.Do, []string{a.Question(), a.Lead()})
		if a.Evidence != nil {
			texts = append(texts, a.Evidence.Sentence)
		}
		for _, r := range a.NotCounted {
			texts = append(texts, r.Sentence)
		}
		for _, reason := range slices.Concat(a.Reasons, a.Notes) {
			texts = append(texts, reason.Sentence)
		}
		for _, fact := range a.Beside {
			texts = append(texts, fact.Sentence)
		}
		for _, e := range a.History() {
			texts = append(texts, e.What)
			for _, note := range e.Marks {
				texts = append(texts, note.Text)
			}
		}
		if plot := sketch.Of(r, a); plot != nil {
			texts = append(texts, plot.Label)
		}
		if strings.Contains(strings.Join(texts, ""), "{") || len(a.Do) == 0 {
			t.Errorf("%s: incomplete text: %q", lang, texts)
		}
		if a.State != english.State || (a.Sentence == english.Sentence) != (lang == locale.English) {
			t.Errorf("%s: %s, %q", lang, a.State, a.Sentence)
		}
		if (a.State == buyer.Yes) != (a.Sentence == a.Lead()+" "+a.Rest()) {
			t.Errorf("%s: the heading %q %q does not match %q", lang, a.Lead(), a.Rest(), a.Sentence)
		}
	}
}

func TestSignedFilesInEveryLanguage(t *testing.T) {
	t.Parallel()
	for _, c := range buyertest.Cases() {
		r := verify.Verify(c.File, c.Options())
		checkLanguages(t, r, buyer.Of(r, buyer.Question{File: c.File, VIN: c.VIN, Now: c.Now, Dashboard: new(int64(99_000))}))
	}
}

func TestEvidenceLine(t *testing.T) {
	t.Parallel()
	s := newScenario(t, "prompt; garage 1500 15200; tester 900 38900; garage 370 58100; lessor 6 71300", 0)
	s.question.Now = today.AddDate(0, 0, 3)
	const want = "3 independent sources · 4 years covered · longest gap 20 months · file 3 days old"
	if got := buyer.Of(s.history.Report(), s.question).Evidence.Sentence; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// FuzzVerdict builds a history from four bytes per reading. A contradiction never gets Yes without a note, and a
// history without one never gets No.
func FuzzVerdict(f *testing.F) {
	f.Add([]byte{0, 90, 1, 0, 1, 90, 2, 0, 0, 90, 1, 9, 5, 0, 3, 0})
	f.Add([]byte{4, 90, 12, 100, 1, 90, 12, 200, 8, 0, 0, 9, 1, 200, 255, 0})
	f.Fuzz(func(t *testing.T, data []byte) {
		h, day := simulate.History{Now: today, Prompt: true}, today.AddDate(-4, 0, 0)
		for b := range slices.Chunk(data[:min(len(data), 64)/4*4], 4) {
			day = day.AddDate(0, 0, 3*int(b[1]))
			source := jcs.Field{Name: "source", Value: jcs.Text([]string{"visual", "photo", "document", "estimate"}[b[0]>>3&3])}
			h.Read([]string{"garage", simulate.Inspector}[b[0]&1], day, 30*(int64(b[2])<<8|int64(b[3])),
				[]string{"KMT", "SMI"}[b[0]>>2&1], source)
		}
		r := h.Report()
		a := buyer.Of(r, buyer.Question{VIN: vin, Now: today})
		if broken := len(r.Found.Judgement.Breaks) > 0; broken && a.State == buyer.Yes && a.Notes == nil || !broken && a.State == buyer.No {
			t.Errorf("%s with breaks %v", a.State, r.Found.Judgement.Breaks)
		}
		checkLanguages(t, r, a)
	})
}
