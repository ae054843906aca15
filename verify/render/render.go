// Package render formats a verifier's report as text or JSON. Its output depends only on its arguments, and it
// verifies nothing.
package render

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// NotProved tells the reader what a proof file cannot prove.
const NotProved = `Not proved: that a reading was true when it was entered, or who held a signing key.
A gap in the history does not mean that no work was done.`

// Text formats a report for a terminal, with mileages in the reader's unit. Lines are at most 100 columns unless a
// name is longer.
func Text(r *verify.Report, unit Unit) string {
	var b strings.Builder
	b.WriteString(genuine(r))
	if r.Verified {
		b.WriteString(hang("VERIFIED. "+upper(r.Scope())+".", 0, 2))
	} else {
		b.WriteString("NOT VERIFIED.\n")
		b.WriteString(hang("what: "+fmt.Sprint(r.Failure), 2, 4))
		b.WriteString("  code: " + fault.Code(r.Failure) + "\n")
		if h := fault.Hint(r.Failure); h != "" {
			b.WriteString(hang("hint: "+h, 2, 4))
		}
	}
	if r.Origin != "" {
		b.WriteString("Log: " + r.Origin[:strings.LastIndex(r.Origin, "/")] + ", fingerprint " + record.Fingerprint(r.Origin) + "\n")
	}
	if r.Genuine {
		b.WriteString(OutsideText(r))
	}
	for _, s := range r.PolicySteps {
		b.WriteString(hang("Trust policy followed: "+s, 0, 2))
	}
	for _, w := range r.Warnings {
		b.WriteString(hang("Note: "+w+".", 0, 2))
	}
	switch {
	case r.Verified:
	case r.Genuine:
		b.WriteString("It was refused for that reason alone.\n")
		return b.String()
	default:
		b.WriteString("Nothing in this file should be relied on.\n")
		return b.String()
	}
	story := Timeline(r.Results, r.Meaning, unit)
	if r.Campaign != nil { // a timeline would be too long, because it would list every vehicle
		story = CampaignText(r.Campaign)
	}
	for _, part := range []string{story, Authors(r.Results), Inference(r.Meaning, r.Results, unit)} {
		if part != "" {
			b.WriteString("\n" + part)
		}
	}
	b.WriteString("\n" + NotProved + "\n")
	return b.String()
}

// Authors lists the legal name and kinds of each member that wrote a visible record. It returns "" if these members
// are unknown.
func Authors(results []verify.Result) string {
	lines := map[string]string{}
	for _, e := range results {
		if m := e.Author; m != nil {
			kinds := make([]string, len(m.Kinds))
			for i, k := range m.Kinds {
				kinds[i] = KindOfMember(k)
			}
			lines[m.Name] = hang(fmt.Sprintf("%s: %s, %s (%s)", m.Name, m.LegalName, strings.Join(kinds, " and "), m.Country), 2, 4)
		}
	}
	if len(lines) == 0 {
		return ""
	}
	return "Authors, as admitted to the log:\n" + strings.Join(sorted(lines), "")
}

// KindOfMember returns the name of a member kind; see docs/reference/records.md.
func KindOfMember(kind string) string { return english.MemberKind(kind) }

// sorted lists the values of a map in the order of its keys.
func sorted(m map[string]string) (values []string) {
	for _, k := range slices.Sorted(maps.Keys(m)) {
		values = append(values, m[k])
	}
	return values
}

// Describe returns a short description of a record, and its mileage if it has one.
func Describe(r *record.Record) (what, mileage string) {
	if r.Def == nil {
		return r.Type + " (unknown here)", ""
	}
	if r.Def.Say == nil {
		return r.Def.Sentence, ""
	}
	return r.Def.Say(r.Body)
}

// Details returns further facts from a record that matter to a buyer, one per line.
func Details(r *record.Record) []string { return r.Describe("").Details }

func upper(s string) string { return strings.ToUpper(s[:1]) + s[1:] }
