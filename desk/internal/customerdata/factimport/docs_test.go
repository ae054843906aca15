package factimport

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
)

func TestManualListsEveryKind(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/guides/staff/profiles.md")
	if err != nil {
		t.Fatal(err)
	}
	for name, kind := range facts.Kinds {
		columns := slices.DeleteFunc(Layout(name).Optional, func(c string) bool { return slices.Contains(PersonColumns, c) })
		row := fmt.Sprintf("| `%s` | %s | %s |", name, kind.Owner.Label(), strings.Join(columns, ", "))
		if !strings.Contains(string(page), row) {
			t.Errorf("docs/guides/staff/profiles.md lacks the row\n%s", row)
		}
	}
}
