package selfservice

import (
	"net/url"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

func TestReceiptIsValidated(t *testing.T) {
	for _, test := range []struct{ field, value string }{
		{"issuer", "Garage Dupont, call 06 39 98 12 34"},
		{"issuer", "Garage Dupont for Odile Exemple"},
		{"issuer", strings.Repeat("é", 61)},
		{"issued", "2026-05-02"},
		{"km", "about 5"},
	} {
		values := url.Values{"issuer": {"Garage Dupont"}, "issued": {"2026-05-01"}, "km": {"21 840"}}
		values.Set(test.field, test.value)
		_, errs := buildReceipt(values, authz.Principal{Name: "Odile Exemple"}, "2026-05-01", "KMT")
		if len(errs) != 1 || errs[test.field].IsZero() {
			t.Errorf("%s = %q gives the errors %v", test.field, test.value, errs)
		}
	}
}
