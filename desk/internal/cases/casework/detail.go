package casework

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// Detail describes an existing case.
type Detail struct {
	Status   *cases.Status
	Kind     i18n.Message
	State    i18n.Message
	For      i18n.Message // party on whose behalf the case was opened; empty if the member acted for itself
	Topic    i18n.Message
	Order    string // order number given by the member that opened the case, if any
	Stages   []Stage
	Next     *NextStep // nil if the case is closed
	Accepted bool      // the member has accepted the decision, but could still appeal
	Entries  []Entry
	Claim    *ClaimDetail    // only for warranty claims
	Hearing  *Hearing        // only for disputes
	Plot     *vehicles.Chart // only for cases about mileage
	Readings []Reading       // only for cases about mileage, newest first
}

// Stage is one part of the progress bar.
type Stage struct {
	Name          i18n.Message
	Done, Current bool
}

// Reading is an odometer reading in the context of a case.
type Reading struct {
	Distance i18n.Message
	Entered  i18n.Message // the original value, if it was corrected
	Day      string
	Author   string
	Pace     i18n.Message // change since the previous reading
	Disputed bool
}

// stages lists the stages of each kind of case, and how many of them are complete in each state.
var stages = map[string]struct {
	names    []string
	complete map[string]int
}{
	"warranty": {
		[]string{"request", "registration", "decision", "repair", "payment"},
		map[string]int{
			"filed": 1, "more_info": 1, "registered": 2, "suspended": 2, "refused": 2, "appealed": 2,
			"approved": 3, "partly": 3, "refused_final": 3, "reported": 4, "payable": 4, "paid": 5,
		},
	},
	"correction": {
		[]string{"request", "decision"},
		map[string]int{"requested": 1, "in_force": 2, "rejected": 2},
	},
	"dispute": {
		[]string{"request", "response", "decision", "appeal"},
		map[string]int{"opened": 1, "answered": 2, "decided": 3, "appealed": 3, "final": 4},
	},
	"order": {
		[]string{"request", "order", "shipping", "receipt"},
		map[string]int{"requested": 1, "ordered": 2, "shipped": 3, "received": 4},
	},
	"return": {
		[]string{"request", "decision", "receipt", "credit"},
		map[string]int{"requested": 1, "accepted": 2, "refused": 2, "received": 3, "credited": 4},
	},
}

func (c *caseFile) describe() *Detail {
	opening := c.opening()
	d := &Detail{
		Status: c.Status, Order: opening.Get("order_no").Str,
		Kind: vehicles.CodeLabel("case.kind", c.Kind), State: vehicles.CodeLabel("case.state", c.State),
	}
	if c.For != "" && c.For != "self" {
		d.For = vehicles.CodeLabel("case.for", c.For)
	}
	switch lines := c.claimLines(); {
	case len(lines) > 0:
		d.Topic = describeWork(lines[0])
	case c.Kind == "correction" && len(c.Targets) > 0:
		d.Topic = c.describeTarget(c.Targets[0])
	case c.Kind == "dispute" && c.Says != "":
		d.Topic = vehicles.CodeLabel("dispute.ground", c.Says)
	case opening.Has("part_no"):
		d.Topic = describePart(opening)
	default:
		d.Topic = d.Kind
	}
	complete := max(1, stages[c.Kind].complete[c.State])
	for i, name := range stages[c.Kind].names {
		if i < complete || c.Open {
			d.Stages = append(d.Stages, Stage{
				Name: i18n.M("case.stage." + name), Done: i < complete, Current: i == complete,
			})
		}
	}
	if c.Kind == "dispute" || c.Kind == "correction" {
		d.Plot, d.Readings = vehicles.NewChart(c.history.In(c.printer.Language).Plot), c.readings()
	}
	return d
}

func (c *caseFile) readings() (described []Reading) {
	readings := c.history.Readings()
	for i, r := range slices.Backward(readings) {
		reading := Reading{
			Distance: i18n.Distance(r.Effective.Value, r.Effective.Unit), Day: r.Effective.EventTime,
			Author: c.history.AuthorOf(r.Hash), Disputed: slices.Contains(c.Targets, r.Hash),
		}
		if r.Entered.Value != r.Effective.Value || r.Entered.Unit != r.Effective.Unit {
			reading.Entered = i18n.Distance(r.Entered.Value, r.Entered.Unit)
		}
		if i > 0 {
			reading.Pace = pace(readings[i-1], r)
		}
		described = append(described, reading)
	}
	return described
}

// pace describes the change between two readings, in the unit of the later one.
func pace(earlier, later judge.Reading) i18n.Message {
	unit := later.Effective.Unit
	change := later.Effective.Value - earlier.Effective.Value*judge.Length(earlier.Effective.Unit)/judge.Length(unit)
	if change < 0 {
		return i18n.M("case.reading.drop", "distance", i18n.Distance(-change, unit))
	}
	return i18n.M("case.reading.pace", "distance", i18n.Distance(change/max(1, later.Day-earlier.Day), unit))
}
