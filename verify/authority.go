package verify

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/cases"
)

// Authority determines who may write which records, as of one log position. It holds the governors, nodes and rules
// from the governance history, and the members and keys from the member histories. It depends only on the records
// applied so far, so a verifier knows only the members in its file.
//
// A returned *Member, *Node or *Key is immutable: Apply replaces it instead of modifying it.
type Authority struct {
	// Origin is the origin of the log. While the records of a predecessor log are replayed, it is that log's origin.
	Origin     string
	Governance *Governance // nil until the genesis record is applied
	Members    map[string]*Member
	heir       string // origin of the successor log, set only while its predecessors are being replayed
	// used contains every public key ever registered, and every pair of key name and key ID.
	used map[string]bool
	pins map[string]string // maps each TLS pin to the name under which it was registered
	// admins maps each public admin key, as a string of bytes, to the name of its member.
	admins map[string]string
	// possessionOK verifies Ed25519 proofs of possession; nil selects certs.VerifyEd25519. It is separate from the
	// argument of Check, which a node may have computed in advance for the record's own signature.
	possessionOK SigCheck
}

// SigCheck reports whether sig is the Ed25519 signature of text by public. An implementation must accept exactly the
// same signatures as certs.VerifyEd25519.
type SigCheck func(public, text, sig []byte) bool

// Governance is the state of the governance history.
type Governance struct {
	Governors []Governor       `json:"governors"` // sorted by name
	Threshold int              `json:"threshold"`
	Level     int64            `json:"level"` // feature level
	Rules     Rules            `json:"rules"`
	Nodes     map[string]*Node `json:"nodes"` // keyed by node ID
	Policy    string           `json:"policy"`
	Policies  []string         `json:"policies"` // hex SHA-256 of every policy ever in force, oldest first
	Last      string           `json:"last"`     // leaf hash of the newest record, hex
	// Appointed is the hex leaf hash of the latest governors.changed record. It is empty if the governors have not
	// changed since the genesis record.
	Appointed string   `json:"appointed,omitempty"`
	Removed   []Gone   `json:"removed,omitempty"` // removed nodes, oldest first
	Former    []Former `json:"former,omitempty"`  // retired governor and node keys
	Closed    string   `json:"closed,omitempty"`  // origin of the successor, if this log is closed

	Predecessors []Predecessor `json:"predecessors,omitempty"` // logs that this log continues, oldest first
	// Origin is set while the records of a predecessor log are replayed, and names that log. It is empty once this
	// log's own genesis record has been applied.
	Origin string `json:"origin,omitempty"`
	// Decided maps each matter of this history to the ID of the latest decision on it. It is nil below UnchainedLevel.
	Decided map[string]string `json:"decided,omitempty"`
}

// Former is a key that a governor or node no longer uses. It is retained so that the same key cannot be registered
// again.
type Former struct {
	Name string `json:"name"` // name under which the key was registered
	Key  Key    `json:"key"`  // Key.Revoked states when the key was retired
}

// Governor is a signer of governance records.
type Governor struct {
	Name string `json:"name"`
	Key  Key    `json:"key"`
}

// Node is a cluster node, as registered in the governance history.
type Node struct {
	ID       string `json:"id"`
	Member   string `json:"member"`
	Address  string `json:"address"`
	Log      Key    `json:"log"`
	Cosigner Key    `json:"cosigner"`
	TLS      Key    `json:"tls"`
}

// Gone is the last state of a removed node.
type Gone struct {
	*Node
	Index uint64 `json:"index"` // log index of the removal
}

// Gone reports whether a node with this ID was removed.
func (g *Governance) Gone(id string) bool {
	return slices.ContainsFunc(g.Removed, func(v Gone) bool { return v.ID == id })
}

// Rules holds the consortium's rules, as set by the genesis record or a rules.published record.
type Rules struct {
	Version int64               `json:"version"`
	Types   []string            `json:"types"`
	Write   map[string][]string `json:"write"` // maps each record type to its permitted writers
	Read    map[string][]string `json:"read"`  // maps each record type to its read classes

	Calendars []cases.Calendar `json:"calendars"`
	Cases     map[string]int64 `json:"cases"`     // case deadlines, by name
	Judgement map[string]int64 `json:"judgement"` // mileage judgement parameters, keyed by name
	// CentralSupport names the member that substitutes for any manufacturer outside the consortium. It may be empty.
	CentralSupport string `json:"central_support,omitempty"`
}

// Member is an organisation that may write records to the log.
type Member struct {
	Name      string   `json:"name"`
	LegalName string   `json:"legal_name"`
	Kinds     []string `json:"kinds"`
	Country   string   `json:"country"`
	Zone      string   `json:"zone"`
	ValidFrom string   `json:"valid_from"`
	ValidTo   string   `json:"valid_to,omitempty"`
	WMI       []string `json:"wmi,omitempty"`
	Calendar  string   `json:"calendar"`
	// Documents lists the kinds of document that were checked when the member was admitted.
	Documents []string `json:"documents"`
	TaxID     string   `json:"tax_id,omitempty"` // commitment to the tax ID
	Keys      []*Key   `json:"keys"`
	Last      string   `json:"last"` // hex leaf hash of the newest record in the member's history
	// Roles maps each actor to its sorted roles.
	Roles     map[string][]string `json:"roles,omitempty"`
	Suspended *Suspension         `json:"suspended,omitempty"` // nil unless the member is currently suspended
	// Decided maps each matter of this history to the ID of the latest decision on it. It is nil below UnchainedLevel.
	Decided map[string]string `json:"decided,omitempty"`
	// Displaced holds the revoked registrations that the governors have replaced in Keys, in the order of replacement.
	Displaced []*Key `json:"displaced,omitempty"`
}

// Suspension prevents a member from writing and reading.
type Suspension struct {
	Index  uint64 `json:"index"` // log index of the suspension, which applies to later records
	Time   int64  `json:"time"`  // log time of the suspension, in Unix ms
	Reason string `json:"reason"`
}

// Uses of a key.
const (
	UseRecord   = "record"
	UseAdmin    = "admin"
	UseTLS      = "tls"
	UseLog      = "log"
	UseCosigner = "cosigner"
	UseGovernor = "governor"
)

// Key is a registered key. It is valid from the entry after Index up to and including the entry that revokes it.
type Key struct {
	VKey    string      `json:"vkey"` // verifier key, or the pin of a TLS key
	Public  []byte      `json:"public"`
	ID      string      `json:"id"` // eight hex digits; a TLS key uses the last eight digits of its pin
	Use     string      `json:"use"`
	Actor   string      `json:"actor,omitempty"`
	Device  *Device     `json:"device,omitempty"`
	Index   uint64      `json:"index"`
	Time    int64       `json:"time"`         // log time of the registration, in Unix ms
	By      string      `json:"by,omitempty"` // ID of the registering admin key; "" if registered by the governors
	Revoked *Revocation `json:"revoked,omitempty"`
}

// Device identifies the device that a key is bound to.
type Device struct {
	Kind    string `json:"kind"`
	Vehicle string `json:"vehicle,omitempty"`
}

// Revocation ends a key's validity. Since is the time from which the key was compromised. It is empty if the key was
// revoked for another reason. Records logged before the revocation remain valid, but reports label them.
type Revocation struct {
	Index  uint64 `json:"index"` // log index of the revocation, which applies to later records
	Time   int64  `json:"time"`  // log time of the revocation, in Unix ms
	Reason string `json:"reason"`
	Since  string `json:"since,omitempty"`
	By     string `json:"by"` // author of the revocation
	// Via is set if this key was revoked together with a compromised admin key, and holds the ID of that admin key.
	Via string `json:"via,omitempty"`
}

// NewAuthority returns the authority of an empty log.
func NewAuthority(origin string) *Authority {
	return &Authority{
		Origin: origin, Members: map[string]*Member{},
		used: map[string]bool{}, pins: map[string]string{}, admins: map[string]string{},
	}
}

// Place is the actual or proposed position of a record in the log.
type Place struct {
	Index uint64
	Time  int64 // log time in Unix ms, taken from the seal that ends the record's batch
}

// Check verifies that a record is authorised at the given log position, using sigOK to verify Ed25519 signatures. It
// changes nothing.
func (a *Authority) Check(r *record.Record, at Place, sigOK SigCheck) error {
	if a.heir != "" && r.Type == rectype.LogGenesis {
		return a.checkGenesis(r, at, sigOK)
	}
	if r.Origin != a.Origin {
		return fault.New("origin", "origin", "the record belongs to another log: "+r.Origin)
	}
	if a.Governance == nil {
		if r.Type != rectype.LogGenesis {
			return fault.New("no_genesis", "", "the first record of a log must be its genesis, not "+r.Type)
		}
		return a.checkGenesis(r, at, sigOK)
	}
	if next := a.Governance.Closed; next != "" {
		return fault.New("log_closed", "", "this log is closed; its successor is "+next)
	}
	if !contains(a.Governance.Rules.Types, r.Type) {
		return fault.New("unknown_type", "type", "the rules of this log do not enable "+r.Type)
	}
	if r.Def == nil {
		return fault.New("unknown_type", "type", "this version does not support "+r.Type+"; a newer one is needed")
	}
	if r.Def.Governed() {
		return a.checkGoverned(r, at, sigOK)
	}
	return a.checkOrdinary(r, at, sigOK)
}

// checkUnknown validates the author of a record whose type appears in the log's rules but is unknown to this version
// of milepost. Only verifiers call it, because a node stops when it encounters an unknown type.
func (a *Authority) checkUnknown(r *record.Record, at Place, sigOK SigCheck) error {
	// Only governance records have several signatures. This cannot be a governance record, because an unknown
	// governance type would already have failed verification.
	if len(r.Sigs) != 1 {
		return fault.New("signatures", "", fmt.Sprintf("a record of the unknown type %s carries %d signatures, not one", r.Type, len(r.Sigs)))
	}
	return a.checkOrdinary(r, at, sigOK)
}

// checkOrdinary requires exactly one signature, made with a record key. The member or device that owns the key must
// be allowed to write this type of record.
func (a *Authority) checkOrdinary(r *record.Record, at Place, sigOK SigCheck) error {
	m := a.Members[r.Author]
	if m == nil {
		return fault.New("author_unknown", "author", r.Author+" is not admitted at this point of the log")
	}
	if note := carriedIn(r); note != nil && !a.ownOrigin(note.Origin) {
		return fault.New("field", "body.note", "the embedded reading belongs to another log, "+note.Origin)
	}
	k, err := a.signer(m, r, UseRecord, at, sigOK)
	if err != nil {
		return err
	}
	classes := m.classes(k)
	if k.Device != nil {
		classes = []string{record.WriterDevice}
		if err := k.bound(r); err != nil {
			return err
		}
	}
	writers := a.Governance.Rules.Write[r.Type]
	if k.Device == nil && contains(writers, record.WriterNode) && a.runsNode(m.Name) {
		// A member that runs a node must always be able to write the records that its node generates.
		return nil
	}
	if !mayWrite(writers, classes) {
		return fault.New("not_allowed", "type", fmt.Sprintf("%s (%s) may not write %s", m.Name, strings.Join(classes, ", "), r.Type))
	}
	if !m.on(time.UnixMilli(at.Time)) {
		return fault.New("membership_over", "author", fmt.Sprintf("%s is a member from %s to %s", m.Name, m.ValidFrom, orOpen(m.ValidTo)))
	}
	if y := r.Body.Get("model_year"); r.Type == rectype.VehicleCreated && y.Int > int64(time.UnixMilli(at.Time).UTC().Year()+2) {
		return fault.New("field", "body.model_year", fmt.Sprintf("the year %d is more than two years in the future", y.Int))
	}
	return nil
}

// bound checks that the key of a device installed in a vehicle signs only records about that vehicle.
func (k *Key) bound(r *record.Record) error {
	if k.Device != nil && k.Device.Vehicle != "" && !aboutVehicle(r, k.Device.Vehicle) {
		return fault.New("not_allowed", "subjects", "the key is bound to a device of vehicle "+k.Device.Vehicle)
	}
	return nil
}

// aboutVehicle reports whether all of a record's subjects belong to this VIN.
func aboutVehicle(r *record.Record, vin string) bool {
	about := historiesAbout(record.VehicleSubject(vin))
	return !slices.ContainsFunc(r.Subjects, func(s string) bool { return !contains(about, s) })
}

func orOpen(date string) string {
	if date == "" {
		return "now on"
	}
	return date
}

func mayWrite(writers, classes []string) bool {
	for _, w := range writers {
		if w == record.WriterAny || contains(classes, w) {
			return true
		}
	}
	return false
}

// signer returns the member's key that signed r. It checks the signature, and that the key is valid at the given log
// position.
func (a *Authority) signer(m *Member, r *record.Record, use string, at Place, sigOK SigCheck) (*Key, error) {
	if m.Suspended != nil {
		return nil, fault.New("suspended", "author", fmt.Sprintf("%s is suspended since log index %d (%s)", m.Name, m.Suspended.Index, m.Suspended.Reason))
	}
	if err := a.checkReservedID(r); err != nil {
		return nil, err
	}
	k, err := m.signedWith(r, use, at, sigOK)
	if err == nil && use == UseAdmin && !m.HasRole(k.Actor, record.RoleAdministrator) {
		return nil, fault.New("not_administrator", "actor", fmt.Sprintf("%s of %s is not an administrator at this point of the log", k.Actor, m.Name))
	}
	return k, err
}

// signedWith returns the member's key that signed r. It makes only the checks that later records cannot affect: the
// key's validity at the position, its actor, and the signature.
func (m *Member) signedWith(r *record.Record, use string, at Place, sigOK SigCheck) (*Key, error) {
	sig := r.Sigs[0]
	k := m.keyAt(certs.FormatID(sig.ID), at.Index)
	switch {
	case k == nil || k.Use != use:
		return nil, fault.New("key_unknown", "", fmt.Sprintf("%s has no %s key %08x", m.Name, use, sig.ID))
	case k.Index >= at.Index:
		return nil, keyEarly(k)
	case k.Revoked != nil && k.Revoked.Index < at.Index:
		return nil, fault.New("key_revoked", "", fmt.Sprintf("key %s was revoked at index %d (%s)", k.ID, k.Revoked.Index, k.Revoked.Reason))
	case k.Actor != r.Actor:
		return nil, fault.New("actor", "actor", fmt.Sprintf("key %s is bound to actor %q, but the record names %q", k.ID, k.Actor, r.Actor))
	case !sigOK(k.Public, r.Signed(), sig.Bytes):
		return nil, fault.New("signature", "", fmt.Sprintf("the signature by %s (key %s) does not match the record", sig.Name, k.ID))
	}
	return k, nil
}

func keyEarly(k *Key) error {
	return fault.New("key_early", "", fmt.Sprintf("key %s is valid only after log index %d", k.ID, k.Index))
}

func contains(list []string, s string) bool {
	for _, e := range list {
		if e == s {
			return true
		}
	}
	return false
}
