package proofbatch

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode"

	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/fleet/sheet"
)

// Table returns one row per file, with every column of the CSV output.
func (r *Result) Table() sheet.Table {
	columns := []string{
		"file", "vin", "verified", "code", "verdict", "reasons", "alerts", "dashboard_at_least_km", "covered_at_least_km",
		"sources", "days_covered", "longest_gap_days", "complete_as_of", "explanation",
	}
	var rows [][]string
	for _, f := range r.Files {
		a := f.answer()
		var alerts []string
		for _, fact := range a.Beside {
			if fact.Sign != buyer.Good {
				alerts = append(alerts, fact.Code)
			}
		}
		var sources, covered, gap string
		if e := a.Evidence; e != nil {
			sources, covered, gap = strconv.Itoa(e.Sources), number(&e.DaysCovered), number(&e.LongestGapDays)
		}
		rows = append(rows, []string{
			f.Path, f.VIN, strconv.FormatBool(f.Verified), f.Code, string(a.State), reasonCodes(a), strings.Join(alerts, " "),
			number(a.DashboardAtLeastKM), number(a.CoveredAtLeastKM), sources, covered, gap, f.AsOf, a.Sentence,
		})
	}
	return sheet.OfText("files", columns, rows)
}

// Print writes a shorter table for a terminal.
func (r *Result) Print(out io.Writer) error {
	var rows [][]string
	for _, f := range r.Files {
		if strings.ContainsFunc(f.Path, func(r rune) bool { return !unicode.IsPrint(r) }) {
			// Quote the name, so that a file name with a line break cannot add a fake row to the output.
			f.Path = strconv.Quote(f.Path)
		}
		proof := "verified"
		if !f.Verified {
			proof = "FAILED [" + f.Code + "]"
		}
		rows = append(rows, []string{f.Path, f.VIN, proof, string(f.answer().State), reasonCodes(f.answer())})
	}
	table := sheet.OfText("files", []string{"file", "vin", "proof", "verdict", "reasons"}, rows)
	return table.Print(out)
}

// Summary returns the totals in one line.
func (r *Result) Summary() string {
	states := map[buyer.State]int{}
	for _, f := range r.Files {
		if f.Verified {
			states[f.answer().State]++
		}
	}
	return fmt.Sprintf("%d of %d verified: %d yes, %d careful, %d no",
		len(r.Files)-r.Failed, len(r.Files), states[buyer.Yes], states[buyer.Careful], states[buyer.No])
}

// answer returns the file's verdict, or a placeholder if the file is unreadable or not about a vehicle.
func (f File) answer() *buyer.Answer { return cmp.Or(f.Answer, &buyer.Answer{Sentence: f.Error}) }

func reasonCodes(a *buyer.Answer) string {
	var codes []string
	for _, r := range a.Reasons {
		codes = append(codes, r.Code)
	}
	return strings.Join(codes, " ")
}

func number(n *int64) string {
	if n == nil {
		return ""
	}
	return strconv.FormatInt(*n, 10)
}
