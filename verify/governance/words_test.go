package governance

import (
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Every governed type has a description, so that signers never see only raw JSON.
func TestEveryGovernedTypeHasADescription(t *testing.T) {
	t.Parallel()
	for _, d := range record.Types() {
		if d.Governed() && describers[d.Name] == nil {
			t.Errorf("%s has no words", d.Name)
		}
		if !d.Governed() && describers[d.Name] != nil {
			t.Errorf("%s has words and is signed by no governor", d.Name)
		}
	}
}

// Without a node, the description shows every new value and no previous values.
func TestDescriptionWithoutANode(t *testing.T) {
	t.Parallel()
	text := func(s string) jcs.Value { return jcs.Text(s) }
	for typ, c := range map[string]struct {
		body []jcs.Field
		want []string
	}{
		"member.changed/1": {
			[]jcs.Field{{Name: "country", Value: text("CH")}, {Name: "name", Value: text("dealer.example/turin")}, {Name: "wmi", Value: jcs.Texts([]string{"1N4", "VF1"})}},
			[]string{"dealer.example/turin", "country: CH", "wmi: 1N4, VF1"}},
		"member.suspended/1": {
			[]jcs.Field{{Name: "name", Value: text("dealer.example/turin")}, {Name: "reason", Value: text("fraud")}},
			[]string{"Suspend dealer.example/turin", "fraud"}},
		"role.granted/1": {
			[]jcs.Field{{Name: "actor", Value: text("anna")}, {Name: "name", Value: text("dealer.example/turin")}, {Name: "role", Value: text("technician")}},
			[]string{"anna", "dealer.example/turin", "technician"}},
		"key.revoked/1": {
			[]jcs.Field{{Name: "key_id", Value: text("0123abcd")}, {Name: "name", Value: text("dealer.example/turin")},
				{Name: "reason", Value: text("compromised")}, {Name: "since", Value: text("2026-05-04T08:00:00Z")}},
			[]string{"0123abcd", "dealer.example/turin", "compromised since 2026-05-04T08:00:00Z"}},
		"feature.raised/1": {
			[]jcs.Field{{Name: "level", Value: jcs.Number(9)}}, []string{"9", "WARNING"}},
		"log.closed/1": {
			[]jcs.Field{{Name: "successor", Value: text("milepost.example/next/0123")}}, []string{"permanently", "milepost.example/next/0123"}},
	} {
		r := &record.Record{Type: typ, Def: record.Lookup(typ), Body: jcs.Make(c.body...)}
		said := strings.Join(Changes(r, nil), "\n")
		for _, w := range c.want {
			if !strings.Contains(said, w) {
				t.Errorf("%s does not say %q:\n%s", typ, w, said)
			}
		}
		if strings.Contains(said, "->") {
			t.Errorf("%s speaks of values of before that nobody knows:\n%s", typ, said)
		}
	}
}

// Raising the level to 2 warns about manufacturer identifiers that will stop matching.
func TestIncompleteManufacturerIdentifiers(t *testing.T) {
	t.Parallel()
	sit := &State{Authority: &verify.Authority{Governance: &verify.Governance{Level: 1}, Members: map[string]*verify.Member{
		"large.example": {WMI: []string{"VF1"}}, "shared.example": {WMI: []string{"SA9"}},
		"six.example": {WMI: []string{"VF1", "VF1001"}}, "small.example": {WMI: []string{"SA9123"}},
	}}}
	r := &record.Record{Type: "feature.raised/1", Def: record.Lookup("feature.raised/1"), Body: jcs.Make(jcs.Field{Name: "level", Value: jcs.Number(2)})}
	var got []string
	for _, line := range Changes(r, sit) {
		if warning, ok := strings.CutPrefix(line, "WARNING: "); ok {
			got = append(got, warning)
		}
	}
	if want := []string{
		"shared.example: SA9 is shared by small manufacturers: add positions 12 to 14 of the VIN, as in SA9123",
		"six.example: VF1001 matches no vehicle because its third character is not 9: use VF1",
	}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// These two keys, found among 40,000, have the same ID but different spoken digits.
func TestSpokenDigitsTellKeysApart(t *testing.T) {
	t.Parallel()
	const one, other = "dealer.example/oslo+7bc97b05+AcN2AnS0CnhGwnLBAOh4d6Ux5RjxOTrWyaBV6U38bSj8", "dealer.example/oslo+7bc97b05+Ae1zpxEqdhQ+hJiF9pn80HVh5DhJ4caEG0ZPycB48rR3"
	if KeyID(one) != KeyID(other) {
		t.Fatal("the IDs differ")
	}
	if a, b := Spoken(one), Spoken(other); a == b || len(strings.ReplaceAll(a, " ", "")) != 20 {
		t.Errorf("%s and %s", a, b)
	}
	if Spoken(one, other) != Spoken(other, one) {
		t.Error("the order counts")
	}
}

func TestThresholdWarnings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		threshold, of int
		want          string
	}{
		{1, 1, "single governor; if that key is lost"},
		{1, 2, "any single governor"}, {1, 3, "any single governor"}, {2, 2, "all governors"}, {3, 3, "all governors"},
		{2, 3, ""}, {3, 5, ""}, {4, 5, ""},
	} {
		got := ThresholdWarnings(c.threshold, c.of)
		if c.want == "" && len(got) > 0 || c.want != "" && !slices.ContainsFunc(got, func(s string) bool { return strings.Contains(s, c.want) }) {
			t.Errorf("%d of %d: %v", c.threshold, c.of, got)
		}
	}
}
