package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestVerifyReceiptOffline(t *testing.T) {
	t.Parallel()
	const files = "../../desk/internal/platform/receipts/receipt/testdata/"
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
