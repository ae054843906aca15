package proposal

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/governance"
)

// admissionTable shows many admissions, one per row. It has a column for each detail that differs between them, and
// prints the other details once.
type admissionTable struct {
	rows []admissionRow
}

type admissionRow struct {
	record *record.Record
	status string // state of the signatures, or the reason why the log would not accept the record
}

// admissionColumns lists the details that the table shows, apart from the name, legal name, code and status.
var admissionColumns = []string{
	"kind", "country", "zone", "calendar", "wmi", "tax_id", "valid_from", "valid_to", "documents_checked",
}

// cell returns a detail or the status of an admission.
func (row admissionRow) cell(column string) string {
	if column == "status" {
		return row.status
	}
	v := row.record.Body.Get(column)
	return cmp.Or(v.Str, strings.Join(v.Strings(), ","), "-")
}

// code returns the digits that the governors confirm with the applicant.
func (row admissionRow) code() string {
	b := row.record.Body
	keys := slices.Concat(b.Get("keys").Strings(), b.Get("tls_keys").Strings())
	for _, admin := range b.Get("admin_keys").List {
		keys = append(keys, admin.Get("key").Str)
	}
	return governance.Spoken(keys...)
}

// count returns the number of rows with each value of a column.
func (t *admissionTable) count(column string) map[string]int {
	counts := map[string]int{}
	for _, row := range t.rows {
		counts[row.cell(column)]++
	}
	return counts
}

func (t *admissionTable) print(out io.Writer) {
	var varying, common []string
	for _, column := range append(slices.Clone(admissionColumns), "status") {
		if len(t.count(column)) > 1 {
			varying = append(varying, column)
		} else if value := t.rows[0].cell(column); value != "-" {
			common = append(common, column+": "+value)
		}
	}
	fmt.Fprintf(out, "\nmember.admitted\n")
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	header := append([]string{"", "no.", "member", "legal name", "telephone code"}, varying...)
	fmt.Fprintln(w, strings.ToUpper(strings.Join(header, "\t")))
	for i, row := range t.rows {
		cells := []string{"", fmt.Sprint(i + 1), row.cell("name"), row.cell("legal_name"), row.code()}
		for _, column := range varying {
			cells = append(cells, row.cell(column))
		}
		fmt.Fprintln(w, strings.Join(cells, "\t"))
	}
	w.Flush()
	// The summary follows the rows, so that it is still on the screen when the signer confirms.
	var kinds []string
	counts := t.count("kind")
	for _, kind := range slices.Sorted(maps.Keys(counts)) {
		kinds = append(kinds, fmt.Sprintf("%d of kind %s", counts[kind], kind))
	}
	fmt.Fprintf(out, "\n  Admit %d members: %s. Confirm each code with the applicant.\n", len(t.rows), strings.Join(kinds, ", "))
	for _, line := range common {
		fmt.Fprintf(out, "  for all, %s\n", line)
	}
	for _, row := range t.rows {
		for _, warning := range governance.IdentifierWarnings(row.record.Body.Get("wmi").Strings()) {
			fmt.Fprintf(out, "  %s: %s\n", row.cell("name"), warning)
		}
	}
}
