package casework

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/verify/cases"
)

// NextStep is the step that a case is waiting for.
type NextStep struct {
	Task   i18n.Message
	Mine   bool         // whether the user may take the step
	Who    i18n.Message // the parties who may take the step; empty if Mine is true
	Due    *Deadline
	Appeal *Deadline // deadline by which the user may appeal instead of taking the step
}

// Overdue reports whether the step's deadline has passed.
func (n *NextStep) Overdue() bool { return n.Due != nil && n.Due.Passed }

// Tone returns the status icon for the step.
func (n *NextStep) Tone() string {
	switch {
	case n.Overdue():
		return "bad"
	case n.Mine:
		return "warn"
	}
	return "none"
}

// Deadline is a due date with an explanation of the rule that sets it.
type Deadline struct {
	At     time.Time
	Passed bool
	Basis  []i18n.Message // sentences that explain how the deadline was calculated
}

// position is a case at a point in time.
type position struct {
	status    *cases.Status
	makers    []string
	parties   []readmodel.Party
	calendars []cases.Calendar // nil in lists of cases, because lists do not explain their deadlines
	now       time.Time
	accepted  bool // the member has chosen not to appeal
}

// turn returns the steps that both the log's rules and the user's role allow.
func (p position) turn(user authz.Principal, actor *cases.Actor) cases.Turn {
	turn := p.status.Turn(actor, p.makers, p.now.UnixMilli())
	for _, steps := range []*[]cases.Possible{&turn.Next, &turn.Also, &turn.Later} {
		*steps = slices.DeleteFunc(*steps, func(step cases.Possible) bool { return !user.CanSubmit(step.Type) })
	}
	return turn
}

// nextStep returns the step that the case needs from the user. If there is none, it returns the step that the case
// needs from someone else. It returns nil for a closed case.
func (s *Service) nextStep(ctx context.Context, p position, turn cases.Turn) *NextStep {
	asOf := p.now.UnixMilli()
	awaited := readmodel.Awaited(turn, asOf)
	if p.accepted {
		awaited = slices.DeleteFunc(awaited, isAppeal)
	}
	next := &NextStep{Mine: len(awaited) > 0}
	if !next.Mine {
		if p.accepted && p.status.State == "refused" { // nobody else can appeal
			return nil
		}
		turn = p.status.Turn(nil, p.makers, asOf)
		if awaited = append(readmodel.Awaited(turn, asOf), turn.Later...); len(awaited) == 0 {
			return nil
		}
		next.Who = s.describeParties(ctx, p.parties)
	}
	next.Task = task(p.status, awaited[0])
	if len(turn.Next) == 0 {
		next.Due = p.deadline(awaited[0].Until)
		return next
	}
	next.Due = p.deadline(turn.Due)
	if appeals := awaited[len(turn.Next):]; next.Mine && len(appeals) > 0 {
		next.Appeal = p.deadline(appeals[0].Until)
	}
	return next
}

// typeName returns a record type without its version, for use in message IDs.
func typeName(recordType string) string {
	name, _, _ := strings.Cut(recordType, "/")
	return name
}

// task names a step, taking the state of the case into account where it matters.
func task(status *cases.Status, step cases.Possible) i18n.Message {
	if id := "case.task." + typeName(step.Type) + "." + status.State; i18n.Has(id) {
		return i18n.M(id)
	}
	return vehicles.CodeLabel("case.task", typeName(step.Type))
}

func (s *Service) describeParties(ctx context.Context, parties []readmodel.Party) i18n.Message {
	if len(parties) == 0 {
		return i18n.M("case.party.unknown")
	}
	var names []i18n.Message
	for _, party := range parties {
		switch name := s.cfg.Log.Member(ctx, party.Member).LegalName; {
		case party.Member == "":
			names = append(names, i18n.M("case.party.any_arbitrator"))
		case party.Role == "":
			names = append(names, i18n.Raw(name))
		default:
			names = append(names, i18n.M("case.party.role", "member", name, "role", authz.Role(party.Role).Label()))
		}
	}
	return i18n.Or(names...)
}

// deadline describes the time limit that expires at end, in Unix milliseconds. It returns nil if end is 0.
func (p position) deadline(end int64) *Deadline {
	if end == 0 {
		return nil
	}
	deadline := &Deadline{At: time.UnixMilli(end), Passed: p.now.UnixMilli() > end}
	for i := range p.status.Clocks {
		if clock := &p.status.Clocks[i]; clock.Target == end && p.calendars != nil {
			deadline.Basis = p.explain(clock)
		}
	}
	return deadline
}

func (p position) explain(clock *cases.ClockStatus) []i18n.Message {
	id := "case.deadline.days"
	for _, rule := range cases.Lookup(p.status.Kind).Clocks {
		if rule.Name == clock.Name && rule.Working {
			id = "case.deadline.working_days"
		}
	}
	days, daysOff := p.status.Count(clock, p.calendars)
	sentences := []i18n.Message{i18n.M(id, "count", days, "start", i18n.Date(time.UnixMilli(clock.Set)))}
	if len(daysOff) == 0 {
		return sentences
	}
	var skipped []i18n.Message
	for _, day := range daysOff {
		skipped = append(skipped, i18n.Value(i18n.Day(day)))
	}
	return append(sentences, i18n.M("case.deadline.days_off", "days", i18n.And(skipped...)))
}
