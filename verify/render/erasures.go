package render

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/internal/words"
)

// Erasures lists each erased document and the nodes that have confirmed its deletion.
func Erasures(r *verify.Report, all []verify.Erasure) string {
	out := fmt.Sprintf("%s: %d documents erased, as of %s; the proof file verifies\n", r.Subject, len(all), verify.FormatLogTime(r.AsOf*1000))
	for _, e := range all {
		what := "personal data"
		if e.Digest != "" {
			what = "document " + words.ShortHash(e.Digest)
		}
		out += fmt.Sprintf("\n%s of record %s\n  erased     %s by %s, on the ground: %s\n", what, words.ShortHash(e.Record), verify.FormatLogTime(e.Time), e.By, strings.ReplaceAll(e.Basis, "_", " "))
		for _, node := range slices.Sorted(maps.Keys(e.Confirmed)) {
			out += fmt.Sprintf("  confirmed  %s by node %s\n", verify.FormatLogTime(e.Confirmed[node]), node)
		}
		for _, node := range e.Missing {
			out += fmt.Sprintf("  NOT YET    by node %s\n", node)
		}
	}
	return out
}
