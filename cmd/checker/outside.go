package main

import (
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
)

// authorityDirective begins a policy line that lists a timestamp authority. Package stamp cannot be imported for it,
// because that would link X.509 into the smaller program.
const authorityDirective = "# timestamp-authority "

func listsAuthority(policy *verify.Policy) bool {
	return strings.Contains("\n"+policy.Text(), "\n"+authorityDirective)
}

// outsideEvidence states what a genuine file's outside witnesses and timestamps show. A program that cannot verify
// timestamps says nothing about them, unless the policy lists no authority.
func outsideEvidence(r *verify.Report, lang locale.Language) (sentences []string) {
	found := &r.Outside
	for _, w := range found.Witnesses {
		id := "outside.unwitnessed"
		if w.Signed {
			id = "outside.witnessed"
		}
		sentences = append(sentences, lang.T(id, "name", w.Name, "date", locale.Date(time.Unix(w.Time, 0).UTC()).Format(lang)))
	}
	if len(found.Witnesses) == 0 {
		sentences = append(sentences, lang.T("outside.no_witness"))
	}
	if !listsAuthority(r.Policy) {
		return append(sentences, lang.T("outside.no_authority"))
	}
	if len(found.Authorities) > 0 {
		sentences = append(sentences, lang.Text("outside.dated", locale.Args{
			"authorities": locale.Verbatim(lang.And(found.Authorities...)),
			"dated":       locale.Number(len(found.Timestamps)), "records": locale.Number(r.Records),
		}))
	}
	if t := found.Seal; t != nil {
		sentences = append(sentences, lang.T("outside.seal", "time", locale.Date(t.Time.UTC()).Format(lang), "authority", t.Authority))
	}
	return sentences
}
