package render

import (
	"strings"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
)

// Buyer writes the answer to a buyer's question, which stands before all else.
// "" for nil: there is none for a file about no vehicle.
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
	var beside strings.Builder
	for _, s := range a.Beside {
		if s.Sign != buyer.Good {
			beside.WriteString(hang("- "+s.Sentence, 2, 4))
		}
	}
	if beside.Len() > 0 {
		b.WriteString("What else matters:\n" + beside.String())
	}
	return b.String() + "\n"
}

// genuine says in plain words what "verified" means, before its details; ""
// where it isn't so.
func genuine(r *verify.Report) string {
	switch {
	case !r.Genuine:
		return ""
	case r.Withheld > 0:
		return "This file is genuine, and the contents of " + counted(r.Withheld, "record") + " are left out.\n"
	}
	return "This file is genuine and complete.\n"
}
