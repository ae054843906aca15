package casework

import (
	"net/url"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

// A state or step that is added to verify/cases must not appear as a raw code, or leave a case without a form.
func TestEveryStateAndStepIsHandled(t *testing.T) {
	for kind, progress := range stages {
		ids := []string{"case.kind." + kind, "agenda.kind." + kind}
		for _, name := range progress.names {
			ids = append(ids, "case.stage."+name)
		}
		for state := range cases.Lookup(kind).States {
			ids = append(ids, "case.state."+state)
			status := &cases.Status{Kind: kind, State: state}
			for _, step := range status.Turn(nil, nil, 0).Next {
				if actionBuilders[step.Type] == nil || task(status, step).ID == "" {
					t.Errorf("%s in state %s awaits %s, which lacks a form or a name", kind, state, step.Type)
				}
			}
		}
		for _, id := range ids {
			if !i18n.Has(id) {
				t.Errorf("the catalogue lacks %s", id)
			}
		}
	}
}

func TestTotalIsUnknownUnlessEveryAmountCounts(t *testing.T) {
	body, err := jcs.Read([]byte(`{"lines":[{"cost":"a"},{"cost":"b"}]}`))
	if err != nil {
		t.Fatal(err)
	}
	claim := []*record.Record{{Type: rectype.WarrantyClaim, Body: body}}
	for second, want := range map[string]figure{
		"5.00 EUR": {Amount: scalar.Amount{Hundredths: 600, Currency: "EUR"}}, "5.00 GBP": unknown, "": unknown,
	} {
		if got := moneyOf(claim, disclosed{"a": "1.00 EUR", "b": second}).Claimed; got != want {
			t.Errorf("with %q the total is %v, want %v", second, got, want)
		}
	}
}

func FuzzTypedLineFitsInARecord(f *testing.F) {
	f.Add("Half \u202eof\r\nit\t\xff\x00.")
	f.Fuzz(func(t *testing.T, typed string) {
		line, _ := newInput(Request{}, url.Values{"work": {typed}}).line("work", maxWork)
		if len(line) > maxWork || !utf8.ValidString(line) || strings.ContainsFunc(line, jcs.Forbidden) {
			t.Errorf("%q became %q", typed, line)
		}
	})
}
