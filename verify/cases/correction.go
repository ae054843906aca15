package cases

import "github.com/milepost-log/milepost/internal/rectype"

// correction handles a wrongly entered reading. For a few weeks the author may correct the reading without approval,
// unless this lowers the mileage. Otherwise the manufacturer decides. If the manufacturer is a party to the case, an
// arbitrator decides instead.
var correction = &Case{
	Name: "correction", In: "vehicle",
	Steps: []Step{
		{On: rectype.CorrectionRequested, If: "self", Who: "author", Needs: "target unopened changed proof", To: "in_force"},
		{On: rectype.CorrectionRequested, Who: "author|DLR|PTI", Needs: "target unopened after changed unrepeated window:self proof", To: "requested"},
		{From: "requested", On: rectype.CaseEvidence, Who: "opener|author|DLR", Needs: "attachments"},
		{From: "requested", On: rectype.CaseMessage, Who: "opener|author|maker|DLR", Needs: "attachments"},
		{From: "requested", On: "correction.decided/1:accepted", Who: "maker:support", Not: "opener's member|author's member", Else: "ARB:arbitrator",
			Needs: "chain same_vehicle effective older_proof", To: "in_force"},
		{From: "requested", On: "correction.decided/1:rejected", Who: "maker:support", Not: "opener's member|author's member", Else: "ARB:arbitrator",
			To: "rejected"},
		{From: "requested", On: rectype.RecordReattributed, Who: "maker:support", Not: "opener's member|author's member", Else: "ARB:arbitrator",
			Needs: "chain other_vehicle note", To: "in_force"},
		{From: "requested", On: rectype.CaseWithdrawn, Who: "opener", To: "withdrawn"},
	},
	Clocks: []Clock{
		{Name: "decide", In: "requested", Working: true},
		{Name: "appeal", In: "rejected", Working: true, Window: true},
	},
	States: map[string]string{
		"requested": "asked for, not decided",
		"in_force":  "in force",
		"rejected":  "rejected",
		"withdrawn": "withdrawn",
	},
	Closed: []string{"in_force", "rejected", "withdrawn"},
	settle: settleCorrection,
}
