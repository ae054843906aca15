package cases

import (
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// needs maps each requirement name in Step.Needs to its check. A check's argument is the text after the colon.
var needs = map[string]func(m *move, arg string) error{
	"target":        needTarget,
	"unopened":      needUnopened,
	"after":         needAfter,
	"chain":         needChain,
	"changed":       needChanged,
	"unrepeated":    needUnrepeated,
	"proof":         needProof,
	"attachment":    (*move).needAttachment,
	"attachments":   (*move).needAttachment, // any kind of attachment
	"window":        needWindow,
	"overdue":       needOverdue,
	"same_vehicle":  needSameVehicle,
	"other_vehicle": needOtherVehicle,
	"note":          needNote,
	"effective":     needEffective,
	"older_proof":   needOlderProof,
	"arbitrator":    needArbitrator,
	"once":          needOnce,
	"answer":        needAnswer,
	"findings":      needFindings,
	"other_member":  needOtherMember,
	"field":         (*move).needField,
	"first":         needFirst,
	"named":         needNamed,
	"reports":       needReports,
	"prior":         needPrior,
	"cover":         needCover,
	"lines":         needLines,
	"relied":        needRelied,
	"plan":          needPlan,
	"request":       needRequest,
	"claim":         needClaim,
	"drawing":       needDrawing,
	"order":         needOrder,
	"campaign":      needCampaign,
}

// conditions select between steps that match the same event.
var conditions = map[string]func(m *move, arg string) bool{
	"self": selfCorrection,
	// If the decision is withheld, its outcome is unknown, so any outcome matches.
	"was": func(m *move, outcome string) bool {
		return m.c.Unclear && len(m.c.Decisions) == 0 || was(m.c.Decisions, outcome)
	},
	"unique": func(m *move, yes string) bool { return (m.r.Body.Get("unique").Int == 1) == (yes == "yes") },
}

// was reports whether a case's first decision had the given outcome.
func was(all []Decision, outcome string) bool { return len(all) > 0 && all[0].Outcome == outcome }

func missing(kind, at, what string) *fault.Error {
	return fault.New("case_needs", at, what+" ("+kind+")")
}

// attached counts the record's attachments of a kind, or all attachments if kind is empty.
func (m *move) attached(kind string) int {
	n := 0
	for _, a := range m.r.Envelope.Get("attachments").List {
		if kind == "" || a.Get("kind").Str == kind {
			n++
		}
	}
	return n
}

func (m *move) needAttachment(kind string) error {
	if m.attached(kind) > 0 {
		return nil
	}
	if kind == "" {
		return missing("attachment", "attachments", "an attachment is missing").
			WithHint("attach evidence of any kind: milepost record new --attach invoice=FILE, or photo=FILE")
	}
	return missing(kind, "attachments", "an attachment of kind "+kind+" is missing").
		WithHint("attach the document: milepost record new --attach " + kind + "=FILE")
}

// targets looks up the records that a new case concerns. A separate check of the references ensures that these
// records exist and precede the case. If a target is withheld, its type and author are left empty.
func (m *move) targets() error {
	list := m.r.Body.Get("targets").Strings()
	if t := m.r.Body.Get("target"); t.Str != "" {
		list = []string{t.Str}
	}
	for _, hash := range list {
		if slices.ContainsFunc(m.c.Targets, func(t Target) bool { return t.Hash == hash }) {
			return missing("target", "body.targets", hash+" is named twice")
		}
		m.c.Targets = append(m.c.Targets, m.target(hash))
	}
	return nil
}

func (m *move) target(hash string) Target {
	found := m.f.Find("", hash)
	t := Target{Hash: hash, Index: found.Index, Time: found.Time}
	r := found.Record
	if r == nil {
		return t
	}
	t.Type, t.Author = r.Type, Party{r.Author, r.Actor}
	switch r.Type {
	case rectype.OdometerReading, rectype.OdometerReading2, rectype.OdometerReplaced, rectype.OdometerRollover:
		t.Reading = hash
	case rectype.CorrectionRequested:
		t.Decided = hash
	case rectype.CorrectionDecided:
		t.Decided = r.Body.Get("case").Str
	case rectype.RecordReattributed:
		t.Decided = r.Body.Get("case").Str
		if carried, err := r.Carried(); err == nil { // the case may be stored under the other vehicle
			t.Reading = hex.EncodeToString(carried.Hash[:])
		}
	}
	if t.Decided != "" {
		if c := m.s.Case(m.vehicle, t.Decided); c != nil && len(c.Targets) > 0 {
			t.Reading = c.Targets[0].Hash
		}
	}
	return t
}

// needTarget requires each target to be an earlier record of this vehicle. The target of a correction must be a
// reading.
func needTarget(m *move, _ string) error {
	if len(m.c.Targets) == 0 || len(m.c.Targets) > maxTargets {
		return missing("target", "body", fmt.Sprintf("1 to %d targets are needed", maxTargets))
	}
	for _, t := range m.c.Targets {
		found := m.f.Find("", t.Hash)
		switch {
		case found.Hidden:
			m.f.doubt("the record that its case is about is withheld")
		case found.Record == nil || !slices.Contains(found.Record.Vehicles(), m.vehicle) || found.Index >= m.f.Index,
			m.c.Claim != nil && found.Record.Type != rectype.OdometerReading:
			return missing("target", "body", t.Hash+" is not a record of this vehicle that a "+m.def.Name+" can be about")
		}
	}
	return nil
}

func needUnopened(m *move, _ string) error {
	t := m.standing(m.c.Targets[0].Hash)
	if t.Open == "" {
		return nil
	}
	if c := m.s.Case(m.vehicle, t.Open); c != nil && (c.Unclear || m.gap(c.LastIndex)) {
		m.f.doubt("withheld records may belong to an earlier case about the same reading")
		return nil
	}
	return fault.New("case_open", "body.target", "a correction of this reading is not decided yet: case "+t.Open).
		WithHint("submit evidence in that case, or wait for its decision")
}

// needAfter requires a correction request to reference the latest decision on the reading, so that the decisions
// form a chain.
func needAfter(m *move, _ string) error {
	after, last := m.r.Body.Get("after").Str, m.standing(m.c.Targets[0].Hash).Last
	if after == last {
		return nil
	}
	if after != "" && (m.f.Find(m.c.Subject, after).Hidden || m.hidden() || m.gap(m.c.Targets[0].Index)) {
		m.f.doubt("the preceding decision or its case is withheld")
		return nil
	}
	if last == "" {
		return missing("after", "body.after", after+" is not a decision on this reading")
	}
	return missing("after", "body.after", "the latest decision on this reading is "+last).WithHint("put the hash of that decision in the field \"after\"")
}

// needChain rejects a decision if another decision on the reading was made after the request. Otherwise the decider
// could override that other decision without having seen it.
func needChain(m *move, _ string) error {
	asked, last := m.f.Find(m.c.Subject, m.c.ID), m.standing(m.c.Targets[0].Hash).Last
	if asked.Record == nil || asked.Record.Body.Get("after").Str == last || m.hidden() || m.gap(m.c.Targets[0].Index) {
		return nil
	}
	return fault.New("case_moved", "body.case", "a newer decision was made on the reading after this request: "+last).
		WithHint("reject or withdraw this request; a new request can refer to the newer decision")
}

// needChanged requires the requested correction to differ from the reading's current values.
func needChanged(m *move, _ string) error {
	claim := m.c.Claim
	if claim.Field == "vehicle" || claim.Reason == "wrong_vehicle" || claim.Reason == "duplicate" && claim.Counts == (Counts{}) {
		return m.unchangedIf(m.now().out)
	}
	given := map[string]bool{"value": claim.Value != nil, "unit": claim.Unit != "", "event_time": claim.EventTime != ""}
	if !given[claim.Field] {
		return missing(claim.Field, "body.claim", "the claim does not specify which "+claim.Field+" is correct")
	}
	return m.unchangedIf(m.now().equals(claim.Counts))
}

func (m *move) unchangedIf(same bool) error {
	if !same || m.hidden() || m.gap(m.c.Targets[0].Index) {
		return nil // a withheld decision may have changed the effective values
	}
	return fault.New("no_change", "body", "the reading already has these values")
}

// needUnrepeated prevents a rejected correction from being requested again.
func needUnrepeated(m *move, _ string) error {
	before := m.s.Case(m.vehicle, m.standing(m.c.Targets[0].Hash).Case)
	if before != nil && before.Claim != nil && before.State == "rejected" && before.Claim.same(m.c.Claim) {
		return fault.New("case_repeated", "body.claim", "the same claim was rejected in case "+before.ID).
			WithHint("open a dispute about that decision: dispute.opened/1")
	}
	return nil
}

func (c *Claim) same(o *Claim) bool {
	return c.Field == o.Field && c.Unit == o.Unit && c.EventTime == o.EventTime &&
		(c.Value == nil) == (o.Value == nil) && (c.Value == nil || *c.Value == *o.Value)
}

// needProof requires an attachment as evidence. No attachment is needed if the author promptly corrects its own
// reading and no decision has been made on that reading.
func needProof(m *move, _ string) error {
	t := m.c.Targets[0]
	soon := m.wroteTarget(m.f.Author.Member) && m.f.Time-t.Time <= m.f.bound("correction_self_hours")*3600_000
	if soon && m.standing(t.Hash).Last == "" || m.hidden() && m.attached("") == 0 {
		return nil
	}
	return m.needAttachment("")
}

// needWindow requires the named time window to be open. The window for correcting one's own reading is enforced only
// if the request includes no evidence.
func needWindow(m *move, name string) error {
	if name == "self" {
		if m.attached("") > 0 || !m.wroteTarget(m.f.Author.Member) || m.f.Time <= m.selfEnd() {
			return nil
		}
		return closed(m.selfEnd()).WithHint("attach evidence, and the manufacturer will decide")
	}
	if t := m.c.clock(name); t != nil && m.f.Time > t.Target {
		return closed(t.Target).WithHint("a dispute about it may still be opened: dispute.opened/1")
	}
	return nil
}

func closed(end int64) *fault.Error {
	return fault.New("window_closed", "", "the window closed at "+logTime(end))
}

func needOverdue(m *move, name string) error {
	if t := m.c.clock(name); t != nil && m.f.Time <= t.Target && !m.c.Unclear {
		return fault.New("case_state", "type", fmt.Sprintf("the %s is not overdue before %s", name, logTime(t.Target)))
	}
	return nil
}

func (m *move) aboutVehicle() bool { return m.c.Claim.aboutVehicle() }

// aboutVehicle reports whether a correction claims that the reading belongs to another vehicle.
func (c *Claim) aboutVehicle() bool {
	return c != nil && (c.Field == "vehicle" || c.Reason == "wrong_vehicle")
}

func needSameVehicle(m *move, _ string) error {
	if m.aboutVehicle() {
		return missing(rectype.RecordReattributed, "type",
			"use record.reattributed to decide that a reading belongs to another vehicle")
	}
	return nil
}

// needOtherVehicle requires the correction to claim that the reading belongs to another vehicle. The record may list
// only the original vehicle and the new vehicle.
func needOtherVehicle(m *move, _ string) error {
	if !m.aboutVehicle() {
		return fault.New("case_state", "type", "the correction does not claim that the reading belongs to another vehicle")
	}
	to := record.VehicleSubject(m.r.Body.Get("to_vehicle").Str)
	for _, v := range m.r.Vehicles() {
		if v != m.vehicle && v != to || to == m.vehicle {
			return missing("to_vehicle", "body.to_vehicle", "to_vehicle must be the record's second subject and differ from the case's vehicle")
		}
	}
	return nil
}

// needNote requires the signed note embedded in the record to be the reading that the case concerns.
func needNote(m *move, _ string) error {
	if carried, err := m.r.Carried(); err != nil || hex.EncodeToString(carried.Hash[:]) != m.c.Targets[0].Hash {
		return missing("note", "body.note", "the embedded note is not the reading that the case concerns")
	}
	return nil
}

// needEffective requires an accepted correction to specify the corrected values.
func needEffective(m *move, _ string) error {
	effective := countsOf(m.r.Body.Get("effective"))
	if effective == (Counts{}) {
		if m.c.Claim.Reason == "duplicate" {
			return nil
		}
		return missing("effective", "body.effective", "the decision does not specify the corrected values")
	}
	return m.unchangedIf(m.now().equals(effective))
}

// needOlderProof requires evidence for lowering the mileage. The evidence is either an attachment or a record dated
// no later than the reading.
func needOlderProof(m *move, _ string) error {
	effective := countsOf(m.r.Body.Get("effective"))
	target := m.f.Find("", m.c.Targets[0].Hash)
	if target.Record == nil {
		return nil // the target is withheld; needTarget has already noted this in Doubts
	}
	if by := m.now().change(effective); by >= 0 || m.attached("") > 0 {
		return nil
	}
	hidden := m.gap(m.c.Targets[0].Index)
	for _, ref := range m.r.Envelope.Get("refs").Strings() {
		found := m.f.Find("", ref)
		hidden = hidden || found.Hidden
		if r := found.Record; r != nil && r.Vehicle() == m.vehicle && ref != m.c.Targets[0].Hash && !r.EventTime.After(target.Record.EventTime) {
			return nil
		}
	}
	if hidden {
		m.f.doubt("the supporting record may be withheld")
		return nil
	}
	return missing("refs", "refs", "lowering the mileage requires a record or document no newer than the disputed reading").
		WithHint("name the record in refs, or attach the document")
}

// needArbitrator requires the arbitrator to be a member of kind ARB. That member must not have opened the case or
// written any of the disputed records.
func needArbitrator(m *move, _ string) error {
	kinds, known := m.f.Member(m.c.Arbitrator)
	switch {
	case !known && m.f.Partial:
		m.f.doubt("the file does not show that " + m.c.Arbitrator + " is an arbitrator")
	case !slices.Contains(kinds, "ARB"):
		return missing("arbitrator", "body.arbitrator", m.c.Arbitrator+" is not an active member of kind ARB")
	}
	if m.wroteTarget(m.c.Arbitrator) || m.c.Arbitrator == m.c.Opener.Member {
		return missing("arbitrator", "body.arbitrator", m.c.Arbitrator+" would judge its own case")
	}
	return nil
}

func needOnce(m *move, _ string) error {
	if parties["answerer's member"](m) {
		return fault.New("case_state", "author", m.f.Author.Member+" has answered")
	}
	return nil
}

func needAnswer(m *move, _ string) error {
	if m.r.Body.Get("position").Str != "denies" {
		return nil
	}
	return m.needAttachment("answer")
}

// needFindings requires one finding per target. Only a not_actual finding about a reading may include corrected
// values.
func needFindings(m *move, _ string) error {
	found := map[string]bool{}
	for i, f := range m.r.Body.Get("findings").List {
		at := fmt.Sprintf("body.findings[%d]", i)
		j := slices.IndexFunc(m.c.Targets, func(t Target) bool { return t.Hash == f.Get("target").Str })
		if j < 0 || found[f.Get("target").Str] {
			return missing("finding", at+".target", "the record is not a target of the case, or is named twice")
		}
		t := m.c.Targets[j]
		found[t.Hash] = true
		if f.Has("effective") && t.Type == rectype.OdometerReading2 { // verifiers that do not know the type refuse this too
			return missing("finding", at+".effective", "a decision cannot state corrected values for this type").
				WithHint("its author can amend the reading, and a decision can confirm the amendment")
		}
		if f.Has("effective") && (f.Get("finding").Str != "not_actual" || t.Reading == "" && t.Type != "" || t.odometerChange()) {
			return missing("finding", at+".effective", "corrected values are allowed only for a reading whose finding is not_actual")
		}
	}
	if len(found) < len(m.c.Targets) {
		return missing("finding", "body.findings", fmt.Sprintf("%d of %d targets have no finding", len(m.c.Targets)-len(found), len(m.c.Targets)))
	}
	return nil
}

// needOtherMember checks that an appeal is not decided by the member that made the first decision. The check applies
// only if the log's rules enable it.
func needOtherMember(m *move, _ string) error {
	if m.f.bound("dispute_appeal_other_member") == 0 {
		return nil
	}
	for _, d := range m.c.Decisions {
		if d.By.Member == m.f.Author.Member {
			return fault.New("case_author", "author", d.By.Member+" made the original decision")
		}
	}
	return nil
}
