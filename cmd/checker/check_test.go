//go:build !js

package main

import (
	"bytes"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/buyertest"
)

// The worked example from docs/reference/format.md has two simultaneous, conflicting readings of this vehicle.
const carVIN = "1N4AZ0CP1DC900001"

var carTime = time.Date(2026, 5, 4, 11, 0, 0, 0, time.UTC)

func testdata(t testing.TB, name string) []byte {
	t.Helper()
	data, err := os.ReadFile("../../verify/testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// forge changes the last mileage of a proof file.
func forge(file []byte) []byte {
	return bytes.Replace(file, []byte(`\"value\":29877`), []byte(`\"value\":19877`), 1)
}

// The page gives the standard verdict, and shows a history only for a genuine file with the right VIN.
func TestPageVerdict(t *testing.T) {
	t.Parallel()
	for _, c := range buyertest.Cases() {
		a := check(requestFor(&c))
		sentence := strings.TrimPrefix(c.Sentence, "Yes, ")
		if a.Error != "" || a.State != string(c.State) || a.Rest != sentence || len(a.Do) == 0 || a.Fingerprint == "" {
			t.Errorf("%s: %q %s, %s %s", c.Name, a.Error, a.State, a.Lead, a.Rest)
		}
		if told := len(a.History) > 0 && a.Proof != "" && a.Car != ""; told != (c.State != buyer.CantSay) {
			t.Errorf("%s: the page shows the history: %v", c.Name, told)
		}
		if a.AskVIN != (c.VIN == "") {
			t.Errorf("%s: the page prompts for the VIN: %v", c.Name, a.AskVIN)
		}
		html, trouble := report(requestFor(&c), "car.mileproof")
		if told := strings.Contains(html, `id="records"`); trouble != "" || told != (c.State != buyer.CantSay) {
			t.Errorf("%s: the report shows the history: %v, %s", c.Name, told, trouble)
		}
	}
}

// Invalid input produces a plain-language error.
func TestInvalidInput(t *testing.T) {
	t.Parallel()
	file, policy := testdata(t, "example.mileproof"), string(testdata(t, "example.policy"))
	for name, c := range map[string]struct {
		policy, vin string
		trouble     string
		state       string
		finds       string
	}{
		"VIN with separators":  {policy, " 1n4 az0cp1dc-900001 ", "", "careful", ""},
		"another VIN":          {policy, "1N4AZ0CP1DC900002", "", "cant_say", "[subject]"},
		"VIN too short":        {policy, "1N4AZ0CP1DC90000", "you entered 16", "", ""},
		"classic vehicle":      {policy, "short/ab-123", "", "cant_say", "[subject]"},
		"no policy":            {string(file), carVIN, "The trust policy is not valid", "", ""},
		"another log's policy": {string(testdata(t, "heads/trust.policy")), carVIN, "", "cant_say", "[seal_origin]"},
	} {
		req := request{file: file, policy: c.policy, vin: c.vin, now: carTime}
		a := check(req)
		if !strings.Contains(a.Error, c.trouble) || (a.Error == "") != (c.trouble == "") || a.State != c.state || !strings.Contains(strings.Join(a.Technical, "\n"), c.finds) {
			t.Errorf("%s: %+v", name, a)
		}
		if html, trouble := report(req, "car.mileproof"); trouble != a.Error || (html == "") != (trouble != "") {
			t.Errorf("%s: the report: %s", name, trouble)
		}
	}
}

func requestFor(c *buyertest.Case) request {
	return request{file: c.File, policy: buyertest.Policy(), vin: c.VIN, now: c.Now}
}
