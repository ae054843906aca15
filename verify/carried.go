package verify

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// AuthorityHistories returns, sorted, the histories that a verifier needs to check that the given records were
// authorised. These are the governance history and the member history of each author, including the authors of
// embedded readings. Nodes, verifiers and the Withhold function all use this list.
func AuthorityHistories(shown []*record.Record) []string {
	needed := map[string]bool{record.Governance: true}
	for _, r := range shown {
		needed[record.MemberSubject(r.Author)] = true
		if note := carriedIn(r); note != nil {
			needed[record.MemberSubject(note.Author)] = true
		}
	}
	return slices.Sorted(maps.Keys(needed))
}

// carriedIn returns the record embedded in r, or nil.
func carriedIn(r *record.Record) *record.Record {
	if r.Type != rectype.RecordReattributed {
		return nil
	}
	note, err := r.Carried()
	if err != nil {
		return nil // unreachable: record.Open has already validated the note
	}
	return note
}

// carried is a reading that appears in the file only as a copy embedded in another record.
type carried struct {
	rec *record.Record
	// entry is the withheld entry that holds the original reading. It is nil if the original belongs to another
	// vehicle.
	entry *FileEntry
	// latest is the greatest log index at which the original can have been logged.
	latest uint64
	// right is the result of checking the reading's authorisation as if the reading were logged at the position of
	// the record that embeds it.
	right error
}

// carries checks an embedded reading during replay. If the file also shows the original reading, the original is
// checked instead. The case rules ensure that the two are identical.
//
// The reading's authority cannot be fully rechecked. Its position may be unknown, and its key or author may have
// been revoked, suspended or changed since. Only permanent facts are checked: the member, the key, the key's binding
// and the signature.
func (c *check) carries(s *shown, at Place) error {
	note := carriedIn(s.rec)
	if note == nil {
		return nil
	}
	found := &carried{rec: note}
	places := c.auth.lastPlaces(note, at)
	if c.file.History(note.Vehicle()) != nil {
		e, ok := c.byHash[note.Vehicle()+" "+Hex(note.Hash)]
		switch {
		case !ok || e.Index >= at.Index:
			return badNote(fault.New("reference", "", "the record does not appear earlier in the history of "+note.Vehicle()))
		case e.Note != nil:
			return nil
		}
		found.entry, places = &e, []Place{{e.Index, e.Time}}
	}
	var err error
	for _, latest := range places {
		if err = c.auth.checkCarried(note, latest, certs.VerifyEd25519); err == nil {
			found.latest = latest.Index
			break
		}
	}
	if err != nil {
		return badNote(err)
	}
	found.right = c.auth.checkOrdinary(note, at, func(_, _, _ []byte) bool { return true })
	s.carried = found
	return nil
}

// lastPlaces returns the last positions before at where a record can have been logged, newest first: one for each
// registration of its key. The result is never empty.
func (a *Authority) lastPlaces(r *record.Record, at Place) (places []Place) {
	before := Place{at.Index - 1, at.Time}
	if m := a.Members[r.Author]; m != nil {
		for _, k := range slices.Backward(m.registrations(certs.FormatID(r.Sigs[0].ID))) {
			last := before
			if k.Revoked != nil {
				last.Index = min(last.Index, k.Revoked.Index-1)
			}
			places = append(places, last)
		}
	}
	if len(places) == 0 {
		return []Place{before}
	}
	return places
}

func badNote(cause error) error {
	return fault.New("carried", "body.note", "the embedded reading was not previously logged by its author").Because(cause)
}

// checkCarried checks that a record could have been accepted at or before a position. It uses only facts that later
// records cannot change.
func (a *Authority) checkCarried(r *record.Record, latest Place, sigOK SigCheck) error {
	m := a.Members[r.Author]
	if m == nil {
		return fault.New("author_unknown", "author", r.Author+" is not admitted at this point of the log")
	}
	k, err := m.signedWith(r, UseRecord, latest, sigOK)
	if err == nil {
		err = k.bound(r)
	}
	return err
}

// inCarried describes which checks of an embedded reading were made and which were skipped. The argument k is the
// key that signed the reading, in the state that results from replaying the whole file.
func inCarried(n *carried, k *Key) string {
	checked := []string{fmt.Sprintf("its signature by %s, with key %s of log index %d", n.rec.Author, k.ID, k.Index)}
	var not []string
	if n.entry != nil {
		checked = append(checked, fmt.Sprintf("its place, log index %d", n.entry.Index))
	} else {
		not = append(not, "that it was on the log (see the file of "+n.rec.Vehicle()+")")
	}
	switch then := "that " + n.rec.Author + " was authorised at the time"; {
	case n.right == nil:
		checked = append(checked, "that "+n.rec.Author+" may write it as of this record")
	case fault.Code(n.right) == "key_revoked": // the revocation is described below
		not = append(not, then)
	default:
		not = append(not, fmt.Sprintf("%s (as of this record: %v)", then, n.right))
	}
	s := "checked for the embedded reading: " + strings.Join(checked, ", ")
	if len(not) > 0 {
		s += "; not checked: " + strings.Join(not, ", ")
	}
	if rev := k.Revoked; rev != nil {
		s += "; " + k.ended()
		if rev.Since != "" {
			s += "; compromised since " + rev.Since
		}
	}
	return s
}
