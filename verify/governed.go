package verify

import (
	"fmt"
	"sort"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// checkGenesis checks that the origin is derived from the hash of the genesis record's "founding" object, and that
// all initial governors signed the record.
func (a *Authority) checkGenesis(r *record.Record, at Place, sigOK SigCheck) error {
	founding := r.Body.Get("founding")
	if !record.FitsOrigin(r.Origin, founding) {
		return fault.New("genesis_origin", "body.founding", "the hash of the \"founding\" object does not match the origin "+r.Origin)
	}
	governors, err := governorsOf(founding, at)
	if err != nil {
		return err
	}
	if a.Governance != nil {
		return a.checkSuccession(r, at, governors, sigOK)
	}
	switch {
	case r.Body.Has("predecessor"):
		return fault.New("predecessor", "body.predecessor", "the genesis continues another log, but that log's leaves do not precede it")
	case r.Body.Has("seed"):
		return fault.New("predecessor", "body.seed", "the genesis has a seed node but no predecessor")
	case at.Index != 0:
		return fault.New("genesis_place", "", "a genesis must be at log index 0, or at the end of its predecessor")
	case r.Body.Has("prev"):
		return fault.New("prev", "body.prev", "the first record of a history must not refer to a previous record")
	}
	if len(r.Sigs) != len(governors) {
		return fault.New("threshold", "", fmt.Sprintf("a genesis must be signed by all %d founders, but is signed by %d", len(governors), len(r.Sigs)))
	}
	if err := signedBy(r, governors, sigOK); err != nil {
		return err
	}
	return a.checkRegistration(r, at)
}

func governorsOf(v jcs.Value, at Place) ([]Governor, error) {
	var gs []Governor
	for _, g := range v.Get("governors").List {
		k, err := keyOf(g.Get("key").Str, UseGovernor, at)
		if err != nil {
			return nil, err
		}
		gs = append(gs, Governor{g.Get("name").Str, *k})
	}
	return gs, nil
}

// signedBy verifies that every signature was made by a governor. The function record.Open has already ensured that
// names are sorted and distinct, and that no two governors share a key.
func signedBy(r *record.Record, governors []Governor, sigOK SigCheck) error {
	if r.Actor != "" {
		return fault.New("actor", "actor", "a governor's key cannot be bound to an actor, but the record names "+r.Actor)
	}
	for _, s := range r.Sigs {
		g := governorOf(governors, s)
		if g == nil {
			return fault.New("not_governor", "", fmt.Sprintf("%s (key %08x) is not a governor at this point of the log", s.Name, s.ID))
		}
		if !sigOK(g.Key.Public, []byte(r.Text), s.Bytes) {
			return fault.New("signature", "", fmt.Sprintf("the signature by governor %s does not match the record", s.Name))
		}
	}
	return nil
}

// governorOf returns the governor that matches the signature's name and key ID, or nil.
func governorOf(governors []Governor, s certs.Sig) *Governor {
	i := sort.Search(len(governors), func(i int) bool { return governors[i].Name >= s.Name })
	if i < len(governors) && governors[i].Name == s.Name && governors[i].Key.ID == certs.FormatID(s.ID) {
		return &governors[i]
	}
	return nil
}

// admin returns the member whose administrator claims to have signed r, or nil if r needs the governors' signatures.
// It identifies the signer by key instead of by name, because a governor and a member may have the same name.
func (a *Authority) admin(r *record.Record) *Member {
	if r.Def == nil || !contains(r.Def.Writers, record.WriterAdmin) {
		return nil
	}
	m := a.Members[r.Body.Get(r.Def.Owner).Str]
	if m == nil || r.Author != m.Name || governorOf(a.Governance.Governors, r.Sigs[0]) != nil {
		return nil
	}
	return m
}

// checkGoverned validates a record signed by the governors or by an admin key.
func (a *Authority) checkGoverned(r *record.Record, at Place, sigOK SigCheck) error {
	if r.Type == rectype.LogGenesis {
		return fault.New("genesis_place", "", "the log already has a genesis")
	}
	m := a.Members[r.Body.Get("name").Str]
	last := a.Governance.Last
	if r.Def.Owner != "" {
		last = ""
		if m != nil {
			last = m.Last
		}
	}
	unchained := r.Unchained() && a.Governance.Level >= UnchainedLevel
	if got := r.Body.Get("prev").Str; got != last && !unchained {
		return fault.New("prev", "body.prev", fmt.Sprintf("the newest record of this history is %s, not %s", orNone(last), orNone(got)))
	}
	byAdmin := a.admin(r) != nil
	switch {
	case byAdmin:
		if len(r.Sigs) != 1 {
			return fault.New("signatures", "", "a record signed by a member's administrator must have exactly one signature")
		}
		if _, err := a.signer(m, r, UseAdmin, at, sigOK); err != nil {
			return err
		}
	case len(r.Sigs) != a.Governance.Threshold:
		return fault.New("threshold", "", fmt.Sprintf("exactly %d governors must sign, but the record has %d signatures", a.Governance.Threshold, len(r.Sigs)))
	default:
		if err := signedBy(r, a.Governance.Governors, sigOK); err != nil {
			return err
		}
		if err := a.checkBallot(r); err != nil {
			return err
		}
		if err := a.checkOrder(r, at); err != nil {
			return err
		}
	}
	if r.Def.Owner != "" {
		return a.checkMemberRecord(m, r, at, byAdmin)
	}
	if err := a.checkChange(r); err != nil {
		return err
	}
	return a.checkRegistration(r, at)
}

// checkBallot rejects signatures made before the latest change of governors. In the governance history, the prev
// field already rules out such signatures. Any other decision must cite the change in its refs field.
func (a *Authority) checkBallot(r *record.Record) error {
	now := a.Governance.Appointed
	if r.Def.Owner == "" && !r.Unchained() || now == "" || contains(r.Envelope.Get("refs").Strings(), now) {
		return nil
	}
	return fault.New("stale_ballot", "refs", "the governors have changed; a decision must refer to that change, "+now).
		WithHint("draft it again and have the current governors sign it")
}

// BallotRefs returns the value that the refs field must currently have when the governors sign an unchained
// decision or a record in a member's history.
func (a *Authority) BallotRefs() []string {
	if a.Governance == nil || a.Governance.Appointed == "" {
		return nil
	}
	return []string{a.Governance.Appointed}
}

func orNone(s string) string {
	if s == "" {
		return "none"
	}
	return s
}

// Apply applies a record that has passed Check. It returns the subject whose state changed, or "".
func (a *Authority) Apply(r *record.Record, at Place) string {
	if r.Def == nil || !r.Def.Governed() {
		return ""
	}
	keys, err := a.keysIn(r, at)
	if err != nil {
		panic("verify: Apply without Check: " + err.Error())
	}
	for _, k := range keys {
		a.use(k.name, k.key)
	}
	if r.Def.Owner != "" {
		a.applyMember(r, at, keys)
	} else {
		a.applyChange(r, at, keys)
	}
	return r.Subjects[0]
}
