package buyer_test

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/mileage/simulate"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/buyertest"
	"github.com/milepost-log/milepost/verify/buyer/sketch"
	"github.com/milepost-log/milepost/verify/cases"
)

// scenario is one case of testdata/verdicts.txt, which describes the notation.
type scenario struct {
	history          simulate.History
	question         buyer.Question
	last             string // leaf hash of the latest reading
	minimum, covered int64  // expected distances in km; 0 if not checked
}

func newScenario(t *testing.T, steps string) *scenario {
	s := &scenario{history: simulate.History{Now: today}, question: buyer.Question{VIN: vin, Now: today}}
	for step := range strings.SplitSeq(steps, ";") {
		words := strings.Fields(step)
		d, _ := locale.ParseDistance(words[len(words)-1])
		switch words[0] {
		case "prompt":
			s.history.Prompt = true
		case "standing":
			s.history.Standings = map[string]verify.Standing{words[1]: verify.Standing(words[2])}
		case "self-correct":
			s.history.Effects = []cases.Effect{{Target: s.last, By: "own", Case: "own", Kind: cases.Replaced, Value: &d.Value}}
		case "dashboard":
			s.question.Dashboard, s.question.DashboardUnit = &d.Value, d.Unit
		case "minimum":
			s.minimum = d.Value
		case "covered":
			s.covered = d.Value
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
			value = jcs.Text(hashOf(n))
		} else if v, err := jcs.Read([]byte(`{"v":` + text + `}`)); err == nil {
			value = v.Get("v")
		}
		body = body.With(name, value)
	}
	if d, ok := locale.ParseDistance(words[2]); ok {
		s.last = s.history.Read(words[0], day, d.Value, cmp.Or(d.Unit, "KMT"), body.Obj...)
	} else {
		s.history.Add(words[0], day, words[2], body)
	}
}

func TestVerdicts(t *testing.T) {
	t.Parallel()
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
			s := newScenario(t, steps)
			r := s.history.Report()
			a := buyer.Of(r, s.question)
			if got := string(a.State) + " " + a.Reasons[0].Code; got != want {
				t.Fatalf("got %s, want %s: %v", got, want, a.Reasons)
			}
			if s.minimum != 0 && *a.DashboardAtLeastKM != s.minimum || s.covered != 0 && *a.CoveredAtLeastKM != s.covered {
				t.Errorf("dashboard at least %v, covered %v", a.Dashboard, a.Covered)
			}
			if (a.Compared != nil) != (s.question.Dashboard != nil) {
				t.Errorf("dashboard result: %v", a.Compared)
			}
			checkLanguages(t, r, a)
		})
	}
}

// checkLanguages requires the same verdict in every language, with no message or argument missing.
func checkLanguages(t *testing.T, r *verify.Report, english *buyer.Answer) {
	t.Helper()
	for _, lang := range locale.Languages {
		a := english.In(string(lang))
		texts := slices.Concat(a.More, a.Do, []string{a.Question(), a.Lead()})
		for _, reason := range a.Reasons {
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
	s := newScenario(t, "garage 1500 15200; tester 900 38900; garage 370 58100; lessor 6 71300")
	s.question.Now = today.AddDate(0, 0, 3)
	const want = "3 independent sources · 4 years covered · longest gap 20 months · file 3 days old"
	if got := buyer.Of(s.history.Report(), s.question).Evidence.Sentence; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// FuzzVerdict builds a history from four bytes per reading. A contradiction never gets Yes, and a history without one
// never gets No.
func FuzzVerdict(f *testing.F) {
	f.Add([]byte{0, 90, 1, 0, 1, 90, 2, 0, 0, 90, 1, 9, 5, 0, 3, 0})
	f.Add([]byte{4, 90, 12, 100, 1, 90, 12, 200, 8, 0, 0, 9, 1, 200, 255, 0})
	f.Fuzz(func(t *testing.T, data []byte) {
		h, day := simulate.History{Now: today}, today.AddDate(-4, 0, 0)
		for b := range slices.Chunk(data[:min(len(data), 64)/4*4], 4) {
			day = day.AddDate(0, 0, 3*int(b[1]))
			source := jcs.Field{Name: "source", Value: jcs.Text([]string{"visual", "photo", "document", "estimate"}[b[0]>>3&3])}
			h.Read([]string{"garage", simulate.Inspector}[b[0]&1], day, 30*(int64(b[2])<<8|int64(b[3])),
				[]string{"KMT", "SMI"}[b[0]>>2&1], source)
		}
		r := h.Report()
		a := buyer.Of(r, buyer.Question{VIN: vin, Now: today})
		if broken := len(r.Found.Judgement.Breaks) > 0; broken && a.State == buyer.Yes || !broken && a.State == buyer.No {
			t.Errorf("%s with breaks %v", a.State, r.Found.Judgement.Breaks)
		}
		checkLanguages(t, r, a)
	})
}
