package page

import (
	"strings"
	"testing"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/buyertest"
)

// inputOf returns the report input for a test case's proof file.
func inputOf(t testing.TB, c *buyertest.Case) Input {
	t.Helper()
	policy, err := verify.ParsePolicy([]byte(buyertest.Policy()))
	if err != nil {
		t.Fatal(err)
	}
	in := Input{FileName: "car.mileproof", File: c.File, Policy: policy, Now: c.Now, Version: "1.2.3", VIN: c.VIN}
	in.Verify(c.Options().Subject)
	return in
}

// The verdict comes first, worded as in every other output. The mileage to compare with the dashboard is drawn as an
// odometer, but screen readers announce it as a number.
func TestTheAnswerComesFirst(t *testing.T) {
	t.Parallel()
	for _, c := range buyertest.Cases() {
		header := read(t, write(t, inputOf(t, &c))).all("header")[0]
		text := header.text
		for _, e := range header.all("span") {
			if e.attrs["class"] == "odo" {
				text = strings.Replace(text, e.text, e.attrs["aria-label"], 1)
			}
		}
		want := c.Sentence
		if c.State != buyer.Yes { // the Yes sentence already starts with its lead
			want = (&buyer.Answer{State: c.State}).Lead() + " " + want
		}
		if tone := header.find(t, "verdict").attrs["class"]; !strings.Contains(text, buyer.Ask+" "+want) || tone != "answer "+tones[c.State] {
			t.Errorf("%s: %q is missing in %q, which is %s", c.Name, want, text, tone)
		}
	}
}
