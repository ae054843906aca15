package buyer_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/internal/mileage"
)

var attempts = flag.Int("attempts", 6, "number of random attacks on each history")

// Backdated records never improve an answer, whether one member adds them or two. Once they are no longer fresh, they
// may supply missing evidence, but they still do not soften No or lower a figure.
func TestBackdatingNeverImprovesAnAnswer_Long(t *testing.T) {
	t.Parallel()
	eachScenario(t, func(t *testing.T, _, steps string) {
		s := newScenario(t, steps, 0)
		for seed := range uint64(*attempts) {
			members := []string{"seller", "accomplice"}[:1+seed%2]
			adversary := simulate.Adversary{Rand: rand.New(rand.NewPCG(seed, uint64(len(steps)))), Members: members}
			honest, forged := s.history.Clone(), s.history.Clone()
			forged.Now = today.AddDate(0, 0, 1) // a member's records of one day are judged together
			for range 7 {
				forged = forged.Clone()
				forged.Now = forged.Now.AddDate(0, 0, adversary.Rand.IntN(2))
				adversary.Move(forged)
				correctOwn(&adversary, forged)
				honest.Now = forged.Now
				if gain := simulate.Compare(honest.Answer(s.question), forged.Answer(s.question)); gain != (simulate.Gain{}) {
					t.Fatalf("seed %d gained %+v with\n%s", seed, gain, describe(forged))
				}
			}
			honest, forged = honest.Clone(), forged.Clone()
			honest.Now = forged.Now.AddDate(2, 0, 0)
			forged.Now = honest.Now
			gain := simulate.Compare(honest.Answer(s.question), forged.Answer(s.question))
			if gain.Yes = false; gain != (simulate.Gain{}) {
				t.Fatalf("seed %d gained %+v two years after\n%s", seed, gain, describe(forged))
			}
		}
	})
}

// correctOwn sometimes lets the adversary correct one of its own records, which it may do promptly.
func correctOwn(adversary *simulate.Adversary, h *simulate.History) {
	if adversary.Rand.IntN(2) == 0 {
		return
	}
	trial := h.Clone()
	hash := adversary.Correct(trial)
	c := trial.Report().Found.Effective.Correction(hash)
	if c != nil && c.Target != nil && c.Target.Time > today.UnixMilli() {
		*h = *trial
	}
}

// A month after an entry, no withdrawal or amendment by any member improves the answer or removes a warning. The only
// exception is a typing error to which the verdict had already objected.
func TestCorrectionsDoNotCleanAHistory(t *testing.T) {
	t.Parallel()
	eachScenario(t, func(t *testing.T, _, steps string) {
		s := newScenario(t, steps, 0)
		for seed := range uint64(*attempts / 3) {
			adversary := simulate.Adversary{Rand: rand.New(rand.NewPCG(seed, uint64(len(steps)))), Members: []string{"stranger"}}
			h := s.history.Clone()
			h.Now = today.AddDate(0, 0, 30)
			before := h.Answer(s.question)
			for range 4 {
				hash := adversary.Correct(h)
				after := h.Answer(s.question)
				if c := after.Meaning().Effective.Correction(hash); c != nil && c.Outcome == effective.TypingError && before.State != buyer.Yes {
					before = after
					continue
				}
				if gain := simulate.Compare(before, after); gain != (simulate.Gain{}) || warnings(after) < warnings(before) {
					t.Fatalf("seed %d gained %+v, %v from %v with\n%s", seed, gain, after.Beside, before.Beside, describe(h))
				}
			}
		}
	})
}

// warnings counts the warnings beside the verdict, except for an expired inspection, which ceases to exist with its test.
func warnings(a *buyer.Answer) (count int) {
	for _, fact := range a.Beside {
		if fact.Sign != buyer.Good && fact.Code != "inspection_over" && fact.Code != "inspection_passed" && fact.Code != "inspection_valid" {
			count++
		}
	}
	return count
}

func describe(h *simulate.History) string {
	var out strings.Builder
	for _, e := range h.Report().Results {
		fmt.Fprintf(&out, "%s %s %s %s\n", e.Record.Author, e.Record.EventTime.Format("2006-01-02"), e.Record.Type, e.Record.Body.Bytes())
	}
	fmt.Fprint(&out, h.Effects, h.Answer(buyer.Question{}).Reasons)
	return out.String()
}

// However many batches a seller logs before and after it, another member's backdated evidence counts.
func TestFloodingDoesNotHideEvidence(t *testing.T) {
	t.Parallel()
	h := &newScenario(t, "prompt; tester 1100 42000; tester 740 61000; tester 370 80000; tester 200 100000", 0).history
	h.Prompt = false
	flood := func(from int) {
		for day := from; day < from+40; day++ {
			h.Logged = today.AddDate(0, 0, day-100)
			h.Read("seller", today.AddDate(0, 0, day-1090), int64(42_500+50*day), "KMT")
		}
	}
	photo := jcs.Field{Name: "attachments", Value: jcs.Array(jcs.Make().With("kind", jcs.Text("photo")))}
	flood(0)
	high := h.Read("garage", today.AddDate(0, 0, -230), 115_000, "KMT", photo)
	flood(40)
	low := h.Read("seller", today.AddDate(0, 0, -230), 99_000, "KMT")
	h.Add("seller", today.AddDate(0, 0, -230), "odometer.replaced/1",
		jcs.Make().With("before_ref", jcs.Text(high)).With("after_ref", jcs.Text(low)))
	if a := h.Answer(buyer.Question{}); a.State != buyer.No {
		t.Errorf("got %s: %v", a.State, a.Reasons)
	}
}

// busyHistory has 500 readings by 20 members. Most are backdated, in many batches. One reading in every
// period has a digit too many.
func busyHistory(period int) *simulate.History {
	h, rng := &simulate.History{Now: today}, rand.New(rand.NewPCG(1, 1))
	read := func(author string, week int) {
		value := int64(20_000 + 300*week)
		if week%period == period-1 {
			value *= 10
		}
		h.Read(author, today.AddDate(0, 0, 7*(week-499)), value, "KMT")
	}
	h.Prompt = true
	for week := 4; week < 500; week += 5 {
		read("depot", week)
	}
	h.Prompt = false
	late := slices.DeleteFunc(rng.Perm(500), func(week int) bool { return week%5 == 4 })
	for i, week := range late {
		h.Logged = today.AddDate(0, 0, i/3-len(late)/3)
		read(fmt.Sprint("garage", i/20), week)
	}
	return h
}

func TestEvaluationsAreBounded(t *testing.T) {
	t.Parallel()
	r := busyHistory(1000).Report()
	a := mileage.Analyse(r.Found, r.Results)
	if n := len(a.Views) + len(slices.Collect(a.FreshViews())); len(a.Late) < 350 || n > 17 {
		t.Errorf("%d evaluations for %d late records, want at most 17", n, len(a.Late))
	}
}

// BenchmarkVerdict500 measures the judgement and the verdict together. The target is 100 ms.
func BenchmarkVerdict500(b *testing.B) {
	for _, period := range []int{1000, 48, 7, 2} {
		h := busyHistory(period)
		b.Run(fmt.Sprint("errors=", 500/period), func(b *testing.B) {
			for b.Loop() {
				h.Answer(buyer.Question{})
			}
		})
	}
}
