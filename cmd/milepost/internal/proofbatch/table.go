package proofbatch

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/fleet/sheet"
)

// Programs may select columns by position, so new columns go at the end.
var (
	fileColumns = []string{
		"file", "vin", "verified", "code", "verdict", "reasons", "alerts", "dashboard_at_least_km", "covered_at_least_km",
		"sources", "days_covered", "longest_gap_days", "complete_as_of", "explanation",
		"last_reading_km", "last_reading_date", "total_km", "in_doubt_km", "decrease_km", "decrease_date", "not_counted",
		"damage", "damage_date",
	}
	resultColumns = []string{
		"claim_line", "claim", "claim_date", "claim_km", "claim_result", "claim_difference_km", "claim_compared_date", "claim_error",
	}
)

// Table returns every column of the CSV output. It has one row per file. If there are claims, it has one row per claim,
// followed by one for each file that no claim was compared with.
func (r *Result) Table() sheet.Table {
	var rows [][]string
	if len(r.Claims) == 0 {
		for _, f := range r.Files {
			rows = append(rows, f.cells())
		}
		return sheet.OfText("files", fileColumns, rows)
	}
	byPath, claimed := map[string]File{}, map[string]bool{}
	for _, f := range r.Files {
		byPath[f.Path] = f
	}
	for _, c := range r.Claims {
		cells := make([]string, len(fileColumns))
		cells[slices.Index(fileColumns, "vin")] = c.VIN
		if f, ok := byPath[c.file]; ok {
			cells, claimed[f.Path] = f.cells(), true
		}
		rows = append(rows, append(cells, c.cells()...))
	}
	for _, f := range r.Files {
		if !claimed[f.Path] {
			rows = append(rows, append(f.cells(), make([]string, len(resultColumns))...))
		}
	}
	return sheet.OfText("files", slices.Concat(fileColumns, resultColumns), rows)
}

func (f File) cells() []string {
	a := f.answer()
	var alerts []string
	for _, fact := range a.Beside {
		if fact.Sign != buyer.Good {
			alerts = append(alerts, fact.Code)
		}
	}
	var sources, covered, gap, notCounted string
	if e := a.Evidence; e != nil {
		sources, covered, gap = strconv.Itoa(e.Sources), number(&e.DaysCovered), number(&e.LongestGapDays)
		notCounted = strconv.Itoa(len(a.NotCounted))
	}
	lastKM, lastDate := dated(a.LastReading)
	decreaseKM, decreaseDate := dated(a.Decrease)
	damage := cmp.Or(a.Damage, &buyer.Damage{})
	return []string{
		f.Path, f.VIN, strconv.FormatBool(f.Verified), f.Code, string(a.State), reasonCodes(a), strings.Join(alerts, " "),
		number(a.DashboardAtLeastKM), number(a.CoveredAtLeastKM), sources, covered, gap, f.AsOf, a.Sentence,
		lastKM, lastDate, number(a.TotalKM), number(a.InDoubtKM), decreaseKM, decreaseDate, notCounted,
		damage.Severity, damage.Date,
	}
}

func (c Claim) cells() []string {
	return []string{strconv.Itoa(c.Line), c.Reference, c.Date, number(c.KM), c.Result, number(c.DifferenceKM), c.ComparedDate, c.Error}
}

func dated(d *buyer.DatedDistance) (km, date string) {
	if d == nil {
		return "", ""
	}
	return number(&d.KM), d.Date
}

// Print writes a shorter table for a terminal.
func (r *Result) Print(out io.Writer) error {
	var rows [][]string
	for _, f := range r.Files {
		proof := "verified"
		if !f.Verified {
			proof = "FAILED [" + f.Code + "]"
		}
		rows = append(rows, []string{printable(f.Path), f.VIN, proof, string(f.answer().State), reasonCodes(f.answer())})
	}
	table := sheet.OfText("files", []string{"file", "vin", "proof", "verdict", "reasons"}, rows)
	if err := table.Print(out); err != nil || len(r.Claims) == 0 {
		return err
	}
	rows = nil
	for _, c := range r.Claims {
		row := append([]string{c.VIN}, c.cells()...)
		for i := range row {
			row[i] = printable(row[i])
		}
		rows = append(rows, row)
	}
	fmt.Fprintln(out)
	columns := []string{"vin", "line", "claim", "date", "km", "result", "difference_km", "compared_date", "error"}
	table = sheet.OfText("claims", columns, rows)
	return table.Print(out)
}

// printable quotes text if necessary, so that a line break cannot add a fake row to the output.
func printable(text string) string {
	if strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return strconv.Quote(text)
	}
	return text
}

// Summary returns the totals in one line.
func (r *Result) Summary() string {
	states := map[buyer.State]int{}
	for _, f := range r.Files {
		if f.Verified {
			states[f.answer().State]++
		}
	}
	summary := fmt.Sprintf("%d of %d verified: %d yes, %d careful, %d no",
		len(r.Files)-r.Failed, len(r.Files), states[buyer.Yes], states[buyer.Careful], states[buyer.No])
	if len(r.Claims) == 0 {
		return summary
	}
	results := map[string]int{}
	for _, c := range r.Claims {
		results[c.Result]++
	}
	return fmt.Sprintf("%s; claims: %d consistent, %d lower, %d higher, %d not compared", summary,
		results["consistent"], results["lower"], results["higher"], results[claimInvalid]+results[claimNoFile]+results[claimUnknown])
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
