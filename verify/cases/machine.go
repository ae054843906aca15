package cases

import (
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// Case defines a kind of case as a table-driven state machine.
type Case struct {
	Name   string
	Steps  []Step
	Clocks []Clock
	States map[string]string // description of each state; final states are also listed in Closed
	Closed []string
	Rest   []string // idle states, in which further records are allowed but not expected
	// Lapses maps a state to the state that the case enters automatically when the time window expires.
	Lapses map[string]string
	In     string // subject class of the history that holds the case
	// Under names the kind of parent case, if there is one. A case with a parent uses the parent's ID. Any other
	// case uses the hash of its opening record as its ID.
	Under string
	// settle applies the consequences of a step. It may be nil.
	settle func(*move) error
}

// Step is one state transition. If several steps match a state and event, Apply uses the first step whose condition
// holds.
type Step struct {
	From  string // source states, separated by |; empty for an opening step
	On    string // event: a record type, optionally followed by :outcome or :status
	If    string // optional condition, as name or name:argument
	Who   string // allowed authors, separated by |
	Not   string // excluded authors, separated by |
	Else  string // party that may take the step if the manufacturer is excluded or is not a member
	Needs string // requirement names, separated by spaces
	To    string // next state; empty for no change
}

// Clock is a deadline or window. It starts at the log time at which the case enters one of the states listed in In.
// The rules set a deadline's length with <case>_<name>_target and <case>_<name>_breach, and a window's length with
// <case>_<name>_window.
type Clock struct {
	Name    string
	In      string // states in which the clock runs, separated by |
	Stands  string // states in which the clock is paused, separated by |
	If      string // optional condition for starting the clock
	Working bool   // count the opener's working days instead of calendar days
	// Window is true if late records are rejected. If it is false, the clock is a deadline, and late records are
	// accepted but marked as late.
	Window bool
}

// Kinds lists the kinds of case by name.
func Kinds() []*Case { return []*Case{campaign, correction, dispute, order, recall, returns, warranty} }

// Lookup returns the named kind of case, or nil.
func Lookup(name string) *Case {
	for _, c := range Kinds() {
		if c.Name == name {
			return c
		}
	}
	return nil
}

// Any is the value of record.Type.Case for record types that can be filed in every kind of case.
const Any = "any"

// Default deadlines, in days unless the name specifies hours.
var defaultBounds = map[string]int64{
	"correction_self_window":      28,
	"correction_self_hours":       24,
	"correction_decide_target":    5,
	"correction_decide_breach":    7,
	"correction_appeal_window":    14,
	"dispute_answer_target":       5,
	"dispute_answer_breach":       7,
	"dispute_decide_target":       40,
	"dispute_decide_breach":       47,
	"dispute_appeal_window":       14,
	"dispute_final_target":        5,
	"dispute_final_breach":        7,
	"dispute_appeal_other_member": 0, // set to 1 to require that a different member decides the appeal
	"warranty_register_target":    1,
	"warranty_register_breach":    2,
	"warranty_decide_target":      5,
	"warranty_decide_breach":      7,
	"warranty_appeal_window":      14,
	"warranty_final_target":       5,
	"warranty_final_breach":       7,
	"warranty_report_target":      14,
	"warranty_report_breach":      30,
	"warranty_pay_target":         14,
	"warranty_pay_breach":         30,
	"order_decide_target":         1,
	"order_decide_breach":         2,
	"order_unique_target":         14,
	"order_unique_breach":         30,
	"return_decide_target":        3,
	"return_decide_breach":        5,
	"return_credit_target":        14,
	"return_credit_breach":        30,
	"campaign_affects_target":     2,
	"campaign_affects_breach":     5,
	"recall_notify_target":        5,
	"recall_notify_breach":        20,
}

// DefaultBounds returns the default deadlines by name.
func DefaultBounds() map[string]int64 {
	return maps.Clone(defaultBounds)
}

// among reports whether a |-separated list contains word.
func among(list, word string) bool {
	for w := range strings.SplitSeq(list, "|") {
		if w == word {
			return true
		}
	}
	return false
}

func (c *Case) closed(state string) bool { return slices.Contains(c.Closed, state) }

// opens reports whether a record opens a case of this kind. Such a record has one of the opening types and no prev
// field.
func (c *Case) opens(r *record.Record) bool {
	return !r.Body.Has("prev") && slices.ContainsFunc(c.Steps, func(s Step) bool { return s.From == "" && typeOf(s.On) == r.Type })
}

// aboutRecords reports whether a case of this kind is about other records.
func (c *Case) aboutRecords() bool {
	return slices.ContainsFunc(c.Steps, func(s Step) bool { return s.From == "" && slices.Contains(strings.Fields(s.Needs), "target") })
}

// eventOf returns a record's event as type:outcome.
func eventOf(r *record.Record) string { return r.Type + ":" + outcomeOf(r.Body) }

// outcomeOf returns the body's outcome or status field, or "" if it has neither.
func outcomeOf(body jcs.Value) string {
	if body.Has("outcome") {
		return body.Get("outcome").Str
	}
	return body.Get("status").Str
}

// Names returns the name of the body field that holds a record type's outcome.
func Names(typ string) string {
	if def := record.Lookup(typ); def != nil && def.Field("status") != nil {
		return "status"
	}
	return "outcome"
}

// typeOf is the record type of an event.
func typeOf(event string) string {
	typ, _, _ := strings.Cut(event, ":")
	return typ
}
