package render

import (
	"strings"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
)

// Buyer formats the verdict for a terminal. It returns "" for nil.
func Buyer(a *buyer.Answer) string {
	if a == nil {
		return ""
	}
	var b strings.Builder
	b.WriteString(a.Question() + "\n")
	b.WriteString(hang(strings.ToUpper(a.Lead())+" "+a.Rest(), 2, 2))
	for _, s := range a.More {
		b.WriteString(hang(s, 2, 2))
	}
	if a.Evidence != nil {
		b.WriteString(hang("Evidence: "+a.Evidence.Sentence, 2, 4))
	}
	b.WriteString("What to do:\n")
	for _, s := range a.Do {
		b.WriteString(hang("- "+s, 2, 4))
	}
	var otherFacts strings.Builder
	for _, s := range a.Beside {
		if s.Sign != buyer.Good {
			otherFacts.WriteString(hang("- "+s.Sentence, 2, 4))
		}
	}
	if otherFacts.Len() > 0 {
		b.WriteString("What else matters:\n" + otherFacts.String())
	}
	return b.String() + "\n"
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
