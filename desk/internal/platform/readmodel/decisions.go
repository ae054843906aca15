package readmodel

import (
	"slices"

	"github.com/milepost-log/milepost/verify/cases"
)

// LatestDecision returns the leaf hash of the latest decision about a reading, or "".
func (h *History) LatestDecision(reading string) string {
	var latest cases.Decision
	for _, status := range h.Meaning.Cases {
		for _, decision := range status.Decisions {
			if slices.Contains(status.Targets, reading) && decision.Index >= latest.Index {
				latest = decision
			}
		}
	}
	return latest.Hash
}
