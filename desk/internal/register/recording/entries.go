package recording

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/judge"
)

// Entry is an entry about a vehicle in all its versions, with the actions that are open to one user.
type Entry struct {
	*effective.Entry
	Author     string // legal name
	Own        bool   // the desk's member is the author
	CanCorrect bool
	// Partial is true if the desk cannot see the whole history. A correction that seems to need a decision may then
	// have taken effect, because other entries can show that the error was evident.
	Partial bool

	source *effective.History
}

// Entries holds the entries about a vehicle that the desk knows: those that the member may read, and those that this
// desk signed. Insurers and finance houses often have only the latter.
type Entries struct {
	VIN     string
	History *readmodel.History // nil if it is empty, unavailable or not readable
	All     []Entry            // latest event first; without corrections, which belong to their entries
}

// Find returns the entry with a leaf hash, or the entry that the record with this hash corrects.
func (e Entries) Find(leaf string) (Entry, bool) {
	i := slices.IndexFunc(e.All, func(entry Entry) bool {
		return entry.Hash == leaf ||
			slices.ContainsFunc(entry.Corrections, func(c *effective.Correction) bool { return c.Hash == leaf })
	})
	if i < 0 {
		return Entry{}, false
	}
	return e.All[i], true
}

// Readings returns the readings that an entry cites.
func (e Entries) Readings(entry Entry) (readings []Entry) {
	for _, reference := range entry.Latest().References() {
		cited, found := e.Find(reference.Hash)
		isKnown := slices.ContainsFunc(readings, func(r Entry) bool { return r.Hash == reference.Hash })
		if found && !isKnown && rectype.IsReading(cited.Original.Type) {
			readings = append(readings, cited)
		}
	}
	return readings
}

// Entries returns the entries about a vehicle.
func (s *Service) Entries(ctx context.Context, by authz.Principal, vin string) (Entries, error) {
	if err := by.RequireVehicle(RecordReadings, vin); err != nil {
		return Entries{}, err
	}
	history, err := s.readableHistory(ctx, vin)
	if err != nil {
		return Entries{}, err
	}
	return s.entries(ctx, by, vin, history)
}

// readableHistory returns nil if the history is empty, unavailable or not readable.
func (s *Service) readableHistory(ctx context.Context, vin string) (*readmodel.History, error) {
	if s.Log.Offline() {
		return nil, nil
	}
	history, err := s.Model.CaseHistory(ctx, vin)
	if logclient.IsForbidden(err) || logclient.IsUnavailable(err) || err == nil && len(history.Results) == 0 {
		return nil, nil
	}
	return history, err
}

func (s *Service) entries(ctx context.Context, by authz.Principal, vin string, history *readmodel.History) (Entries, error) {
	signed, err := store.Read(ctx, s.DB, func(tx *store.Tx) (effective.Input, error) { return signedHere(tx, vin) })
	if err != nil {
		return Entries{}, err
	}
	result, seen := Entries{VIN: vin, History: history}, map[string]bool{}
	add := func(source *effective.History, leaf string) {
		e := source.Entry(leaf)
		if e == nil || seen[leaf] {
			return
		}
		seen[leaf] = true
		if e.StandsFor != "" || effective.ObstacleOf(e.Original.Type) == effective.IsCorrection {
			return
		}
		result.All = append(result.All, Entry{
			Entry: e, source: source, Author: s.Log.Member(ctx, e.Original.Author).LegalName,
			Partial:    history == nil || !history.Complete(),
			Own:        e.Original.Author == s.Log.Name(),
			CanCorrect: effective.MayCorrect(s.Log.Name(), e.Original) == nil && mayCorrect(by, e.Original.Type),
		})
	}
	addRead := func() {
		for _, logged := range history.Results {
			add(history.Meaning.Effective, verify.Hex(logged.Hash))
		}
	}
	if history != nil && history.Complete() {
		addRead()
	}
	if history != nil && !history.Complete() {
		signed = withOwnFrom(history, s.Log.Name(), signed)
	}
	own := effective.Of(signed)
	for _, logged := range slices.Concat(signed.Vehicle, signed.Workshop) {
		add(own, logged.Hash)
	}
	if history != nil {
		addRead()
	}
	slices.SortStableFunc(result.All, func(a, b Entry) int {
		return cmp.Or(b.Latest().EventTime.Compare(a.Latest().EventTime), cmp.Compare(b.Index, a.Index))
	})
	return result, nil
}

// signedHere returns the records about a vehicle that the log has accepted from this desk. The time of signing stands
// in for the log time.
func signedHere(tx *store.Tx, vin string) (in effective.Input, err error) {
	accepted, err := submit.AcceptedFor(tx, vin)
	for _, signed := range accepted {
		r, err := record.Open(signed.Note)
		if err != nil {
			return in, err
		}
		logged := judge.Entry{Index: uint64(*signed.LogIndex), Time: signed.SignedAt.UnixMilli(), Hash: signed.Leaf, Record: r}
		if slices.Contains(r.Subjects, record.VehicleSubject(vin)) {
			in.Vehicle = append(in.Vehicle, logged)
		} else if slices.Contains(r.Subjects, "workshop/"+vin) {
			in.Workshop = append(in.Workshop, logged)
		}
	}
	return in, err
}

// withOwnFrom adds the member's records that a partial history shows. Such a history may lack the corrections that this
// desk has made to them.
func withOwnFrom(history *readmodel.History, member string, in effective.Input) effective.Input {
	for _, logged := range client.EntriesOf(history.Results, history.Subject()) {
		if logged.Record != nil && logged.Record.Author == member {
			in.Vehicle = append(in.Vehicle, logged)
		}
	}
	slices.SortStableFunc(in.Vehicle, func(a, b judge.Entry) int { return cmp.Compare(a.Index, b.Index) })
	in.Vehicle = slices.CompactFunc(in.Vehicle, func(a, b judge.Entry) bool { return a.Hash == b.Hash })
	in.Cases = history.Meaning.Cases
	if known := history.Response.Known; known != nil {
		in.Effects = known.Effects
	}
	return in
}

// mayCorrect reports whether a user may correct the member's entries of a type. That needs the permission to enter
// them. The records of repair orders have no form here, and need the permission for commercial records.
func mayCorrect(by authz.Principal, recordType string) bool {
	if rectype.IsReading(recordType) {
		return by.Can(RecordReadings)
	}
	permission := RecordCommercial
	for _, d := range Definitions() {
		if slices.Contains(d.Types, recordType) {
			permission = d.permission
			break
		}
	}
	return by.Can(permission)
}

func dayOf(r *record.Record) string { return r.EventTime.Format(time.DateOnly) }
