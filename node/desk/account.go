package desk

import (
	"strconv"

	"github.com/go-webauthn/webauthn/webauthn"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/desk"
)

// Role determines an account's permissions. An unknown role has none.
type Role string

// The roles.
const (
	Administrator Role = "administrator"
	Reception     Role = "reception"
	Workshop      Role = "workshop"
	Support       Role = "support"
	Arbitrator    Role = "arbitrator"
	Financier     Role = "financier"
	Customer      Role = "customer"
	Reader        Role = "reader"
)

// Roles lists the roles in the order in which forms offer them.
var Roles = []Role{Reception, Workshop, Support, Arbitrator, Financier, Customer, Reader, Administrator}

// Means describes the role in English.
func (r Role) Means() string { return desk.Role(r).Description() }

// OnTheLog returns the log role that corresponds to this desk role, or "" if there is none. An administrator must
// grant that role to the account on the log.
func (r Role) OnTheLog() string { return desk.Role(r).LogRole() }

// Account is a copy of a user's account. Changing it does not change the stored account.
type Account struct {
	No       int // account number, which appears on the log as the actor
	Name     string
	Email    string
	Role     Role
	Limit    string   `json:",omitempty"` // approval limit, such as 500.00 EUR; empty for none
	Cars     []string `json:",omitempty"` // VINs of a customer's vehicles
	Handle   []byte   // WebAuthn user handle
	Passkeys []webauthn.Credential
	Password []byte               // password hash
	Secret   string               // TOTP secret, in base32
	Step     int64                // time step of the last one-time code used
	Seed     [certs.SeedSize]byte // seed of the record key
	Gone     bool                 // the account is closed
}

// Actor returns the account's name on the log.
func (a *Account) Actor() string { return strconv.Itoa(a.No) }

// WebAuthnID implements webauthn.User.
func (a *Account) WebAuthnID() []byte { return a.Handle }

// WebAuthnName implements webauthn.User.
func (a *Account) WebAuthnName() string { return a.Email }

// WebAuthnDisplayName implements webauthn.User.
func (a *Account) WebAuthnDisplayName() string { return a.Name }

// WebAuthnCredentials implements webauthn.User.
func (a *Account) WebAuthnCredentials() []webauthn.Credential { return a.Passkeys }
