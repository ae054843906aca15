package verify

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

// Grant holds the terms of an access.granted record and its current state.
type Grant struct {
	Hash    string   `json:"hash"`                    // leaf hash of the record, hex
	Author  string   `json:"author"`                  // granting member
	Member  string   `json:"member,omitempty"`        // grantee; empty for a link
	Secret  string   `json:"secret_sha256,omitempty"` // SHA-256 of the secret of a link, hex
	Purpose string   `json:"purpose,omitempty"`       // purpose of the access
	Basis   string   `json:"basis,omitempty"`         // justification for granting
	Types   []string `json:"types,omitempty"`         // record types covered; nil for all
	// From is the earliest event date that the grant covers, as YYYY-MM-DD.
	From string `json:"from,omitempty"`
	// To is the latest event date that the grant covers.
	To      string `json:"to,omitempty"`
	Expires int64  `json:"expires"` // ms since 1970 UTC
	Revoked bool   `json:"revoked,omitempty"`
	Sold    string `json:"sold,omitempty"`  // leaf hash of the change of owner that ended the grant
	Index   uint64 `json:"index,omitempty"` // log index, if it is known
}

// GrantOf parses an access.granted record that has passed Check and CheckReference.
func GrantOf(r *record.Record) Grant {
	b := r.Body
	expires, _ := record.ParseUTC(b.Get("expires").Str)
	return Grant{
		Hash: Hex(r.Hash), Author: r.Author, Member: b.Get("grantee").Get("member").Str, Secret: b.Get("grantee").Get("secret_sha256").Str,
		Purpose: b.Get("purpose").Str, Basis: b.Get("basis").Str, Types: b.Get("types").Strings(), From: b.Get("from").Str, To: b.Get("to").Str,
		Expires: expires.UnixMilli(),
	}
}

// OfOwner reports whether a grant ends when the vehicle changes owner. This applies to grants for an owner or buyer,
// and to grants based on ownership documents.
func (g *Grant) OfOwner() bool {
	return g.Basis == "ownership_papers" || g.Purpose == "ownership" || g.Purpose == "purchase"
}

// kindForPurpose maps a grant's purpose to the kind of member that may use the grant. Any member may use a grant
// whose purpose is not listed.
var kindForPurpose = map[string]string{"insurance": "INS", "fleet": "FLT", "finance": "FIN", "court": "ARB"}

// PurposeFits reports whether a member of the given kinds may use a grant with this purpose.
func PurposeFits(purpose string, kinds []string) bool {
	kind := kindForPurpose[purpose]
	return kind == "" || contains(kinds, kind)
}

// granted finds a grant to the reader that is in force and satisfies the given predicate. If there is none, the
// error explains why the reader's latest grant does not apply.
func (v *Vehicle) granted(r Reader, now time.Time, covers func(*Grant) bool) (*Grant, error) {
	err := fault.New("no_access", "", "this reader has neither a grant nor a right of its own to this vehicle").
		WithHint("a dealer or the manufacturer can grant access with `milepost access grant`")
	if r.Customer() {
		err = fault.New("no_access", "", "a customer's key needs a grant for each vehicle").
			WithHint("ask the dealer for a link (`milepost access grant VIN --link --for owner`) and pass its secret with --grant")
	}
	if r.Over {
		err = fault.New("no_access", "", fmt.Sprintf("%s is a member from %s to %s; outside that period it may read only its own records", r.Member.Name, r.Member.ValidFrom, orOpen(r.Member.ValidTo)))
	}
	// Search from the newest grant, so that the error describes the most recent one.
	for i := len(v.Grants) - 1; i >= 0; i-- {
		g := &v.Grants[i]
		if !g.isFor(r) {
			continue
		}
		var why *fault.Error
		switch {
		case g.Revoked:
			why = fault.New("grant_revoked", "", "the grant was revoked")
		case g.Sold != "":
			why = fault.New("grant_revoked", "", "the grant ended when the vehicle changed owner")
		case !now.Before(time.UnixMilli(g.Expires)):
			why = fault.New("grant_expired", "", "the grant expired at "+FormatLogTime(g.Expires))
		case g.Member != "" && !PurposeFits(g.Purpose, r.Member.Kinds):
			why = fault.New("grant_scope", "", fmt.Sprintf("the grant's purpose is %s, which does not apply to %s (%s)", g.Purpose, g.Member, strings.Join(r.Member.Kinds, ", ")))
		case !covers(g):
			why = fault.New("grant_scope", "", "the grant is for other records of this vehicle")
		default:
			return g, nil
		}
		if err.Code == "no_access" {
			err = why.WithHint("ask for a new grant")
		}
	}
	return nil, err
}

// isFor reports whether the grant applies to the reader, either as the grantee or as the holder of the access link.
// A grant that a member makes to itself never applies. A grant to a member does not apply to that member's
// customers.
func (g *Grant) isFor(r Reader) bool {
	if m := r.member(); m != nil && g.Member == m.Name && g.Author != m.Name && !r.Customer() {
		return true
	}
	if g.Secret == "" || len(r.Secret) == 0 {
		return false
	}
	sum := sha256.Sum256(r.Secret)
	return subtle.ConstantTimeCompare([]byte(hex.EncodeToString(sum[:])), []byte(g.Secret)) == 1
}

// opens reports whether a grant covers any type in a read class.
func (a *Authority) opens(g *Grant, class string) bool {
	return g.Types == nil || slices.ContainsFunc(g.Types, func(t string) bool { return contains(a.readClasses(t), class) })
}
