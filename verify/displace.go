package verify

import (
	"bytes"
	"slices"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// A proposal reveals the key that it adds and the key's proof of possession. Anyone with an admin key could therefore
// register that key, or another key with the same ID, before the decision is applied. An unchained decision displaces
// such registrations instead of failing.

// displacedBy returns the registrations that r displaces by adding the given key.
func (a *Authority) displacedBy(r *record.Record, added *Key) (keys []*Key) {
	m := a.Members[r.Body.Get("name").Str]
	if m == nil || r.Type != rectype.KeyAdded || !r.Unchained() {
		return nil
	}
	for _, k := range m.Keys {
		if k.By != "" && (k.ID == added.ID || bytes.Equal(k.Public, added.Public)) {
			keys = append(keys, k)
		}
	}
	return keys
}

// displace ends the given registrations and moves them from m.Keys to m.Displaced.
func (m *Member) displace(keys []*Key, r *record.Record, at Place) {
	for _, k := range keys {
		m.Keys = slices.DeleteFunc(slices.Clone(m.Keys), func(other *Key) bool { return other == k })
		ended := *k
		if ended.Live() {
			ended.Revoked = &Revocation{Index: at.Index, Time: at.Time, Reason: "retired", By: r.Author}
		}
		m.Displaced = append(slices.Clip(m.Displaced), &ended)
	}
}

// registrations returns the member's keys with this ID, oldest first. All but the last have been displaced.
func (m *Member) registrations(id string) (keys []*Key) {
	for _, list := range [][]*Key{m.Displaced, m.Keys} {
		for _, k := range list {
			if k.ID == id {
				keys = append(keys, k)
			}
		}
	}
	return keys
}

// keyAt returns the key that an ID denotes in a record at the given log index, or nil. The key may have been revoked,
// or may have been registered later.
func (m *Member) keyAt(id string, index uint64) (key *Key) {
	for _, list := range [][]*Key{m.Displaced, m.Keys} {
		for _, k := range list {
			if k.ID == id && (key == nil || k.Index < index) {
				key = k
			}
		}
	}
	return key
}
