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

// Grant is what an access.granted says, and what became of it.
type Grant struct {
	Hash    string   `json:"hash"`                    // leaf hash of the record, hex
	Author  string   `json:"author"`                  // member that granted
	Member  string   `json:"member,omitempty"`        // grantee, or
	Secret  string   `json:"secret_sha256,omitempty"` // SHA-256 of the secret of a link, hex
	Purpose string   `json:"purpose,omitempty"`       // what for
	Basis   string   `json:"basis,omitempty"`         // what the right to grant rests on
	Types   []string `json:"types,omitempty"`         // nil for all
	From    string   `json:"from,omitempty"`          // first day of event times, YYYY-MM-DD
	To      string   `json:"to,omitempty"`            // last day
	Expires int64    `json:"expires"`                 // ms since 1970 UTC
	Revoked bool     `json:"revoked,omitempty"`
	Sold    string   `json:"sold,omitempty"`  // leaf hash of the record by which another owner ended it, hex
	Index   uint64   `json:"index,omitempty"` // log index, if it is known
}

// GrantOf reads an access.granted that Check and CheckReference let through.
func GrantOf(r *record.Record) Grant {
	b := r.Body
	expires, _ := record.ParseUTC(b.Get("expires").Str)
	return Grant{
		Hash: Hex(r.Hash), Author: r.Author, Member: b.Get("grantee").Get("member").Str, Secret: b.Get("grantee").Get("secret_sha256").Str,
		Purpose: b.Get("purpose").Str, Basis: b.Get("basis").Str, Types: b.Get("types").Strings(), From: b.Get("from").Str, To: b.Get("to").Str,
		Expires: expires.UnixMilli(),
	}
}

// OfOwner reports whether a grant rests on who owned the vehicle when it was
// made: it is an owner's or a buyer's, or given for ownership papers.
func (g *Grant) OfOwner() bool {
	return g.Basis == "ownership_papers" || g.Purpose == "ownership" || g.Purpose == "purchase"
}

// readsFor are the kinds of member that read for a purpose. For any other one,
// such as to buy or to own a car, a member of any kind may read.
var readsFor = map[string]string{"insurance": "INS", "fleet": "FLT", "finance": "FIN", "court": "ARB"}

// PurposeFits reports whether the purpose of a grant, as `milepost access
// grant` writes it, is one that a member of some kinds can have.
func PurposeFits(purpose string, kinds []string) bool {
	kind := readsFor[purpose]
	return kind == "" || contains(kinds, kind)
}

// granted looks for a grant to the reader that is in force and covers what is
// asked for. Without one it says what the nearest lacks.
func (v *Vehicle) granted(r Reader, now time.Time, covers func(*Grant) bool) (*Grant, error) {
	err := fault.New("no_access", "", "no grant on this vehicle is for this reader, and it has no right of its own").
		WithHint("whoever has the vehicle there can grant access: milepost access grant")
	if r.Customer() {
		err = fault.New("no_access", "", "a customer's key needs a grant for each vehicle").
			WithHint("ask the dealer for a link (`milepost access grant VIN --link --for owner`) and pass its secret with --grant")
	}
	if r.Over {
		err = fault.New("no_access", "", fmt.Sprintf("%s is a member from %s to %s: it reads only what it wrote", r.Member.Name, r.Member.ValidFrom, orOpen(r.Member.ValidTo)))
	}
	for i := len(v.Grants) - 1; i >= 0; i-- { // the newest says best why not
		g := &v.Grants[i]
		if !g.isFor(r) {
			continue
		}
		var why *fault.Error
		switch {
		case g.Revoked:
			why = fault.New("grant_revoked", "", "the grant was revoked")
		case g.Sold != "":
			why = fault.New("grant_revoked", "", "the vehicle has another owner since: that ended the grant")
		case !now.Before(time.UnixMilli(g.Expires)):
			why = fault.New("grant_expired", "", "the grant expired at "+FormatLogTime(g.Expires))
		case g.Member != "" && !PurposeFits(g.Purpose, r.Member.Kinds):
			why = fault.New("grant_scope", "", fmt.Sprintf("the grant is for %s, which %s (%s) can't read for", g.Purpose, g.Member, strings.Join(r.Member.Kinds, ", ")))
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

// isFor reports whether a grant is a reader's.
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

// opens reports whether a grant is for records of a read class.
func (a *Authority) opens(g *Grant, class string) bool {
	return g.Types == nil || slices.ContainsFunc(g.Types, func(t string) bool { return contains(a.readClasses(t), class) })
}
