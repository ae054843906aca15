package cases

import "github.com/milepost-log/milepost/internal/rectype"

// dispute handles an allegation that records are false. An arbitrator makes a finding on each record.
var dispute = &Case{
	Name: "dispute", In: "vehicle",
	Steps: []Step{
		{On: rectype.DisputeOpened, Who: "any", Needs: "target attachment:claim arbitrator", To: "opened"},
		{From: "opened|answered", On: rectype.DisputeAnswered, Who: "author", Needs: "once answer", To: "answered"},
		{From: "opened|answered", On: rectype.CaseEvidence, Who: "opener|author|maker|INS", Needs: "attachments"},
		{From: "opened|answered|appealed", On: rectype.CaseMessage, Who: "opener|author|maker|INS|arbitrator", Needs: "attachments"},
		// Any arbitrator may decide once the final deadline has passed. Without this rule, the mileage could stay in
		// dispute permanently if the named arbitrator were suspended or left the consortium.
		{From: "opened", On: rectype.DisputeDecided, Who: "arbitrator|breach:arbitrator", Not: "opener's member|author's member|answerer's member",
			Needs: "overdue:answer attachment:decision findings", To: "decided"},
		{From: "answered", On: rectype.DisputeDecided, Who: "arbitrator|breach:arbitrator", Not: "opener's member|author's member|answerer's member",
			Needs: "attachment:decision findings", To: "decided"},
		{From: "opened|answered", On: rectype.CaseWithdrawn, Who: "opener", To: "withdrawn"},
		{From: "decided", On: rectype.DisputeAppealed, Who: "opener|author", Needs: "window:appeal attachment:justification attachment:examination", To: "appealed"},
		{From: "appealed", On: rectype.DisputeAppealDecided, Who: "ARB:arbitrator", Not: "opener's member|author's member|answerer's member|decider",
			Needs: "other_member attachment:decision findings", To: "final"},
	},
	Clocks: []Clock{
		{Name: "answer", In: "opened", Working: true},
		{Name: "decide", In: "opened|answered"},
		{Name: "appeal", In: "decided", Working: true, Window: true},
		{Name: "final", In: "appealed", Working: true},
	},
	States: map[string]string{
		"opened":    "open, not answered",
		"answered":  "open, answered",
		"decided":   "decided, may be appealed",
		"appealed":  "open, the decision is appealed",
		"final":     "decided, final",
		"withdrawn": "withdrawn",
	},
	Closed: []string{"final", "withdrawn"},
	Lapses: map[string]string{"decided": "final"},
	settle: settleDispute,
}

// RolledBack returns the IDs of disputes that allege an odometer rollback.
func RolledBack(all []Status) (ids []string) {
	for i := range all {
		if s := &all[i]; s.Kind == dispute.Name && s.Says == "rolled_back" {
			ids = append(ids, s.Case)
		}
	}
	return ids
}
