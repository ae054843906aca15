package answers

import "github.com/milepost-log/milepost/internal/rectype"

// Inspection is the status of the vehicle's periodic inspection.
type Inspection struct {
	Passed string `json:"passed,omitempty" doc:"day of the latest passed inspection"`
	Until  string `json:"valid_until,omitempty" doc:"last day of validity of the latest passed inspection"`
	Over   bool   `json:"over,omitempty" doc:"that day is past"`
	Failed string `json:"failed,omitempty" doc:"day of the latest inspection, if the vehicle failed it"`
	Author string `json:"author" doc:"author of the latest passed inspection, or else of the latest inspection"`
	Record string `json:"record" doc:"leaf hash of that inspection"`
}

func (h *history) inspection() (i *Inspection) {
	for _, e := range h.of(rectype.InspectionResult) {
		switch passed := e.Body.Get("passed").Int == 1; {
		case passed:
			i = &Inspection{Passed: e.day, Until: e.Body.Get("expires").Str, Author: e.Author, Record: e.hash}
			i.Over = i.Until != "" && i.Until < h.today
		case i == nil || i.Passed == "":
			i = &Inspection{Failed: e.day, Author: e.Author, Record: e.hash}
		default:
			i.Failed = e.day
		}
	}
	return i
}
