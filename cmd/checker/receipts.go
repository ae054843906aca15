//go:build !js || report

package main

import (
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/receipt"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// receiptAnswer is the content of the result screen for one receipt, or for two that are compared.
type receiptAnswer struct {
	Error             string // why the check could not be run
	State, Lead, Rest string
	Receipts          []shownReceipt // only the genuine ones
	Technical         []string       // in English
	Fingerprint       string
}

// trusted lists the verdicts on an anchor that cast no doubt on its key.
var trusted = []verify.Verdict{verify.Valid, verify.KeyLaterRetired, verify.KeyLaterLost}

type shownReceipt struct {
	Heading string
	Facts   []receipt.Fact
}

// checkReceipts verifies the request's file as a receipt. If other is not nil, it compares the two.
func checkReceipts(req request, other []byte) (a receiptAnswer) {
	req.vin, req.dashboard = "", ""
	opt, _, refusal := req.parse()
	if refusal != nil {
		return receiptAnswer{Error: refusal.Error}
	}
	opt.AllowWithheld = false
	lang, _ := locale.Parse(req.lang)
	a.Fingerprint = record.Fingerprint(opt.Policy.Origin())
	files := [][]byte{req.file}
	if other != nil {
		files = append(files, other)
	}
	var reports []*receipt.Report
	for _, file := range files {
		r, err := receipt.Verify(file, opt)
		if err != nil {
			a.Technical = append(a.Technical, fmt.Sprintf("%v [%s]", err, fault.Code(err)))
			continue
		}
		reports = append(reports, r)
		a.Technical = append(a.Technical, fmt.Sprintf("Anchor at index %d of %s: %s.", r.LogIndex, r.Origin, r.Verdict))
		a.Receipts = append(a.Receipts, shownReceipt{Facts: r.Facts, Heading: lang.Text("receipt.recorded", locale.Args{
			"member": locale.Verbatim(r.LegalName), "time": locale.Verbatim(r.RecordedBy.Format("2006-01-02 15:04 UTC")),
		})})
	}
	state, lead, rest := "yes", "genuine", "limits"
	if len(reports) == 2 {
		rest = string(receipt.Compare(reports[0], reports[1]))
	}
	switch {
	case len(reports) < len(files):
		state, lead, rest = "cant_say", "unverified", "invalid"
	case rest == string(receipt.Conflict):
		state, lead = "no", "contradictory"
	case slices.ContainsFunc(reports, func(r *receipt.Report) bool { return !slices.Contains(trusted, r.Verdict) }):
		state, lead, rest = "careful", "doubtful", "revoked"
	}
	a.State, a.Lead, a.Rest = state, lang.Text("receipt."+lead, nil), lang.Text("receipt."+rest, nil)
	return a
}
