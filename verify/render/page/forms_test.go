package page

import (
	"strings"
	"testing"
)

// Each form has its own signature, and states only facts that its signatory can know.
func TestForms(t *testing.T) {
	t.Parallel()
	doc := read(t, write(t, wholeStory(t)))
	const oath = "I declare under penalty of perjury that the foregoing is true and correct."
	const abroad = "I declare under penalty of perjury under the laws of the United States of America that the foregoing is true and correct."
	sum := doc.find(t, "about").all("dd")[2].text
	for _, c := range []struct {
		id   string
		says []string
		not  []string
	}{
		{"custodian", []string{oath, abroad, "made at or near the time", "in the course of a regularly conducted activity", "a regular practice"}, []string{"cosigned", "SHA-256"}},
		{"operator", []string{oath, abroad, "milepost.example/demo", "root of the log at size 4,711", "produces an accurate result"}, []string{"regular practice", "odometer"}},
		{"examiner", []string{oath, abroad, sum, "version 1.2.3", "with records withheld", "19 records of " + storyVIN, "produces an accurate result"}, []string{"regular practice", "complete"}},
		{"notice", []string{"each adverse party", "can be inspected at", "a fair opportunity to challenge them", sum}, []string{"perjury"}},
		{"europe", []string{"not a qualified electronic signature", "not a qualified electronic seal", "not qualified electronic time stamps", "not a qualified electronic ledger",
			"None of the presumptions"}, []string{"perjury"}},
	} {
		form := doc.find(t, c.id)
		says(t, form, c.says...)
		for _, s := range c.not {
			if strings.Contains(form.text, s) {
				t.Errorf("form %s speaks of %q", c.id, s)
			}
		}
		if n := strings.Count(form.text, "Signature"); n < 1 {
			t.Errorf("form %s has no place for a signature", c.id)
		}
	}
}
