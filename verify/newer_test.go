package verify_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
)

// An unknown term gives the reason code "too_new" if it is really on the log, and "changed" if somebody edited it
// into the file.
func TestUnknownTerms(t *testing.T) {
	t.Parallel()
	sealed := func(w *world) *verify.File {
		w.seal()
		return w.file(vinA)
	}
	for name, build := range map[string]func(*world) *verify.File{
		"role": func(w *world) *verify.File {
			w.grantRole(dealer, "fitter", "novelty")
			return sealed(w)
		},
		"member kind": func(w *world) *verify.File {
			w.admit("later.example", nil, "DLR", "novelty")
			w.reading("later.example", vinA, 50_000, w.workshop("later.example"))
			return sealed(w)
		},
		"rule field": func(w *world) *verify.File {
			w.publish(2, func(rules jcs.Value) jcs.Value { return rules.With("novelty", jcs.Number(1)) })
			return sealed(w)
		},
		"subject of a record": func(w *world) *verify.File {
			subjects := []string{"novelty/1", "vehicle/" + vinA}
			w.add(envelope{"battery.fitted/1", dealer, subjects, obj("n", 1), nil}, w.workshop(dealer))
			return sealed(w)
		},
		"history": func(w *world) *verify.File {
			w.add(envelope{"battery.made/1", dealer, []string{"novelty/1"}, obj("n", 1), nil}, w.workshop(dealer))
			f := sealed(w)
			f.Histories = append(f.Histories, w.fileHistory("novelty/1", len(w.leaves)))
			sortHistories(f)
			return f
		},
	} {
		w := newWorld(t)
		file := build(w).Bytes()
		forged := bytes.ReplaceAll(file, []byte("novelty"), []byte("noveltz"))
		for want, data := range map[string][]byte{"too_new": file, "changed": forged} {
			r := verify.Verify(data, w.options())
			a := buyer.Of(r, buyer.Question{File: data, VIN: vinA})
			if r.Genuine || a.State != buyer.CantSay || a.Reasons[0].Code != want {
				t.Errorf("unknown %s: got %v (%v), want %s", name, a.Reasons, r.Failure, want)
			}
		}
	}
}

func TestStandings(t *testing.T) {
	t.Parallel()
	suspend := func(reason string) func(*world) {
		return func(w *world) {
			w.byGovernors("member.suspended/1", "member/"+inspector, obj("name", inspector, "reason", reason))
		}
	}
	compromise := func(afterReading time.Duration) func(*world) {
		return func(w *world) {
			since := record.FormatUTC(time.UnixMilli(w.clock).Add(afterReading))
			w.clock += (2 * time.Hour).Milliseconds()
			w.revokeKey(inspector, w.workshop(inspector), "compromised", since)
		}
	}
	for name, c := range map[string]struct {
		event func(*world)
		want  verify.Standing
	}{
		"suspended for unpaid fees": {suspend("unpaid"), verify.StandingInspector},
		"suspended for fraud":       {suspend("odometer_fraud"), verify.StandingFraud},
		"reinstated":                {func(w *world) { suspend("fraud")(w); w.reinstate(inspector) }, verify.StandingInspector},
		"key stolen beforehand":     {compromise(-time.Hour), verify.StandingCompromised},
		"key stolen afterwards":     {compromise(time.Hour), verify.StandingInspector},
	} {
		w := newWorld(t)
		hash := w.hashAt(w.reading(inspector, vinA, 50_000, w.workshop(inspector)))
		w.seal()
		c.event(w)
		w.seal()
		if got := accepted(t, w.file(vinA).Bytes(), w.options()).Found.Standings[hash]; got != c.want {
			t.Errorf("%s: standing %q, want %q", name, got, c.want)
		}
	}
}
