package agenda

import (
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/proposal"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/governance"
)

// Agenda is a proposal under construction.
type Agenda struct {
	Proposal *record.Proposal

	state   *governance.State // the log's state once all the records so far have been applied
	now     time.Time
	changed map[string]bool   // subjects of the histories that the records so far extend
	sources map[string]string // request file of each applicant that Admit has added
	final   bool              // the records so far change the governors
}

// New returns an agenda that continues an earlier proposal, which may be nil. It does not modify the state, which must
// include every member that the agenda will be about.
func New(state *governance.State, earlier *record.Proposal, now time.Time) (*Agenda, error) {
	a := &Agenda{Proposal: &record.Proposal{}, state: state.Clone(), now: now, changed: map[string]bool{},
		sources: map[string]string{}}
	if earlier == nil {
		return a, nil
	}
	for i, p := range earlier.Records {
		if _, applied := state.Find(p.Record); applied {
			a.Proposal.Records = append(a.Proposal.Records, p)
		} else if err := a.append(p); err != nil {
			return nil, fault.Refuse(fault.New(fault.Code(err), fmt.Sprintf("records[%d]", i), err.Error()).
				WithHint("start a new proposal with another -o FILE"))
		}
	}
	return a, nil
}

// Add drafts a decision, validates it and appends it. It sets the fields State and Now of the options. After an error,
// the agenda is unchanged.
func (a *Agenda) Add(opt proposal.Options) error {
	if a.final {
		return fault.New("usage", "", "no decision can follow a change of governors in the same proposal").
			WithHint("put the change of governors last")
	}
	opt.State, opt.Now = a.state, a.now
	p, err := proposal.Draft(opt)
	if err != nil {
		return err
	}
	// The log does not check that a node's operator is a member, so check it here.
	if operator := p.Record.Body.Get("member").Str; opt.Type.Name == rectype.NodeAdded && a.state.Authority.Members[operator] == nil {
		return fault.New("no_member", p.Record.Body.Get("id").Str, operator+", the node's operator, is not yet a member").
			WithHint("admit it first: milepost member propose member.admitted")
	}
	return a.append(p)
}

func (a *Agenda) append(p *record.Proposed) error {
	r := p.Record
	if name := Subject(r); r.Type == rectype.MemberAdmitted && a.state.Authority.Members[name] != nil {
		what := name + " is already a member"
		if a.changed[r.Subjects[0]] {
			what += ", or is admitted earlier in this proposal"
		}
		return fault.Refuse(fault.New("member_exists", "", what).
			WithHint("names are never reused; to change a member, propose member.changed or key.added"))
	}
	if r.Body.Has("prev") && a.changed[r.Subjects[0]] {
		// The field prev would be the hash of the earlier record with its signatures, which do not exist yet.
		return fault.Refuse(fault.New("prev", "", fmt.Sprintf(
			"below feature level %d, a proposal can hold only one decision for %s", verify.UnchainedLevel, r.Subjects[0])).
			WithHint("apply the earlier decision before drafting this one, or raise the feature level"))
	}
	if err := proposal.Refuses(a.state, p, a.now); err != nil {
		return fault.Refuse(fault.New(fault.Code(err), "", "the log would reject this record").Because(err).
			WithHint(fault.Hint(err)))
	}
	a.state.Apply(p.AsIfSigned(), a.now)
	a.changed[r.Subjects[0]], a.final = true, voidsOthers(r)
	a.Proposal.Records = append(a.Proposal.Records, p)
	return nil
}

// voidsOthers reports whether a decision makes all other pending decisions invalid.
func voidsOthers(r *record.Record) bool {
	return slices.Contains([]string{rectype.GovernorsChanged, rectype.LogClosed}, r.Type)
}
