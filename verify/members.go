package verify

import (
	"bytes"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// Live reports whether the key has not been revoked.
func (k *Key) Live() bool { return k.Revoked == nil }

// on reports whether the membership is valid on the given day (UTC).
func (m *Member) on(at time.Time) bool {
	day := at.UTC().Format(time.DateOnly)
	return day >= m.ValidFrom && (m.ValidTo == "" || day <= m.ValidTo)
}

// HasRole reports whether an actor of the member has a role.
func (m *Member) HasRole(actor, role string) bool { return contains(m.Roles[actor], role) }

// Administrators returns the sorted actors that have both the administrator role and an unrevoked admin key.
func (m *Member) Administrators() []string {
	return m.administrators(func(*Key) bool { return true })
}

// administrators is like Administrators, but considers only the keys that satisfy the predicate.
func (m *Member) administrators(stays func(*Key) bool) []string {
	var actors []string
	for _, k := range m.Keys {
		if k.Use == UseAdmin && k.Live() && stays(k) && m.HasRole(k.Actor, record.RoleAdministrator) && !contains(actors, k.Actor) {
			actors = append(actors, k.Actor)
		}
	}
	slices.Sort(actors)
	return actors
}

// enoughAdministrators prevents a member from reducing the number of its own administrators below two.
func enoughAdministrators(m *Member, where string, left []string) error {
	if len(left) >= 2 || len(left) >= len(m.Administrators()) {
		return nil
	}
	return fault.New("administrators", where, "at least two administrators must remain").
		WithHint("add another administrator first, or ask the governors")
}

// classes returns the writer classes to which a key belongs; the rules grant write permissions to these classes. The
// result has each of the member's kinds, and an entry KIND:role for each role of the key's actor.
func (m *Member) classes(k *Key) []string {
	classes := slices.Clone(m.Kinds)
	if k.Actor == "" {
		return classes
	}
	for _, kind := range m.Kinds {
		for _, role := range m.Roles[k.Actor] {
			classes = append(classes, kind+":"+role)
		}
	}
	return classes
}

// Key returns the member's key that signed a record, or nil. If the governors have displaced a key with the same ID,
// Key returns the latest registration.
func (a *Authority) Key(r *record.Record) *Key { return a.keyAt(r, math.MaxUint64) }

// keyAt returns the member's key that signed the record at a log index, or nil.
func (a *Authority) keyAt(r *record.Record, index uint64) *Key {
	if m := a.Members[r.Author]; m != nil {
		return m.keyAt(certs.FormatID(r.Sigs[0].ID), index)
	}
	return nil
}

// SignerByPin describes the governor or administrator whose signing key has this TLS pin. It returns "" if there is
// none, if the key is revoked, or if the administrator's member is suspended.
func (a *Authority) SignerByPin(pin string) string {
	public, err := certs.ParsePin(pin)
	if err != nil || a.Governance == nil {
		return ""
	}
	for _, g := range a.Governance.Governors {
		if bytes.Equal(g.Key.Public, public) {
			return "governor " + g.Name
		}
	}
	m := a.Members[a.admins[string(public)]]
	if m == nil || m.Suspended != nil {
		return ""
	}
	for _, k := range m.Keys {
		if k.Use == UseAdmin && k.Live() && bytes.Equal(k.Public, public) && m.HasRole(k.Actor, record.RoleAdministrator) {
			return "administrator " + k.Actor + " of " + m.Name
		}
	}
	return ""
}

// NodeByPin returns the node with this TLS key, or nil.
func (a *Authority) NodeByPin(pin string) *Node {
	if a.Governance == nil {
		return nil
	}
	for _, n := range a.Governance.Nodes {
		if n.TLS.VKey == pin && n.TLS.Live() {
			return n
		}
	}
	return nil
}

// MemberByPin returns the member that owns this TLS key. It returns nil if the key is unknown or revoked, or if the
// member is suspended.
func (a *Authority) MemberByPin(pin string) *Member {
	m, _ := a.memberKey(pin)
	return m
}

func (a *Authority) memberKey(pin string) (*Member, *Key) {
	m := a.Members[a.pins[pin]]
	if m == nil || m.Suspended != nil {
		return nil, nil
	}
	for _, k := range m.Keys {
		if k.Use == UseTLS && k.VKey == pin && k.Live() {
			return m, k
		}
	}
	return nil, nil
}

// runsNode reports whether a member runs a node at this point of the log.
func (a *Authority) runsNode(member string) bool {
	for _, n := range a.Governance.Nodes {
		if n.Member == member {
			return true
		}
	}
	return false
}

// checkMemberRecord validates a record in a member's history against the member's state. The argument own is true if
// the member's administrator signed the record. An unchained decision passes even if the member has already made the
// same change.
func (a *Authority) checkMemberRecord(m *Member, r *record.Record, at Place, own bool) error {
	b := r.Body
	if r.Type == rectype.MemberAdmitted {
		if m != nil {
			return fault.New("member_exists", "body.name", m.Name+" was admitted before, and names are never used again")
		}
		return a.checkRegistration(r, at)
	}
	if m == nil {
		return fault.New("member_unknown", "body.name", b.Get("name").Str+" is not a member")
	}
	switch actor, role := b.Get("actor").Str, b.Get("role").Str; r.Type {
	case rectype.KeyAdded:
		return a.checkRegistration(r, at)
	case rectype.KeyRevoked:
		return checkRevocation(m, r, at, own)
	case rectype.MemberChanged:
		if from, to := orElse(b.Get("valid_from").Str, m.ValidFrom), orElse(b.Get("valid_to").Str, m.ValidTo); to != "" && to < from {
			return fault.New("field", "body", fmt.Sprintf("the membership would end on %s, before it begins on %s", to, from))
		}
	case rectype.MemberSuspended:
		if m.Suspended != nil && (!r.Unchained() || m.Suspended.Reason == b.Get("reason").Str) {
			return fault.New("member_state", "body.name", m.Name+" is suspended already")
		}
	case rectype.MemberReinstated:
		if m.Suspended == nil && !r.Unchained() { // an unchained one cancels the suspensions that were signed earlier
			return fault.New("member_state", "body.name", m.Name+" is not suspended")
		}
	case rectype.RoleGranted:
		if m.HasRole(actor, role) && !r.Unchained() {
			return fault.New("role_state", "body.role", fmt.Sprintf("%s of %s is %s already", actor, m.Name, role))
		}
	case rectype.RoleRevoked:
		if !m.HasRole(actor, role) && !r.Unchained() {
			return fault.New("role_state", "body.role", fmt.Sprintf("%s of %s is not %s", actor, m.Name, role))
		}
		if own && role == record.RoleAdministrator {
			return enoughAdministrators(m, "body.actor", m.administrators(func(k *Key) bool { return k.Actor != actor }))
		}
	}
	return nil
}

func orElse(s, other string) string {
	if s == "" {
		return other
	}
	return s
}

// applyMember applies a record that has passed checkMemberRecord. The argument keys holds the keys that the record
// registers.
func (a *Authority) applyMember(r *record.Record, at Place, keys []registered) {
	b := r.Body
	m := &Member{Name: b.Get("name").Str}
	if old := a.Members[m.Name]; old != nil {
		// A shallow copy is safe, because existing elements of the shared slices and maps are never modified.
		*m = *old
	}
	a.Members[m.Name] = m
	for _, k := range keys {
		m.displace(a.displacedBy(r, k.key), r, at)
		m.Keys = append(m.Keys, k.key)
		if k.key.Use == UseAdmin {
			m.grant(k.key.Actor, record.RoleAdministrator)
		}
	}
	switch r.Type {
	case rectype.MemberAdmitted, rectype.MemberChanged:
		m.describe(r)
	case rectype.KeyRevoked:
		revoke(m, r, at)
	case rectype.MemberSuspended:
		suspension := Suspension{Index: at.Index, Time: at.Time}
		if m.Suspended != nil {
			suspension = *m.Suspended // only the reason changes
		}
		suspension.Reason = b.Get("reason").Str
		m.Suspended = &suspension
	case rectype.MemberReinstated:
		m.Suspended = nil
	case rectype.RoleGranted:
		m.grant(b.Get("actor").Str, b.Get("role").Str)
	case rectype.RoleRevoked:
		m.takeRole(b.Get("actor").Str, b.Get("role").Str)
	}
	m.Last, m.Decided = Hex(r.Hash), a.withDecision(m.Decided, r)
}

// describe copies the member details present in r and leaves the others unchanged.
func (m *Member) describe(r *record.Record) {
	for _, f := range r.Body.Obj {
		switch v := f.Value; f.Name {
		case "legal_name":
			m.LegalName = v.Str
		case "kind":
			m.Kinds = v.Strings()
		case "country":
			m.Country = v.Str
		case "zone":
			m.Zone = v.Str
		case "calendar":
			m.Calendar = v.Str
		case "documents_checked":
			m.Documents = v.Strings()
		case "tax_id":
			m.TaxID = v.Str
		case "wmi":
			m.WMI = v.Strings()
		case "valid_from":
			m.ValidFrom = v.Str
		case "valid_to":
			m.ValidTo = v.Str
		}
	}
}

func (m *Member) grant(actor, role string) {
	if !m.HasRole(actor, role) {
		m.setRoles(actor, slices.Sorted(slices.Values(append(slices.Clip(m.Roles[actor]), role))))
	}
}

func (m *Member) takeRole(actor, role string) {
	m.setRoles(actor, slices.DeleteFunc(slices.Clone(m.Roles[actor]), func(have string) bool { return have == role }))
}

func (m *Member) setRoles(actor string, roles []string) {
	all := map[string][]string{}
	maps.Copy(all, m.Roles)
	if all[actor] = roles; len(roles) == 0 {
		delete(all, actor)
	}
	if m.Roles = all; len(all) == 0 {
		m.Roles = nil
	}
}
