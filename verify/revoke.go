package verify

import (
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
// was compromised, or to move the compromise to an earlier date. The function also limits backdating and prevents a
// member from dropping below two administrators.
func checkRevocation(m *Member, r *record.Record, at Place, own bool) error {
	k := m.key(r.Body.Get("key_id").Str)
	reason := r.Body.Get("reason").Str
	if k == nil || k.Revoked != nil && (reason != compromised || k.Revoked.dated(r.Body.Get("since").Str)) {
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
	falls := affectedKeys(m, k, r)
	return enoughAdministrators(m, "body.key_id", m.administrators(func(k *Key) bool { return !falls[k] }))
}

// dated reports whether the key is already recorded as compromised from the given time or earlier. A report with an
// earlier date is still accepted. Otherwise an intruder could block the true report by first reporting a late date.
func (rev *Revocation) dated(since string) bool {
	return rev.Reason == compromised && rev.Since <= since // canonical UTC times can be compared as text
}

// affectedKeys returns the keys that a revocation revokes or newly marks as compromised. If an admin key is
// compromised, the result includes every key that it has registered since the compromise and, recursively, the keys
// that those keys registered.
func affectedKeys(m *Member, k *Key, r *record.Record) map[*Key]bool {
	keys := map[*Key]bool{k: true}
	if r.Body.Get("reason").Str != compromised {
		return keys
	}
	since, _ := record.ParseUTC(r.Body.Get("since").Str)
	by := map[string]bool{k.ID: true}
	for _, o := range m.Keys { // in the order of their registration
		if by[o.By] && o.Time >= since.UnixMilli() {
			by[o.ID], keys[o] = true, true
		}
	}
	return keys
}

// revoke applies a revocation. If the key is already revoked, it is marked as compromised, but the log index of its
// revocation stays the same.
func revoke(m *Member, r *record.Record, at Place) {
	id := r.Body.Get("key_id").Str
	falls := affectedKeys(m, m.key(id), r)
	m.Keys = slices.Clone(m.Keys)
	for i, k := range m.Keys {
		if !falls[k] {
			continue
		}
		rev := &Revocation{Index: at.Index, Time: at.Time, Reason: r.Body.Get("reason").Str, Since: r.Body.Get("since").Str, By: r.Author}
		if k.ID != id {
			rev.Via = id
		}
		if old := k.Revoked; old != nil {
			if old.dated(rev.Since) {
				continue
			}
			rev.Index = old.Index
		}
		ended := *k
		ended.Revoked = rev
		m.Keys[i] = &ended
	}
}
