package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
)

// Buyer formats the verdict for a terminal, after any damage, theft, write-off or recall. It returns "" for nil.
func Buyer(a *buyer.Answer) string {
	if a == nil {
		return ""
	}
	var b strings.Builder
	alerts, rest := a.Alerts()
	b.WriteString(factList("Reported about this car:", alerts))
	b.WriteString(a.Question() + "\n")
	b.WriteString(hang(strings.ToUpper(a.Lead())+" "+a.Rest(), 2, 2))
	for _, s := range a.More {
		b.WriteString(hang(s, 2, 2))
	}
	for _, note := range a.Notes {
		b.WriteString(hang("Note: "+note.Sentence, 2, 4))
	}
	b.WriteString(notCounted(a))
	if a.Evidence != nil {
		b.WriteString(hang("Evidence: "+a.Evidence.Sentence, 2, 4))
	}
	b.WriteString("What to do:\n")
	for _, s := range a.Do {
		b.WriteString(hang("- "+s, 2, 4))
	}
	return b.String() + factList("What else matters:", rest) + "\n"
}

// factList lists the facts that are not good news. It returns "" if there are none.
func factList(heading string, facts []buyer.Beside) string {
	var lines strings.Builder
	for _, fact := range facts {
		if fact.Sign != buyer.Good {
			lines.WriteString(hang("- "+fact.Sentence, 2, 4))
		}
	}
	if lines.Len() == 0 {
		return ""
	}
	return heading + "\n" + lines.String()
}

// notCounted identifies the latest entries of the history that had no part in the verdict.
func notCounted(a *buyer.Answer) string {
	uncounted := a.Uncounted()
	if len(uncounted) == 0 {
		return ""
	}
	var entries []string
	for _, e := range a.History() {
		if slices.ContainsFunc(e.Records, func(r *verify.Result) bool { return uncounted[verify.Hex(r.Hash)] != "" }) {
			entries = append(entries, fmt.Sprintf("%s, %s, by %s", e.Day, cmp.Or(e.Mileage, e.What), e.Who))
		}
	}
	if more := len(entries) - maxDetails; more > 1 {
		entries = append(entries[:maxDetails], fmt.Sprintf("and %d more; the report marks all", more))
	}
	if len(entries) == 0 {
		return ""
	}
	return hang("Not counted: "+strings.Join(entries, "; "), 2, 4)
}

// genuine returns the plain-language line that precedes the verification details, or "" if the file is not genuine.
func genuine(r *verify.Report) string {
	switch {
	case !r.Genuine:
		return ""
	case r.Withheld > 0:
		return "This file is genuine, and the contents of " + counted(r.Withheld, "record") + " are left out.\n"
	}
	return "This file is genuine and complete.\n"
}
