package limits

import (
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

func TestRightsOfSafeguards(t *testing.T) {
	for _, tc := range []struct {
		typ     string
		writers []string
		valid   bool
	}{
		{"access.read/1", nil, false},
		{"access.read/1", []string{"DLR"}, false},
		{"access.read/1", []string{"any"}, true},
		{"access.used/1", nil, false},
		{"document.erased/1", nil, false},
		{"document.erased/1", []string{"ARB"}, false},
		{"personal.erased/1", nil, false},
		{"access.revoked/1", []string{"MFR"}, false},
		{"access.granted/1", []string{"DLR:administrator"}, true},
		{"hold.released/1", nil, false},
		{"hold.placed/1", nil, true},
		{"valuation.issued/1", nil, true},
	} {
		rules := &verify.Rules{Write: map[string][]string{}}
		for _, def := range record.Types() {
			rules.Types, rules.Write[def.Name] = append(rules.Types, def.Name), def.Writers
		}
		rules.Write[tc.typ] = tc.writers
		err := CheckSafeguards(rules)
		if tc.valid && err != nil || !tc.valid && (fault.Code(err) != "rules_rights" || TypeEnabled(rules, tc.typ)) {
			t.Errorf("%s written by %q: %v", tc.typ, tc.writers, err)
		}
	}
}

func TestOlderRulesNeedNotListSafeguards(t *testing.T) {
	rules := &verify.Rules{Types: []string{"odometer.reading/1"}}
	if err := CheckSafeguards(rules); err != nil || TypeEnabled(rules, "access.read/1") {
		t.Errorf("CheckSafeguards: %v; read logging enabled: %v", err, TypeEnabled(rules, "access.read/1"))
	}
}
