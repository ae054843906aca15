package api

import (
	"slices"

	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// preview holds the temporary state of one request to check records.
type preview struct {
	srv     *Server
	caller  Caller
	view    *log.View
	cars    map[string]*car             // vehicles loaded so far, keyed by subject
	earlier map[[32]byte]*record.Record // the request's earlier records, treated as accepted
	book    *cases.Memory               // private copy of the cases
	read    map[string]bool             // subjects whose cases have been loaded into book
}

// car is the state that a vehicle would have if the earlier records in the request were accepted.
type car struct {
	entries []judge.Entry // the vehicle history
	created bool          // the history has a vehicle.created record
	open    bool          // true if the caller may read the vehicle's history without a grant
}

func (k *preview) car(vehicle string) (*car, error) {
	if v := k.cars[vehicle]; v != nil {
		return v, nil
	}
	v := new(car)
	on, _, err := k.srv.vehicleAt(k.view, vehicle, func(e verify.Entry, r *record.Record) {
		v.entries = append(v.entries, judge.Entry{Index: e.Index, Time: e.Time, Hash: verify.Hex(e.Hash), Record: r})
		v.created = v.created || r.Type == rectype.VehicleCreated
	})
	if err != nil {
		return nil, err
	}
	v.open = k.mayOpen(on)
	k.cars[vehicle] = v
	return v, nil
}

// mayOpen reports whether the caller may read the history without a grant. Grants are ignored, because their use
// would have to be logged.
func (k *preview) mayOpen(on *verify.Vehicle) (open bool) {
	on.Grants = nil
	k.srv.State.WithAuthority(func(a *verify.Authority) {
		_, err := a.MayOpen(a.ReaderByPin(k.caller.Pin), on, verify.ClassVehicle, k.srv.Now())
		open = err == nil
	})
	return open
}

// applyToCase applies a record to the private copy of its case.
func (k *preview) applyToCase(r *record.Record) (refused, err error) {
	if err := k.readCases(slices.Concat(r.Subjects, r.Vehicles())...); err != nil || r.Def.Case == "" {
		return nil, err
	}
	at := verify.Place{Index: k.view.Size + uint64(len(k.earlier)), Time: k.srv.Now().UnixMilli()}
	k.srv.State.WithAuthority(func(a *verify.Authority) {
		f := a.CaseFacts(r, at)
		f.Find = func(_, hash string) (found cases.Found) {
			if found, err = k.found(hash); err != nil {
				return cases.Found{}
			}
			return found
		}
		refused = cases.Apply(k.book, r, f)
	})
	return refused, err
}

// readCases loads each subject's cases into k.book, unless they are already loaded.
func (k *preview) readCases(subjects ...string) error {
	for _, s := range subjects {
		if k.read[s] {
			continue
		}
		if err := fsm.Casework(k.view, k.book, s); err != nil {
			return err
		}
		k.read[s] = true
	}
	return nil
}

// found looks up an earlier record for the case engine.
func (k *preview) found(hash string) (found cases.Found, err error) {
	r, index, err := k.find(hash)
	if r == nil || err != nil {
		return found, err
	}
	if index == unlogged {
		return cases.Found{Record: r, Index: k.view.Size, Time: k.srv.Now().UnixMilli()}, nil
	}
	at, err := k.view.Time(index)
	return cases.Found{Record: r, Index: index, Time: at}, err
}

// add treats a record as accepted for the rest of the request.
func (k *preview) add(r *record.Record, v *car) {
	k.earlier[r.Hash] = r
	if r.Subject("vehicle") == "" {
		return
	}
	index := k.view.Size
	if n := len(v.entries); n > 0 {
		index = max(index, v.entries[n-1].Index+1)
	}
	v.entries = append(v.entries, judge.Entry{Index: index, Time: k.srv.Now().UnixMilli(), Hash: verify.Hex(r.Hash), Record: r})
	v.created = v.created || r.Type == rectype.VehicleCreated
}

// effective returns the effective history of a vehicle whose cases have been loaded.
func (k *preview) effective(vehicle string, entries []judge.Entry) *effective.History {
	in := effective.Input{
		Vehicle: entries, Cases: cases.Statuses(k.book, vehicle, k.srv.Now().UnixMilli()), Effects: cases.Effects(k.book, vehicle),
	}
	k.srv.State.WithAuthority(func(a *verify.Authority) { in.Bounds = a.Governance.Rules.Cases })
	return effective.Of(in)
}

// correctionWarnings warns about a withdrawal or amendment that would leave its entry unchanged until an arbitrator
// decides. Entries of the workshop history never warn buyers, so it does not examine them.
func (k *preview) correctionWarnings(r *record.Record, v *car) []client.Warning {
	if r.Type != rectype.CorrectionWithdrawn && r.Type != rectype.CorrectionAmended {
		return nil
	}
	draft := effective.Draft{Type: r.Type, Subject: r.Subjects[0], Body: r.Body}
	if outcome, _ := k.effective(r.Vehicle(), v.entries).Try(r.Author, draft, k.srv.Now()); outcome != effective.NeedsDecision {
		return nil
	}
	return []client.Warning{{Code: "needs_decision", Text: "the entry stays in force until an arbitrator confirms this correction"}}
}

// mileageWarnings returns the warnings that the record would add to the mileage assessment.
func (k *preview) mileageWarnings(r *record.Record, v *car) (all []client.Warning) {
	vehicle, now := r.Vehicle(), k.srv.Now().UnixMilli()
	if effective.StandsFor(r) != "" {
		return nil // the warnings concern the reading that it stands in for
	}
	history := k.effective(vehicle, v.entries)
	h := &judge.History{Disputed: cases.Disputed(k.book, vehicle, now), RolledBack: cases.RolledBack(history.Cases())}
	h.Entries, h.Effects = history.ForJudge()
	var p judge.Params
	k.srv.State.WithAuthority(func(a *verify.Authority) {
		p = judge.ParamsOf(a.Governance.Rules.Judgement)
		p.Rules = a.Governance.Rules.Version
	})
	for _, w := range judge.Warn(h, history.Resolved(r), p) {
		out := client.Warning{Code: w.Code, Text: w.Text}
		if len(w.Suggestions) > 0 {
			out.Suggestion = w.Suggestions[0].Text()
			out.SuggestedValue, out.SuggestedUnit = w.Suggestions[0].Value, w.Suggestions[0].Unit
		}
		if !v.open && !selfContained[w.Code] {
			out = client.Warning{Code: w.Code, Text: "the reading is inconsistent with this vehicle's history: check the odometer and the VIN"}
		}
		all = append(all, out)
	}
	return all
}

// selfContained lists the warnings that reveal nothing about other records.
var selfContained = map[string]bool{"late": true, "very_late": true, "future_dated": true, judge.WarnSentinel: true}
