package clients

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

func TestPagesAreLocalisedButExportedValuesAreNot(t *testing.T) {
	german := i18n.NewPrinter(i18n.German, time.UTC)
	sample := newTable("work", headings("date", "km", "downtime", "component"), []int{1, 12_345}, func(km int) []cell {
		return []cell{dayCell("2026-05-04"), countCell(km), decimalCell(1.26), textCell(component("brakes"))}
	})
	var shown []string
	for _, c := range sample.page(1, 40).Rows[0] {
		shown = append(shown, german.Text(c.Text))
	}
	if want := []string{"4. Mai 2026", "12.345", "1,3", "Bremsen"}; !slices.Equal(shown, want) {
		t.Errorf("page = %q, want %q", shown, want)
	}
	if got := string(sample.exported(german).CSV()); !strings.HasSuffix(got, "\n2026-05-04,12345,1.26,Bremsen\n") {
		t.Errorf("CSV = %q", got)
	}
}
