package i18n

import (
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/scalar"
)

func TestLocalFormats(t *testing.T) {
	moment := time.Date(2026, time.February, 28, 23, 30, 0, 0, time.UTC)
	for _, c := range []struct {
		value any
		want  [4]string // in the order of Languages
	}{
		{84210, [4]string{"84,210", "84\u202f210", "84.210", "84.210"}},
		{
			scalar.Amount{Hundredths: -131240, Currency: "EUR"},
			[4]string{"-1,312.40 EUR", "-1\u202f312,40 EUR", "-1.312,40 EUR", "-1.312,40 EUR"},
		},
		{Date(moment), [4]string{"1 March 2026", "1er mars 2026", "1. März 2026", "1 marzo 2026"}},
		{Day("2026-08-02"), [4]string{"2 August 2026", "2 août 2026", "2. August 2026", "2 agosto 2026"}},
		{Distance(0, "SMI"), [4]string{"0 miles", "0 mile", "0 Meilen", "0 miglia"}},
		{Distance(1, "SMI"), [4]string{"1 mile", "1 mile", "1 Meile", "1 miglio"}},
		{
			And(Raw("a"), Raw("{last}"), Raw("c")),
			[4]string{"a, {last} and c", "a, {last} et c", "a, {last} und c", "a, {last} e c"},
		},
	} {
		for i, lang := range Languages {
			if got := NewPrinter(lang, time.FixedZone("CET", 3600)).Format(c.value); got != c.want[i] {
				t.Errorf("in %s: got %q, want %q", lang, got, c.want[i])
			}
		}
	}
}

func FuzzPrintedNumbersReadBack(f *testing.F) {
	for _, n := range []uint32{0, 5, 999, 1000, 84210, 123400, 4_000_000_000} {
		f.Add(n)
	}
	f.Fuzz(func(t *testing.T, seed uint32) {
		n := int64(seed)
		for _, lang := range Languages {
			p := NewPrinter(lang, nil)
			if got, ok := scalar.ParseWhole(p.Number(n)); !ok || got != n {
				t.Errorf("%q reads back as %d", p.Number(n), got)
			}
			amount := scalar.Amount{Hundredths: n, Currency: "GBP"}
			if got, _ := scalar.ParseAmount(p.Money(amount), "EUR"); got != amount {
				t.Errorf("%q reads back as %v", p.Money(amount), got)
			}
		}
	})
}

func TestNegotiate(t *testing.T) {
	for header, want := range map[string]Language{
		"": English, "fr-CH, en;q=0.8": French, "nl, it;q=0.2, de;q=0.7": German, "ja": English, ";;q=x": English,
	} {
		if got := Negotiate(header); got != want {
			t.Errorf("Negotiate(%q) = %s, want %s", header, got, want)
		}
	}
}

func TestErrorHasAStableCode(t *testing.T) {
	err := NewError("not_found", M("error.not_found")).WithHint(Raw("hint"))
	if fault.Code(err) != "not_found" || fault.Hint(err) != "hint" || err.Error() != "This page does not exist." {
		t.Errorf("got %q with code %s and hint %q", err, fault.Code(err), fault.Hint(err))
	}
}

func TestIncludes(t *testing.T) {
	message := M("form.table.cell", "row", "3", "column", "price", "problem", M("form.too_long", "limit", 1000))
	for _, test := range []struct {
		part Message
		want bool
	}{
		{M("form.table.cell"), true},
		{M("form.table.cell", "row", 3, "problem", M("form.too_long")), true},
		{M("form.too_long", "limit", "1,000"), true},
		{M("form.too_long", "limit", 999), false},
		{M("form.table.cell", "row", 3, "column", "name"), false},
		{M("form.table.cell", "colour", "price"), false},
		{M("form.required"), false},
		{Message{}, false},
	} {
		if message.Includes(test.part) != test.want {
			t.Errorf("%+v: want %t", test.part.ID, test.want)
		}
	}
}
