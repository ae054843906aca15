package form

import (
	"strings"
	"testing"

	"github.com/milepost-log/milepost/record"
)

// Locate finds every field of every type by its path.
func TestLocateFindsEveryField(t *testing.T) {
	t.Parallel()
	for _, def := range record.Types() {
		for _, f := range def.Fields() {
			at := "body." + strings.ReplaceAll(f.At, "[]", "[0]")
			p := Locate(def, at)
			if p == nil || p.Field.Means != f.Means && "body."+p.Name() == at {
				t.Errorf("%s: %s is not found: %+v", def.Name, at, p)
			}
		}
	}
	def := record.Lookup("service.visit/1")
	for at, want := range map[string]string{
		"body.lines[3].parts[1].no": "lines[3].parts[1].no", "body.lines[2]": "lines", "body.lines[0].aside": "lines", "body.next_service.km": "next_service.km",
		"body.aside": "", "event_time": "", "": "", "body": "", "body.order_no[0]": "order_no",
	} {
		p := Locate(def, at)
		if p == nil && want != "" || p != nil && p.Name() != want {
			t.Errorf("%s is %+v, want %q", at, p, want)
		}
	}
}
