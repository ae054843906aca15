package fleet

import (
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/internal/mileage"
)

// MemberRate is a number of readings, both as a count and as a percentage of all the member's readings.
type MemberRate struct {
	Count      int `json:"count"`
	Percent100 int `json:"percent_100" doc:"hundredths of a per cent"`
}

// MemberRow counts the late, contradicted and corrected readings of one member.
type MemberRow struct {
	Member        string     `json:"member"`
	Vehicles      int        `json:"vehicles"`
	Readings      int        `json:"readings"`
	Late          MemberRate `json:"late" doc:"logged later than the rules expect"`
	Contradicted  MemberRate `json:"contradicted" doc:"a probable entry error, or either side of any other contradiction"`
	Corrected     MemberRate `json:"corrected" doc:"changed or excluded by another member's decision"`
	SelfCorrected MemberRate `json:"self_corrected" doc:"changed or withdrawn by the member itself"`

	// These fields count records that a dealer logged without the vehicle being present; see verify.Unattended.
	UnattendedGrants int `json:"unattended_grants"`
	UnattendedLinks  int `json:"unattended_links"`
	UnattendedSales  int `json:"unattended_sales"`
}

func (r *MemberRow) rates() []*MemberRate {
	return []*MemberRate{&r.Late, &r.Contradicted, &r.Corrected, &r.SelfCorrected}
}

// Scorecard accumulates rows by member name, for auditors. The caller must supply each vehicle only once.
//
// A high rate deserves investigation, but does not prove wrongdoing. For example, readings imported from an archive
// count as late, and an honest reading counts as contradicted if a rollback follows it.
type Scorecard map[string]*MemberRow

func (t Scorecard) row(member string) *MemberRow {
	if t[member] == nil {
		member = strings.Clone(member) // do not retain the record that the name came from
		t[member] = &MemberRow{Member: member}
	}
	return t[member]
}

// Score returns the figures for one vehicle.
func Score(m *verify.Meaning, results []verify.Result, unattended []verify.Unattended) Scorecard {
	contradicted, corrected, selfCorrected := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, v := range mileage.Analyse(m, results).Views { // backdating does not clear a member's figures either
		for _, x := range v.Anomalies {
			switch x.Cause {
			case mileage.Rollover:
			case mileage.EntryError, mileage.UnitMixed:
				contradicted[x.Suspect.Hash] = true
			default:
				contradicted[x.From.Hash], contradicted[x.To.Hash] = true, true
			}
		}
	}
	for _, e := range m.Effects {
		if mileage.SelfCorrected(e) {
			selfCorrected[e.Target] = true
		} else if e.Kind != cases.Confirmed {
			corrected[e.Target] = true
		}
	}
	t := Scorecard{}
	for _, e := range results {
		if e.Record == nil || !rectype.IsReading(e.Record.Type) || effective.StandsFor(e.Record) != "" {
			continue
		}
		hash, row := verify.Hex(e.Hash), t.row(e.Record.Author)
		late := slices.ContainsFunc(m.Marks[hash], func(m verify.Mark) bool {
			return m.Code == verify.MarkLate || m.Code == verify.MarkVeryLate
		})
		row.Vehicles = 1
		row.Readings++
		row.Late.add(late)
		row.Contradicted.add(contradicted[hash])
		row.Corrected.add(corrected[hash])
		row.SelfCorrected.add(selfCorrected[hash])
	}
	for _, u := range unattended {
		row := t.row(u.Member)
		row.Vehicles = 1
		switch u.Kind {
		case "grant":
			row.UnattendedGrants++
		case "link":
			row.UnattendedLinks++
		case "sale":
			row.UnattendedSales++
		}
	}
	return t
}

func (r *MemberRate) add(applies bool) {
	if applies {
		r.Count++
	}
}

// Merge adds the figures of other vehicles.
func (t Scorecard) Merge(other Scorecard) {
	for member, from := range other {
		to := t.row(member)
		to.Vehicles += from.Vehicles
		to.Readings += from.Readings
		to.UnattendedGrants += from.UnattendedGrants
		to.UnattendedLinks += from.UnattendedLinks
		to.UnattendedSales += from.UnattendedSales
		for i, rate := range to.rates() {
			rate.Count += from.rates()[i].Count
		}
	}
}

// Rows returns the rows with their percentages, sorted by member.
func (t Scorecard) Rows() (rows []MemberRow) {
	for _, member := range slices.Sorted(maps.Keys(t)) {
		row := *t[member]
		for _, rate := range row.rates() {
			rate.Percent100 = (rate.Count*10_000 + row.Readings/2) / max(1, row.Readings)
		}
		rows = append(rows, row)
	}
	return rows
}
