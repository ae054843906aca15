package governance

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// State holds the log's current governors, members, keys and rules. It is built by replaying the governance history
// and selected member histories, so that a draft can be validated before anyone signs it.
type State struct {
	Authority *verify.Authority
	Rules     jcs.Value           // the rules in force, as they were published
	known     map[string][]logged // the replayed records, by ID
}

// logged is a record and its log index.
type logged struct {
	record *record.Record
	index  uint64
}

// Entry is a record fetched from a node.
type Entry struct {
	Index uint64 // log index
	Time  int64  // log time in ms
	Note  []byte
}

// Replay builds a State from entries. The last argument is the name of the node that supplied the entries, for use
// in error messages.
func Replay(origin string, entries []Entry, from string) (*State, error) {
	slices.SortFunc(entries, func(a, b Entry) int { return cmp.Compare(a.Index, b.Index) })
	st := &State{Authority: verify.NewSuccessor(origin), known: map[string][]logged{}}
	for _, e := range entries {
		r, err := record.Open(e.Note)
		at := verify.Place{Index: e.Index, Time: e.Time}
		if err == nil {
			err = st.Authority.Check(r, at, certs.VerifyEd25519)
		}
		if err != nil {
			return nil, fault.New("unexpected", from, fmt.Sprintf("the node's histories are inconsistent at log index %d", e.Index)).Because(err)
		}
		st.apply(r, at)
		st.known[r.ID] = append(st.known[r.ID], logged{r, e.Index})
	}
	if st.Authority.Governance == nil {
		return nil, fault.New("unexpected", from, "the node's governance history holds no genesis")
	}
	return st, nil
}

// Member returns the named member, or an error if the state does not contain it.
func (s *State) Member(name string) (*verify.Member, error) {
	m := s.Authority.Members[name]
	if m == nil {
		return nil, fault.New("no_member", "", "there is no member "+name).WithHint("list the members with `milepost member list`")
	}
	return m, nil
}

// KeyOf returns a member's key by its ID, or an error.
func KeyOf(m *verify.Member, id string) (*verify.Key, error) {
	for _, k := range m.Keys {
		if k.ID == id {
			return k, nil
		}
	}
	return nil, fault.New("key_unknown", "", fmt.Sprintf("%s has no key %s", m.Name, id)).
		WithHint("`milepost member list " + m.Name + "` shows its keys")
}

// Find returns the log index of a record that is already on the log, possibly with another quorum's signatures.
func (s *State) Find(r *record.Record) (index uint64, ok bool) {
	for _, l := range s.known[r.ID] {
		if l.record.SameDecision(r) {
			return l.index, true
		}
	}
	return 0, false
}

// Clone returns a state that is unaffected by calls to Apply on s, and the reverse.
func (s *State) Clone() *State {
	clone := &State{Authority: verify.NewAuthority(s.Authority.Origin), Rules: s.Rules, known: s.known}
	for _, subject := range s.Authority.Subjects() {
		if err := clone.Authority.Decode(subject, s.Authority.Encode(subject)); err != nil {
			panic(err) // unreachable: Decode accepts everything that Encode writes
		}
	}
	return clone
}

// Refuses returns the error with which the log would reject a proposed record, or nil. It assumes valid signatures
// and considers only the replayed histories.
func (s *State) Refuses(p *record.Proposed, now time.Time) error {
	at := verify.Place{Index: verify.MaxIndex, Time: now.UnixMilli()}
	return s.Authority.Check(p.AsIfSigned(), at, func(_, _, _ []byte) bool { return true })
}

// Apply updates the state as if the log had accepted the record now.
func (s *State) Apply(r *record.Record, now time.Time) {
	s.apply(r, verify.Place{Index: verify.MaxIndex, Time: now.UnixMilli()})
}

func (s *State) apply(r *record.Record, at verify.Place) {
	s.Authority.Apply(r, at)
	switch r.Type {
	case rectype.LogGenesis:
		s.Rules = r.Body.Get("rules")
	case rectype.RulesPublished:
		s.Rules = r.Body.With("prev", jcs.Value{})
	}
}
