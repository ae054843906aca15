package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestConflictingReceiptsFail(t *testing.T) {
	t.Parallel()
	const files = "../../internal/receipt/testdata/order"
	for other, want := range map[string]int{"-placed": 0, "-cancelled": 1} {
		var out bytes.Buffer
		status := run([]string{
			"milepost", "verify", "--policy", files + ".policy", "--at", "2028-01-01T00:00:00Z",
			files + "-shipped.milereceipt", files + other + ".milereceipt",
		}, strings.NewReader(""), &out, &out)
		if status != want || strings.Contains(out.String(), "CONFLICT") != (want == 1) {
			t.Errorf("%s: status %d: %s", other, status, &out)
		}
	}
}

func TestVerifyReceiptOffline(t *testing.T) {
	t.Parallel()
	const files = "../../internal/receipt/testdata/"
	genuine, altered := files+"invoice.milereceipt", filepath.Join(t.TempDir(), "altered.milereceipt")
	cheaper := strings.Replace(readFile(t, genuine), "100.00 EUR", "10.00 EUR", 1)
	if err := os.WriteFile(altered, []byte(cheaper), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		args   []string
		status int
		text   string
	}{
		{[]string{genuine}, 0, "2 x BD-280 Brake disc at 100.00 EUR"},
		{[]string{genuine, "--json"}, 0, `"value": "240.00 EUR"`},
		{[]string{genuine, genuine, "--json"}, 0, `"relation": "identical"`},
		{[]string{altered, altered}, 1, "NOT VERIFIED"},
		{[]string{altered}, 1, "NOT VERIFIED"},
		{[]string{altered, "--json"}, 1, `"code": "inclusion"`},
		{[]string{genuine, "--vin", "1N4AZ0CP1DC900001"}, 1, "[subject]"}, // a receipt is not a vehicle's history
	} {
		var out bytes.Buffer
		args := append([]string{"milepost", "verify", "--policy", files + "policy.txt"}, test.args...)
		status := run(args, strings.NewReader(""), &out, &out)
		if text := out.String(); status != test.status || !strings.Contains(text, test.text) ||
			status != 0 && strings.Contains(text, "EUR") {
			t.Errorf("%v: status %d: %s", test.args, status, text)
		}
	}
}
