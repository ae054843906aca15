package main

import (
	"math/rand/v2"

	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/verify/judge"
)

// tally counts the outcomes of injected errors.
type tally struct {
	name     string
	injected int
	silent   int // the error contradicts no other reading
	visible  int
	named    int // only the wrong reading was named as suspect
	listed   int // the wrong reading was listed on one side of a break
	wrong    int // an honest reading was named as suspect
	missed   int // the error contradicts another reading but was not reported
	repaired int // the wrong reading was named, and the first three suggestions include the true value
}

func (t *tally) add(o tally) {
	t.injected += o.injected
	t.silent += o.silent
	t.visible += o.visible
	t.named += o.named
	t.listed += o.listed
	t.wrong += o.wrong
	t.missed += o.missed
	t.repaired += o.repaired
}

// count judges a history in which reading i is wrong. The argument truth is the correct reading, and h holds the
// other readings.
func (t *tally) count(h *judge.History, rs []entered, i int, truth entered) {
	was := h.Entries[i]
	h.Entries[i] = rs[i].entry(i)
	defer func() { h.Entries[i] = was }()
	t.injected++
	visible := contradicted(rs, i)
	if visible {
		t.visible++
	} else {
		t.silent++
	}
	j := judge.Judge(h, judge.ParamsOf(nil), 0)
	named, listed := false, false
	for _, r := range j.Readings {
		switch {
		case r.Named && r.Hash != name(i):
			t.wrong++
		case r.Hash == name(i):
			named, listed = r.Named, r.BothSides
		}
	}
	switch {
	case !visible:
	case named:
		t.named++
		if offered(j, i, truth) {
			t.repaired++
		}
	case listed:
		t.listed++
	default:
		t.missed++
	}
}

// offered reports whether any suggestion matches the true value within the tolerance.
func offered(j *judge.Judgement, i int, truth entered) bool {
	for _, b := range j.Breaks {
		for _, s := range b.Suggestions {
			d := s.Value*scalar.Length(s.Unit) - truth.mm()
			if s.Record == name(i) && max(d, -d) <= 100*scalar.Kilometre {
				return true
			}
		}
	}
	return false
}

// honestRow is the outcome for the unmodified series at one tolerance.
type honestRow struct {
	tolerance       string
	cars, readings  int
	breaks          int
	jumps, standing int
}

// honest judges the unmodified series at three tolerances.
func honest(cars []series) (rows []honestRow) {
	for _, c := range []struct {
		name   string
		metres int64
	}{{"0", 0}, {"100 km", 100_000}, {"100 mi", 160_934}} {
		p := judge.DefaultParams()
		p["tol_kmt_m"], p["tol_smi_m"] = c.metres, c.metres
		row := honestRow{tolerance: c.name, cars: len(cars)}
		for _, s := range cars {
			j := judge.Judge(history(s.entered()), judge.ParamsOf(p), 0)
			row.readings += len(s.readings)
			row.breaks += len(j.Breaks)
			for _, f := range j.Flags {
				switch f.Code {
				case "jump":
					row.jumps++
				case "static":
					row.standing++
				}
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// typos injects one error of each kind into each reading of each series.
func typos(all []series) (rows []tally) {
	rng := rand.New(rand.NewPCG(1, 4))
	for _, entryError := range entryErrors {
		t := tally{name: entryError.name}
		for _, s := range all {
			rs := s.entered()
			h := history(rs)
			for i, truth := range rs {
				ok := false
				for range 8 { // retry, because a random error may leave the value unchanged
					if rs[i], ok = entryError.make(rng, truth); ok {
						break
					}
				}
				if ok {
					t.count(h, rs, i, truth)
				}
				rs[i] = truth
			}
		}
		rows = append(rows, t)
	}
	return rows
}

// strangers puts a reading of one car into the history of another.
func strangers(all []series, n int) tally {
	rng := rand.New(rand.NewPCG(2, 4))
	t := tally{name: "another car's reading"}
	for t.injected < n {
		s, other := all[rng.IntN(len(all))], all[rng.IntN(len(all))]
		if s.name[:2] == other.name[:2] { // series such as N2 and N2/5 come from the same car
			continue
		}
		rs := s.entered()
		h := history(rs)
		i := rng.IntN(len(rs))
		truth := rs[i]
		rs[i].value = other.readings[rng.IntN(len(other.readings))].value
		t.count(h, rs, i, truth)
	}
	return t
}
