package holds

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

const (
	lifetime = 7 * 24 * time.Hour // counted from the drafting of the decision
	maxHolds = 4096
	maxFile  = 4 << 20 // bytes
)

// hold is the stored summary of a pending decision.
type hold struct {
	ID        string    `json:"id"` // ID of the decision
	Member    string    `json:"member"`
	Prev      string    `json:"prev"`      // hex leaf hash of the record that the decision must follow
	Appointed string    `json:"appointed"` // verify.Governance.Appointed when the node received the decision
	Until     time.Time `json:"until"`
	Suspends  bool      `json:"suspends,omitempty"` // the decision is a fully signed suspension
	Revokes   string    `json:"revokes,omitempty"`  // ID of the key that a fully signed revocation names
}

// Set is a node's holds. It is safe for concurrent use.
type Set struct {
	path string

	mu       sync.Mutex
	byMember map[string][]hold
}

// Open loads the holds from a file, which need not exist. The set is usable even after an error.
func Open(path string) (*Set, error) {
	s := &Set{path: path, byMember: map[string][]hold{}}
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	data, err := files.Read(path, maxFile)
	if err != nil {
		return s, err
	}
	var stored []hold
	if err := json.Unmarshal(data, &stored); err != nil {
		return s, fault.New("file", path, "cannot parse the file").Because(err)
	}
	for _, h := range stored {
		s.byMember[h.Member] = append(s.byMember[h.Member], h)
	}
	return s, nil
}

// Add places a hold for a decision, and returns once the hold is on disk. g is the current governance state, and view
// is the published tree. It returns the time at which the hold expires.
func (s *Set) Add(p *record.Proposed, g *verify.Governance, view *log.View, now time.Time) (time.Time, error) {
	h, err := holdFor(p, g, now)
	if err != nil {
		return time.Time{}, err
	}
	switch pending, _, err := h.pending(view); {
	case err != nil:
		return time.Time{}, err
	case !pending:
		return time.Time{}, fault.New("prev", "body.prev", "the decision does not follow the governors' latest record about "+h.Member)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []hold
	for _, holds := range s.byMember {
		for _, other := range holds {
			if other.Member == h.Member && other.ID == h.ID {
				// A copy with fewer signatures must not weaken the hold.
				h.Suspends, h.Revokes = h.Suspends || other.Suspends, max(h.Revokes, other.Revokes)
			} else if now.Before(other.Until) {
				all = append(all, other)
			}
		}
	}
	if all = append(all, h); len(all) > maxHolds {
		return time.Time{}, fault.New("too_large", "", fmt.Sprintf("this node already has %d pending decisions", maxHolds))
	}
	data, err := json.Marshal(all)
	if err == nil {
		err = durable.WriteFile(s.path, data, 0o600)
	}
	if err != nil {
		return time.Time{}, fmt.Errorf("store the hold on %s: %w", h.Member, err)
	}
	clear(s.byMember)
	for _, other := range all {
		s.byMember[other.Member] = append(s.byMember[other.Member], other)
	}
	return h.Until, nil
}

// holdFor checks that a current governor has signed a recent, chained decision about a member, and summarises it.
func holdFor(p *record.Proposed, g *verify.Governance, now time.Time) (hold, error) {
	r := p.Record
	if !r.Def.Governed() || r.Def.Owner == "" || !r.Body.Has("prev") || r.Actor != "" {
		return hold{}, fault.New("request_form", "", "expected a decision about a member that has the field prev")
	}
	if g.Level >= verify.UnchainedLevel {
		return hold{}, fault.New("request_form", "", "at this feature level, a decision without prev needs no hold").
			WithHint("draft the decision again")
	}
	for _, signer := range p.Signers {
		if !slices.ContainsFunc(g.Governors, func(v verify.Governor) bool { return v.Key.VKey == signer.VKey() }) {
			return hold{}, fault.New("not_governor", "", signer.Name()+" is not a governor, or has another key")
		}
	}
	if len(p.Sigs) == 0 {
		return hold{}, fault.New("proposal_unsigned", "", "no governor has signed the decision yet")
	}
	h := hold{
		ID: r.ID, Member: r.Body.Get(r.Def.Owner).Str, Prev: r.Body.Get("prev").Str, Appointed: g.Appointed,
		Until: r.Captured.Add(lifetime),
	}
	if !now.Before(h.Until) {
		return hold{}, fault.New("too_old", "", "the decision was drafted over a week ago").WithHint("draft it again")
	}
	if len(p.Sigs) >= g.Threshold {
		h.Suspends, h.Revokes = r.Type == rectype.MemberSuspended, r.Body.Get("key_id").Str
	}
	return h, nil
}

// pending reports whether only the member's own records follow h.Prev in its history, and whether there are any such
// records, which have voided the decision.
func (h hold) pending(view *log.View) (pending, voided bool, err error) {
	entries, err := view.History(record.MemberSubject(h.Member))
	if err != nil {
		return false, false, err
	}
	for _, e := range slices.Backward(entries) {
		if verify.Hex(e.Hash) == h.Prev {
			return true, voided, nil
		}
		leaf, err := view.Leaf(e.Index)
		if err != nil {
			return false, false, err
		}
		r, err := record.Open(leaf)
		if err != nil {
			return false, false, fmt.Errorf("record at log index %d: %w", e.Index, err)
		}
		if r.Actor == "" { // signed by the governors
			return false, false, nil
		}
		voided = true
	}
	return false, false, nil
}

// Check returns a refusal with the code decision_pending if a hold forbids a record. The function appointed must return
// the current value of verify.Governance.Appointed. The second result reports a failure of this node.
func (s *Set) Check(r *record.Record, view *log.View, appointed func() string, now time.Time) (refusal, err error) {
	s.mu.Lock()
	holds := s.byMember[r.Author]
	s.mu.Unlock()
	governed := r.Def.Governed()
	if governed && r.Actor == "" { // signed by the governors, one of whom may have the member's name
		return nil, nil
	}
	for _, h := range holds {
		prevented := h.Suspends || h.Revokes == certs.FormatID(r.Sigs[0].ID)
		if !governed && !prevented || !now.Before(h.Until) || h.Appointed != appointed() {
			continue
		}
		pending, voided, err := h.pending(view)
		if err != nil {
			return nil, err
		}
		if pending && (governed || voided) {
			return fault.New("decision_pending", "", "the governors are deciding about "+h.Member).
				WithHint("ask the governors to apply their decision, or try again after " + record.FormatUTC(h.Until)), nil
		}
	}
	return nil, nil
}
