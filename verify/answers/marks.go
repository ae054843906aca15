package answers

import (
	"cmp"
	"maps"
	"slices"

	"github.com/milepost-log/milepost/internal/rectype"
)

// Mark is a serious event, such as a total loss, that is reported for the rest of the vehicle's life.
type Mark struct {
	Kind     string `json:"kind" enum:"total_loss|salvage|flood|theft|recovered|stolen|scrapped|not_actual|exceeds_mechanical_limits" doc:"the last two values come from a seller's odometer disclosure (49 CFR 580.5)"`
	Day      string `json:"day"`
	Severity string `json:"severity,omitempty" enum:"minor|moderate|severe"`
	Author   string `json:"author"`
	Record   string `json:"record" doc:"leaf hash"`
}

// Certifications by a seller that the odometer does not show the true mileage.
const (
	NotActual     = "not_actual"
	ExceedsLimits = "exceeds_mechanical_limits"
)

// markKinds lists, by record type, the kinds of event that leave a permanent mark.
var markKinds = map[string][]string{
	rectype.InsuranceEvent:     {"total_loss", "salvage", "flood", "theft", "recovered"},
	rectype.OwnershipChanged:   {"stolen", "recovered", "scrapped"},
	rectype.OdometerDisclosure: {NotActual, ExceedsLimits},
}

// marks lists the vehicle's permanent marks. Ordinary damage leaves no mark. A total loss stays marked even after
// the vehicle is repaired.
func (h *history) marks() (out []Mark) {
	for _, e := range h.of(slices.Collect(maps.Keys(markKinds))...) {
		kind := cmp.Or(e.Body.Get("kind").Str, e.Body.Get("certification").Str)
		if slices.Contains(markKinds[e.Type], kind) {
			out = append(out, Mark{Kind: kind, Day: e.day, Severity: e.Body.Get("severity").Str, Author: e.Author, Record: e.hash})
		}
	}
	return out
}

// Software is the newest known software of one control unit.
type Software struct {
	ECU      string `json:"ecu"`
	Version  string `json:"version"`
	Day      string `json:"day"`
	Method   string `json:"method" enum:"shop|ota"`
	Campaign string `json:"campaign,omitempty"`
	Author   string `json:"author"`
	Record   string `json:"record" doc:"leaf hash"`
	Updates  int    `json:"updates" doc:"number of updates in the history"`
	Missing  bool   `json:"missing,omitempty" doc:"an intermediate update is missing from the history"`
}

// software returns the latest software version of each control unit.
func (h *history) software() (out []Software) {
	units := map[string]*Software{}
	for _, e := range h.of(rectype.SoftwareUpdated) {
		ecu, before := e.Body.Get("ecu").Str, e.Body.Get("before").Str
		s := units[ecu]
		if s == nil {
			s = &Software{ECU: ecu}
			units[ecu] = s
		}
		s.Missing = s.Missing || s.Version != "" && before != "" && s.Version != before
		s.Version, s.Day, s.Method, s.Campaign = e.Body.Get("after").Str, e.day, e.Body.Get("method").Str, e.Body.Get("campaign").Str
		s.Author, s.Record = e.Author, e.hash
		s.Updates++
	}
	for _, ecu := range slices.Sorted(maps.Keys(units)) {
		out = append(out, *units[ecu])
	}
	return out
}
