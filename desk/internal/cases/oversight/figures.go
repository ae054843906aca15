package oversight

import (
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/fleet"
)

// Figure is a quantity that is counted for each member. Its value is stored, and appears in URLs.
type Figure string

// The figures of the auditors' table; see fleet.MemberRow.
const (
	Vehicles      Figure = "vehicles"
	Readings      Figure = "readings"
	Late          Figure = "late"
	Contradicted  Figure = "contradicted"
	Corrected     Figure = "corrected"
	SelfCorrected Figure = "self_corrected"
	Unattended    Figure = "unattended"
)

// The figures of the patterns. Each counts vehicles, because the records of one vehicle are not independent.
const (
	Held       Figure = "held"
	Decrease   Figure = "decrease"    // see fleet.Holding
	AtPurchase Figure = "at_purchase" // likewise
	Recorded   Figure = "recorded"    // the member wrote an entry
	Backdated  Figure = "backdated"
	Withdrawn  Figure = "withdrawn" // the member withdrew an entry, whether or not that took effect
)

var (
	// TableFigures lists the columns of the auditors' table.
	TableFigures = []Figure{Vehicles, Readings, Late, Contradicted, Corrected, SelfCorrected, Unattended}
	// Patterns lists the figures by which members are compared.
	Patterns = []Figure{Decrease, AtPurchase, Backdated, Withdrawn}
)

// Base returns the figure of which a pattern's figure is a share.
func (f Figure) Base() Figure {
	if f == Decrease || f == AtPurchase {
		return Held
	}
	return Recorded
}

// TableCounts returns a member's counts in the order of TableFigures.
func TableCounts(row fleet.MemberRow) []int {
	return []int{
		row.Vehicles, row.Readings, row.Late.Count, row.Contradicted.Count, row.Corrected.Count, row.SelfCorrected.Count,
		row.UnattendedGrants + row.UnattendedLinks + row.UnattendedSales,
	}
}

// Tally holds the figures of the patterns, by member.
type Tally map[string]map[Figure]int

func (t Tally) of(member string) map[Figure]int {
	if t[member] == nil {
		t[member] = map[Figure]int{}
	}
	return t[member]
}

// Add adds the figures of other vehicles.
func (t Tally) Add(other Tally) {
	for member, figures := range other {
		for figure, count := range figures {
			t.of(member)[figure] += count
		}
	}
}

// TallyOf returns the figures for one vehicle. The results are those of its main history.
func TallyOf(m *verify.Meaning, results []verify.Result) Tally {
	t := Tally{}
	mark := func(member string, figure Figure, applies bool) {
		if applies {
			t.of(member)[figure] = 1
		}
	}
	conduct := fleet.ConductOf(m, results)
	for _, holding := range conduct.Holdings {
		mark(holding.Member, Held, true)
		mark(holding.Member, Decrease, holding.Decrease)
		mark(holding.Member, AtPurchase, holding.DecreaseAtPurchase)
	}
	for _, entry := range conduct.Late {
		mark(entry.Member, Backdated, entry.Backdated)
	}
	for _, member := range conduct.Withdrawers {
		mark(member, Withdrawn, true)
	}
	for _, result := range results {
		if result.Record != nil {
			mark(result.Record.Author, Recorded, true)
		}
	}
	return t
}
