package api

import (
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/internal/limits"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// checkAdmission applies the rules that only the API enforces. The state machine cannot enforce them, because
// existing ledgers may contain records that break them. The first result is the reason for rejecting the record, and
// the second reports a failure of this node.
func (srv *Server) checkAdmission(view *log.View, r *record.Record) (refusal, err error) {
	if refusal, err := srv.checkHolds(view, r); refusal != nil || err != nil {
		return refusal, err
	}
	switch {
	case r.Type == rectype.RulesPublished:
		return limits.CheckSafeguards(limits.RulesOf(r.Body)), nil
	case r.Type == fsm.DocumentErased && !r.Body.Has("node"):
		return srv.checkErasureOrder(view, r)
	case r.Type == rectype.CorrectionWithdrawn || r.Type == rectype.CorrectionAmended:
		return checkCorrection(view, r)
	}
	return nil, nil
}

// checkCorrection rejects a withdrawal or amendment that every reader would ignore.
func checkCorrection(view *log.View, r *record.Record) (refusal, err error) {
	target, _, err := recordAt(view, r.Body.Get("target").Str)
	if fault.Code(err) == "no_record" || err == nil && target.Vehicle() != r.Vehicle() {
		return nil, nil // the state machine checks references, and the target may be earlier in the same submission
	}
	if err != nil {
		return nil, err
	}
	return effective.Check(r, target), nil
}

// checkErasureOrder limits an arbitrator to erasing its own documents and the documents of cases assigned to it.
// The state machine already limits every other member to its own documents.
func (srv *Server) checkErasureOrder(view *log.View, r *record.Record) (refusal, err error) {
	arbitrator := false
	srv.State.WithAuthority(func(a *verify.Authority) {
		m := a.Members[r.Author]
		arbitrator = m != nil && slices.Contains(m.Kinds, "ARB")
	})
	if !arbitrator {
		return nil, nil
	}
	target, _, err := recordAt(view, r.Body.Get("record").Str)
	if fault.Code(err) == "no_record" {
		return fault.New("reference", "body.record", "the record that names the document is not on the log"), nil
	}
	if err != nil || target.Author == r.Author {
		return nil, err
	}
	vehicle, _, err := srv.vehicleAt(view, r.Vehicle(), nil)
	if err != nil || vehicle.AssignedTo(r.Author, target, srv.Now()) {
		return nil, err
	}
	return fault.New("not_allowed", "author", "no current case about this record is assigned to "+r.Author).
		WithHint("an arbitrator may order an erasure during the month after its case ends; otherwise ask the record's author"), nil
}

// enabled reports whether the log's current rules both list a record type and grant the rights needed to use it.
func (srv *Server) enabled(typ string) (enabled bool) {
	srv.State.WithAuthority(func(a *verify.Authority) {
		enabled = a.Governance != nil && limits.TypeEnabled(&a.Governance.Rules, typ)
	})
	return enabled
}
