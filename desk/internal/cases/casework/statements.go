package casework

import (
	"cmp"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

// statements presents a record as its author's contribution to the case's correspondence, one line per message. Unlike
// record.Record.Describe, it draws on the case's other records and on the amounts that the user may see.
func (c *caseFile) statements(r *record.Record) []i18n.Message {
	body := r.Body
	lines := c.mainStatements(r)
	if amount := c.values.figure(body.Get("amount").Str); amount.Known() {
		lines = append(lines, i18n.M("case.statement.amount", "amount", amount.Amount))
	}
	if body.Has("expected") {
		lines = append(lines, i18n.M("part.statement.expected", "day", i18n.Day(body.Get("expected").Str)))
	}
	if reason := body.Get("reason").Str; reason != "" && reason != "see_letter" && !c.needsNoCover(reason) {
		lines = append(lines, i18n.M("case.statement.reason", "reason", vehicles.CodeLabel("case.reason", reason)))
	}
	return lines
}

func (c *caseFile) mainStatements(r *record.Record) []i18n.Message {
	body := r.Body
	var statement i18n.Message
	switch r.Type {
	case rectype.CaseMessage, rectype.CaseEvidence:
		return nil
	case rectype.WarrantyAssessed:
		return c.assessmentStatements(body)
	case rectype.WarrantyStatus:
		return c.claimStatusStatements(r)
	case rectype.DisputeOpened, rectype.DisputeDecided, rectype.DisputeAppealDecided:
		return c.disputeStatements(body)
	case rectype.CorrectionRequested, rectype.CorrectionDecided:
		return c.correctionStatements(body)
	case rectype.WarrantyClaim:
		statement = i18n.M("claim.statement.claimed", "lines", c.describeLines(allLines))
	case rectype.WarrantyAppealDecided:
		statement = vehicles.CodeLabel("case.appeal.outcome", body.Get("outcome").Str)
		if body.Get("outcome").Str == "partly" {
			return append([]i18n.Message{statement}, c.awardStatements(r)...)
		}
	case rectype.DisputeAnswered:
		statement = vehicles.CodeLabel("dispute.position", body.Get("position").Str)
	case rectype.RecordReattributed:
		statement = i18n.M("correction.vehicle.accepted")
		if body.Has("to_vehicle") {
			statement = i18n.M("correction.statement.vehicle", "vin", body.Get("to_vehicle").Str)
		}
	case rectype.PartOrder, rectype.PartReturn:
		statement = i18n.M("part.statement.status", "status", vehicles.CodeLabel("case.state", body.Get("status").Str))
		if body.Has("part_no") {
			return []i18n.Message{statement, describePart(body)}
		}
	default:
		statement = vehicles.CodeLabel("case.statement", typeName(r.Type))
	}
	return []i18n.Message{statement}
}

func (c *caseFile) claimStatusStatements(r *record.Record) []i18n.Message {
	body := r.Body
	status := body.Get("status").Str
	switch status {
	case "more_info":
		missing := vehicles.CodeLabels("document.kind", body.Get("missing").Strings())
		return []i18n.Message{i18n.M("claim.statement.missing", "documents", missing)}
	case "partly":
		return append([]i18n.Message{i18n.M("claim.status.partly")}, c.awardStatements(r)...)
	case "approved":
		if total := c.money.awards[r.Hash].total; total != c.money.Claimed || total.Unknown && len(r.Commitments()) > 0 {
			return c.awardStatements(r)
		}
	}
	lines := []i18n.Message{vehicles.CodeLabel("claim.status", status)}
	if ends := c.bodyOf(body.Get("cover_ref").Str).Get("ends").Str; ends != "" {
		lines = append(lines, i18n.M("claim.statement.cover", "day", i18n.Day(ends)))
	}
	return lines
}

// needsNoCover reports whether a reason only notes that no warranty applies to a claim for recall work.
func (c *caseFile) needsNoCover(reason string) bool {
	return reason == "no_cover" &&
		!slices.ContainsFunc(c.Decisions, func(d cases.Decision) bool { return d.Outcome == "refused" }) &&
		!slices.ContainsFunc(c.claimLines(), func(line jcs.Value) bool { return !line.Has("campaign") })
}

// awardStatements lists the lines that a decision approves, reduces and refuses. It omits lines with an unknown result.
func (c *caseFile) awardStatements(decision *record.Record) (statements []i18n.Message) {
	var approved, reduced, refused []i18n.Message
	for i, amount := range c.money.awards[decision.Hash].lines {
		switch claimed := c.money.claimed[i]; {
		case amount.Unknown && !approves(decision.Body, i):
		case isNothing(amount) && !approves(decision.Body, i):
			refused = append(refused, c.describeLine(i))
		case amount.Known() && amount != claimed:
			reduced = append(reduced, i18n.M("claim.statement.reduced_line", "line", c.describeLine(i), "amount", amount.Amount))
		case amount.Unknown:
			approved = append(approved, describeWork(c.claimLines()[i]))
		default:
			approved = append(approved, c.describeLine(i))
		}
	}
	if len(approved) > 0 {
		statements = append(statements, i18n.M("claim.statement.approved_lines", "lines", approved))
	}
	if statements = append(statements, reduced...); len(refused) > 0 {
		statements = append(statements, i18n.M("claim.statement.refused_lines", "lines", refused))
	}
	return statements
}

func (c *caseFile) correctionStatements(body jcs.Value) []i18n.Message {
	target, replacement := c.opening().Get("target").Str, body.Get("claim")
	lines := []i18n.Message{i18n.M("correction.statement.target", "entry", c.describeTarget(target))}
	if body.Has("outcome") {
		lines[0], replacement = vehicles.CodeLabel("correction.outcome", body.Get("outcome").Str), body.Get("effective")
	}
	return append(lines, c.replacementStatements(replacement, target)...)
}

func (c *caseFile) disputeStatements(body jcs.Value) (lines []i18n.Message) {
	if body.Has("claim") {
		lines = append(lines, vehicles.CodeLabel("dispute.ground", body.Get("claim").Str))
	}
	if remedy := body.Get("remedy").Str; remedy != "" && remedy != mileageRemedy && remedy != entryRemedy {
		lines = append(lines, i18n.M("dispute.statement.remedy", "remedy", remedy))
	}
	if body.Has("outcome") {
		lines = append(lines, vehicles.CodeLabel("case.appeal.outcome", body.Get("outcome").Str))
	}
	for _, finding := range body.Get("findings").List {
		target, found := finding.Get("target").Str, vehicles.CodeLabel("dispute.finding", finding.Get("finding").Str)
		lines = append(lines, i18n.M("dispute.statement.finding", "entry", c.describeTarget(target), "finding", found))
		lines = append(lines, c.replacementStatements(finding.Get("effective"), target)...)
	}
	return lines
}

// replacementStatements describes the corrected values for the target reading.
func (c *caseFile) replacementStatements(replacement jcs.Value, target string) (lines []i18n.Message) {
	if replacement.Has("value") || replacement.Has("unit") {
		value := c.bodyOf(target).Get("value").Int
		if replacement.Has("value") {
			value = replacement.Get("value").Int
		}
		distance := i18n.Distance(value, cmp.Or(replacement.Get("unit").Str, c.unitOf(target)))
		lines = append(lines, i18n.M("correction.statement.mileage", "distance", distance))
	}
	if replacement.Has("event_time") {
		lines = append(lines, i18n.M("correction.statement.day", "day", i18n.Day(replacement.Get("event_time").Str)))
	}
	return lines
}

// describeTarget identifies a record that the case is about.
func (c *caseFile) describeTarget(leaf string) i18n.Message {
	result := c.history.Find(leaf)
	if result == nil {
		return i18n.M("case.target.withheld")
	}
	r := result.Record
	what := vehicles.TitleIn(c.history, r)
	if reading := recbody.ReadingOf(r.Body); rectype.IsReading(r.Type) && reading.HasValue {
		what = i18n.Distance(reading.Value, reading.Unit)
	}
	return i18n.M("case.target", "entry", what, "day", i18n.Day(r.EventTime.Format(time.DateOnly)))
}

func (c *caseFile) describeLines(selected func(line int) bool) (lines []i18n.Message) {
	for i := range c.claimLines() {
		if selected(i) {
			lines = append(lines, c.describeLine(i))
		}
	}
	return lines
}

// describeLine describes a line of the claim, with its amount if the user may see it.
func (c *caseFile) describeLine(i int) i18n.Message {
	line := c.claimLines()[i]
	if amount := c.money.claimed[i]; amount.Known() {
		return i18n.M("claim.line", "work", describeWork(line), "amount", amount.Amount)
	}
	return describeWork(line)
}

func describeWork(line jcs.Value) i18n.Message {
	if work := cmp.Or(line.Get("correction").Str, line.Get("complaint").Str); work != "" {
		return i18n.Raw(work)
	}
	return vehicles.CodeLabel("component", line.Get("work_type").Str)
}

func describePart(order jcs.Value) i18n.Message {
	return i18n.Value(locale.Message{ID: "work.part", Args: locale.Args{
		"quantity": locale.Number(order.Get("quantity").Int), "part": locale.Verbatim(order.Get("part_no").Str),
	}})
}
