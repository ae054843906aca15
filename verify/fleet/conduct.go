package fleet

import (
	"slices"
	"time"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/internal/mileage"
	"github.com/milepost-log/milepost/verify/judge"
)

// Conduct describes how members dealt with one vehicle. It uses the same rules as the buyer's verdict, and like the
// verdict it accuses nobody.
type Conduct struct {
	Holdings       []Holding // in order of their dates
	Contradictions []Contradiction
	Late           []LateEntry // in log order
	// Withdrawers lists the members that withdrew an entry of their own, whether or not the withdrawal took effect.
	Withdrawers []string
}

// Holding is a period in which a member had a vehicle for sale. It is inferred from purchases, sales, ends of leases
// and repossessions. Private owners do not appear.
type Holding struct {
	Member string
	From   string // YYYY-MM-DD; empty if only the sale was recorded
	To     string // YYYY-MM-DD; empty if no later trade was recorded

	// Decrease is true if an unexplained decrease may have happened during the holding: the period between its two
	// readings overlaps the holding.
	Decrease bool
	// DecreaseAtPurchase is true if the lower reading of an unexplained decrease is from the day of the purchase.
	DecreaseAtPurchase bool
}

// Contradiction is a pair of readings that cannot both be correct as they were entered.
type Contradiction struct {
	Earlier, Later string // leaf hashes, in hex
	ChangeKM       int64  // negative for a decrease
	Unexplained    bool   // it is a decrease without an innocent explanation
	Suspect        string // leaf hash of the reading that is probably an entry error; empty if neither is
}

// LateEntry is a reading, odometer replacement or rollover that the verdict treats as logged late.
type LateEntry struct {
	Record    string // leaf hash, in hex
	Member    string
	Days      int64 // between its date and the day on which it was logged
	Backdated bool  // its author could already see a later reading
}

// ConductOf examines one vehicle's history.
func ConductOf(m *verify.Meaning, results []verify.Result) (c Conduct) {
	analysis := mileage.Analyse(m, results)
	contradictions := analysis.Contradictions()
	for _, x := range contradictions {
		change := judge.In("KMT", max(x.Distance(), -x.Distance()))
		if x.Distance() < 0 {
			change = -change
		}
		contradiction := Contradiction{Earlier: x.From.Hash, Later: x.To.Hash, ChangeKM: change, Unexplained: x.Unexplained()}
		if x.Suspect.Reading != nil && !x.Unexplained() {
			contradiction.Suspect = x.Suspect.Hash
		}
		c.Contradictions = append(c.Contradictions, contradiction)
	}
	for _, h := range analysis.Holdings() {
		holding := Holding{Member: h.Member}
		if h.Bought || h.From != h.To {
			holding.From = mileage.Date(h.From).Format(time.DateOnly)
		}
		if h.To != mileage.StillHeld {
			holding.To = mileage.Date(h.To).Format(time.DateOnly)
		}
		for _, x := range contradictions {
			holding.Decrease = holding.Decrease || x.Unexplained() && h.Covers(x.Step)
			holding.DecreaseAtPurchase = holding.DecreaseAtPurchase || x.Unexplained() && h.Precedes(x.Step)
		}
		c.Holdings = append(c.Holdings, holding)
	}
	for _, r := range analysis.Late {
		if !r.DescribesVehicle() {
			c.Late = append(c.Late, LateEntry{r.Hash, r.Record.Author, r.LogDay - r.Day, r.Backdated})
		}
	}
	c.Withdrawers = withdrawers(m, results)
	return c
}

func withdrawers(m *verify.Meaning, results []verify.Result) (members []string) {
	withdrawals := map[string]bool{} // by leaf hash
	for _, e := range m.Effects {
		withdrawals[e.By] = withdrawals[e.By] || e.Kind == cases.Excluded && mileage.SelfCorrected(e)
	}
	withdraws := func(e verify.Result) bool {
		c := m.Effective.Correction(verify.Hex(e.Hash))
		return withdrawals[verify.Hex(e.Hash)] || c != nil && c.Target != nil && c.Version == nil
	}
	for _, e := range results {
		if e.Record != nil && withdraws(e) && !slices.Contains(members, e.Record.Author) {
			members = append(members, e.Record.Author)
		}
	}
	return members
}
