package verify

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

// OwnReach limits how far in the past a member may date the compromise of its own key. The limit does not apply to
// the governors.
const OwnReach = 30 * 24 * time.Hour

const compromised = "compromised"

// checkRevocation validates a revocation. A revoked key can be revoked again for only two reasons: to report that it
// was compromised, or to move the compromise to an earlier date. An unchained decision needs no such reason, because
// the member may have revoked the key since it was signed. The function also limits backdating and prevents a member
// from dropping below two administrators.
func checkRevocation(m *Member, r *record.Record, at Place, own bool) error {
	k := m.keyAt(r.Body.Get("key_id").Str, math.MaxUint64)
	reason := r.Body.Get("reason").Str
	if k == nil || !revokes(r, k) && !r.Unchained() {
		return fault.New("key_unknown", "body.key_id", m.Name+" has no such key in force")
	}
	if reason == compromised {
		since, _ := record.ParseUTC(r.Body.Get("since").Str)
		now := time.UnixMilli(at.Time)
		switch {
		case since.After(now):
			return fault.New("since", "body.since", "the time is after the log time of this record")
		case own && now.Sub(since) > OwnReach:
			return fault.New("since", "body.since", "a member can backdate a compromise by at most 30 days; the governors must sign for an earlier time")
		}
	}
	if !own {
		return nil
	}
	falls := affectedKeys(m, r)
	return enoughAdministrators(m, "body.key_id", m.administrators(func(k *Key) bool { return !falls[k] }))
}

// revokes reports whether a revocation changes a key's state. If the key is already recorded as compromised, a report
// with an earlier date still counts. Otherwise an intruder could block the true report by first reporting a late date.
func revokes(r *record.Record, k *Key) bool {
	if k.Live() {
		return true
	}
	// Canonical UTC times can be compared as text.
	return r.Body.Get("reason").Str == compromised &&
		(k.Revoked.Reason != compromised || r.Body.Get("since").Str < k.Revoked.Since)
}

// affectedKeys returns the keys that a revocation revokes or newly marks as compromised. If an admin key is
// compromised, the result includes every key that it has registered since the compromise and, recursively, the keys
// that those keys registered.
func affectedKeys(m *Member, r *record.Record) map[*Key]bool {
	all := slices.Concat(m.Displaced, m.Keys)
	slices.SortStableFunc(all, func(a, b *Key) int { return cmp.Compare(a.Index, b.Index) })
	id, cascades := r.Body.Get("key_id").Str, r.Body.Get("reason").Str == compromised
	since, _ := record.ParseUTC(r.Body.Get("since").Str)
	keys := map[*Key]bool{}
	byAffected := map[string]bool{} // whether the latest registration so far of each key ID is affected
	for _, k := range all {
		affected := k.ID == id || cascades && byAffected[k.By] && k.Time >= since.UnixMilli()
		keys[k], byAffected[k.ID] = affected, affected
	}
	return keys
}

// revoke applies a revocation. If the key is already revoked, it is marked as compromised, but the log index of its
// revocation stays the same.
func revoke(m *Member, r *record.Record, at Place) {
	id := r.Body.Get("key_id").Str
	falls := affectedKeys(m, r)
	m.Keys, m.Displaced = slices.Clone(m.Keys), slices.Clone(m.Displaced)
	for _, list := range [][]*Key{m.Keys, m.Displaced} {
		for i, k := range list {
			if !falls[k] || !revokes(r, k) {
				continue
			}
			rev := &Revocation{
				Index: at.Index, Time: at.Time, Reason: r.Body.Get("reason").Str, Since: r.Body.Get("since").Str, By: r.Author,
			}
			if k.ID != id {
				rev.Via = id
			}
			if k.Revoked != nil {
				rev.Index = k.Revoked.Index
			}
			ended := *k
			ended.Revoked = rev
			list[i] = &ended
		}
	}
}
