package main

import (
	"math/rand/v2"
	"slices"

	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/record/jcs"
)

// These labels state what an injected pattern really is, so that verdicts can be compared with the truth.
const (
	innocent = "error"
	fraud    = "fraud"
	hidden   = "hidden fraud" // fraud that cannot be distinguished from an honest history
)

// injector applies a pattern at one position of a history in miles. It returns nil if the pattern does not fit there.
type injector func(rng *rand.Rand, visits []visit, at int) []visit

type pattern struct {
	truth, name string
	inject      injector
}

func patterns() (all []pattern) {
	for _, s := range entryErrors {
		all = append(all, pattern{innocent, s.name, inMiddle(mistype(s))})
	}
	return append(all,
		pattern{innocent, "any of these, copied at a retest", inMiddle(copiedAtRetest)},
		pattern{innocent, "any of these, in the first or last reading", mistypedAtEnd},
		pattern{innocent, "rounded down a day later", roundedDown},
		pattern{innocent, "five-digit rollover", rolledOver},
		pattern{fraud, "wound back 10-60% below the previous reading", woundBack},
		pattern{fraud, "the same, previous reading photographed", woundBackAfterPhoto},
		pattern{fraud, "wound back before two inspections", inMiddle(woundBackTwice)},
		pattern{fraud, "75% of a three-year gap removed", woundBackInGap},
		pattern{fraud, "odometer blocked for a year", skim(98)},
		pattern{fraud, "half a year removed, control unit read", controlUnitRead},
		pattern{fraud, "history invented by the seller", invented},
		pattern{hidden, "half a year removed", skim(50)},
		pattern{hidden, "wound back before the first reading", woundBackBeforeFirst},
	)
}

func inMiddle(inject injector) injector {
	return func(rng *rand.Rand, visits []visit, at int) []visit {
		if at == 0 || at == len(visits)-1 {
			return nil
		}
		return inject(rng, visits, at)
	}
}

func mistype(s entryError) injector {
	return func(rng *rand.Rand, visits []visit, at int) []visit {
		var ok bool
		if visits[at].entered, ok = s.make(rng, visits[at].entered); !ok {
			return nil
		}
		return visits
	}
}

func mistypedAtEnd(rng *rand.Rand, visits []visit, at int) []visit {
	if at != 0 && at != len(visits)-1 {
		return nil
	}
	return mistype(entryErrors[rng.IntN(len(entryErrors))])(rng, visits, at)
}

// repeatNextDay inserts a copy of a visit on the following day.
func repeatNextDay(visits []visit, at int) []visit {
	again := visits[at]
	again.day = again.day.AddDate(0, 0, 1)
	return slices.Insert(visits, at+1, again)
}

func copiedAtRetest(rng *rand.Rand, visits []visit, at int) []visit {
	if mistype(entryErrors[rng.IntN(len(entryErrors))])(rng, visits, at) == nil {
		return nil
	}
	return repeatNextDay(visits, at)
}

func roundedDown(_ *rand.Rand, visits []visit, at int) []visit {
	visits = repeatNextDay(visits, at)
	visits[at+1].value -= visits[at].value % 1000
	return visits
}

func rolledOver(_ *rand.Rand, visits []visit, at int) []visit {
	const capacity = 100_000
	if at != 0 || visits[0].value/capacity == visits[len(visits)-1].value/capacity {
		return nil
	}
	for i := range visits {
		visits[i].value %= capacity
	}
	return visits
}

// lower subtracts the given miles from every reading in visits[from:].
func lower(visits []visit, from int, miles int64) []visit {
	for i := from; i < len(visits); i++ {
		visits[i].value -= miles
	}
	return visits
}

func woundBack(rng *rand.Rand, visits []visit, at int) []visit {
	if at == 0 || visits[at-1].value < 30_000 {
		return nil
	}
	return lower(visits, at, visits[at].value-visits[at-1].value*(40+rng.Int64N(51))/100)
}

func woundBackAfterPhoto(rng *rand.Rand, visits []visit, at int) []visit {
	if woundBack(rng, visits, at) == nil {
		return nil
	}
	visits[at-1].fields = []jcs.Field{{Name: "source", Value: jcs.Text("photo")}}
	return visits
}

// woundBackTwice simulates a rollback in each of two consecutive years. Each time, a garage records the mileage, and
// most of the year's distance is removed before the next day's inspection.
func woundBackTwice(_ *rand.Rand, visits []visit, at int) []visit {
	for _, i := range []int{at + 1, at} {
		visits = repeatNextDay(visits, i)
		visits[i].author, visits[i+1].author = "garage", simulate.Inspector
		lower(visits, i+1, (visits[i].value-visits[i-1].value)*2/3)
	}
	return visits
}

func woundBackInGap(rng *rand.Rand, visits []visit, at int) []visit {
	if at < 3 {
		return nil
	}
	return skim(75)(rng, slices.Delete(visits, at-2, at), at-2)
}

// skim removes a percentage of the distance since the previous reading, so that the mileage never decreases.
func skim(percent int64) injector {
	return func(_ *rand.Rand, visits []visit, at int) []visit {
		if at == 0 {
			return nil
		}
		return lower(visits, at, (visits[at].value-visits[at-1].value)*percent/100)
	}
}

func controlUnitRead(rng *rand.Rand, visits []visit, at int) []visit {
	visits[at].fields = []jcs.Field{{Name: "ecu_km", Value: jcs.Number(visits[at].mm() / scalar.Kilometre)}}
	return skim(50)(rng, visits, at)
}

func invented(_ *rand.Rand, visits []visit, at int) []visit {
	if at != 0 {
		return nil
	}
	for i := range visits {
		visits[i].author, visits[i].value = "seller", visits[i].value/2
	}
	return visits
}

func woundBackBeforeFirst(_ *rand.Rand, visits []visit, at int) []visit {
	if at != 2 {
		return nil
	}
	return lower(visits[at:], 0, visits[at].value/2)
}
