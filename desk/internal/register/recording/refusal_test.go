package recording

import (
	"net/url"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
)

func TestPartlyRefusedFormOffersOnlyRefusedVINs(t *testing.T) {
	values := url.Values{"vins": {"VF1AAAA0000000009 - VF1AAAA0000000011"}}
	omitAcceptedVINs(values, submit.Outcome{Records: []submit.Record{
		{Vehicle: "VF1AAAA0000000009", State: submit.Accepted},
		{Vehicle: "VF1AAAA0000000010", State: submit.Refused},
		{Vehicle: "VF1AAAA0000000011", State: submit.Accepted},
	}})
	if got := values.Get("vins"); got != "VF1AAAA0000000010" {
		t.Errorf("the form offers %q", got)
	}
}

func TestReviewConfirmsOnlyItsOwnForm(t *testing.T) {
	token := func(id string) string { return (&composer{in: &intake.Form{ID: id}}).token(nil, nil) }
	if token("original") == token("reopened") {
		t.Error("the original's review also confirms the reopened form")
	}
}
