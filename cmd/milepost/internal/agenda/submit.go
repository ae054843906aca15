package agenda

import (
	"context"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/joining"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// recordsPerRequest keeps each request well within a node's limits on size and time.
const recordsPerRequest = 100

// Submit submits a proposal's records in order, and returns an answer for each. A record that lacks signatures counts
// as refused, as does a new node that would stop the log. After an error, the result has the answers so far.
func Submit(ctx context.Context, node *client.Client, p *record.Proposal) (*client.SubmitAnswer, error) {
	all := &client.SubmitAnswer{Records: []client.RecordAnswer{}}
	for rest := p.Records; len(rest) > 0; rest = p.Records[len(all.Records):] {
		notes, err := nextNotes(rest)
		if err == nil && voidsOthers(rest[0].Record) && all.Refused() > 0 {
			err = fault.New("superseded", "", "not submitted, because it would void the decisions that were refused above").
				WithHint("apply those decisions first, or draft this one again in a separate proposal")
		}
		if err == nil {
			err = client.Again(ctx, func() error { return joining.CheckAddition(ctx, rest[0].Record, node) })
			if err != nil && fault.Code(err) != "few_cosigners" {
				return all, err
			}
		}
		if err != nil {
			all.Records = append(all.Records, client.RecordAnswer{
				Status: "refused", Error: &client.ErrorBody{Code: fault.Code(err), Error: err.Error(), Hint: fault.Hint(err)},
			})
			continue
		}
		answer, err := node.SubmitAgain(ctx, notes...)
		if err != nil {
			return all, err
		}
		if len(answer.Records) != len(notes) {
			return all, fault.New("unexpected", node.Address, "the node's response does not match the submitted records")
		}
		for i := range answer.Records {
			if answer.Records[i].Error != nil {
				findVariant(ctx, node, rest[i].Record, &answer.Records[i])
			}
			if e := answer.Records[i].Error; e != nil && e.Code == "prev" {
				e.Error, e.Hint = "the decision is void: "+Overtaken(rest[i].Record), "draft and sign it again"
			}
		}
		all.Records = append(all.Records, answer.Records...)
		if answer.Size > all.Size {
			all.Size, all.Checkpoint = answer.Size, answer.Checkpoint
		}
	}
	return all, nil
}

// nextNotes returns the notes of the leading records that can share a request, or the reason why the first record has
// no note. A record of the governance history is sent alone, because nodes check it against the applied state.
func nextNotes(records []*record.Proposed) (notes [][]byte, err error) {
	for _, p := range records[:min(len(records), recordsPerRequest)] {
		note, err := p.Note()
		alone := err != nil || Subject(p.Record) == ""
		switch {
		case alone && len(notes) > 0:
			return notes, nil
		case alone:
			return [][]byte{note}, err
		}
		notes = append(notes, note)
	}
	return notes, nil
}

// findVariant replaces a refusal if the log already has the same decision with another quorum's signatures. If the
// history cannot be fetched, the refusal stands.
func findVariant(ctx context.Context, node *client.Client, r *record.Record, answer *client.RecordAnswer) {
	var history []client.HistoryEntry
	client.Again(ctx, func() (err error) { history, err = historyOf(ctx, node, Subject(r)); return err })
	for _, e := range slices.Backward(history) {
		if logged, err := record.Open([]byte(e.Note)); err == nil && logged.SameDecision(r) {
			*answer = client.RecordAnswer{Status: "present", Index: &e.Index, LeafHash: verify.Hex(logged.Hash)}
			return
		}
	}
}

// historyOf fetches the history of a member, or the governance history if the name is empty.
func historyOf(ctx context.Context, node *client.Client, member string) ([]client.HistoryEntry, error) {
	if member == "" {
		g, err := node.Governance(ctx, true)
		if err != nil {
			return nil, err
		}
		return g.History, nil
	}
	m, err := node.Member(ctx, member, true)
	if err != nil {
		return nil, err
	}
	return m.History, nil
}
