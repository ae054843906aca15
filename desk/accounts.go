package desk

import (
	"context"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/enrolment"
	"github.com/milepost-log/milepost/node/proposal"
)

// Role is a role on the staff site, such as "reception". An unknown role has no permissions.
type Role string

// Description explains the role in English.
func (r Role) Description() string { return authz.Role(r).Description().String() }

// LogRole returns the role that such an account also needs on the log, or "" if it needs none.
func (r Role) LogRole() string { return authz.Role(r).LogRole() }

// Account is a copy of a new account, with its secrets.
type Account struct {
	Number       int64 // appears on the log as the actor
	Name, Email  string
	Handle       []byte // WebAuthn user handle
	PasswordHash string
	TOTPSecret   string               // in base32
	Seed         [certs.SeedSize]byte // seed of the record key
}

// Empty reports whether the desk has no open accounts.
func (d *Desk) Empty(ctx context.Context) (bool, error) { return d.app.Auth.Empty(ctx) }

// InviteAdministrator returns a URL at which the operator creates an administrator's account.
func (d *Desk) InviteAdministrator(ctx context.Context) (url string, err error) {
	return d.app.Auth.InviteAdministrator(ctx)
}

// Enrol creates an account without an invitation.
func (d *Desk) Enrol(ctx context.Context, name, email, password string, role Role) (Account, error) {
	a, err := d.app.Auth.Enrol(ctx, auth.Identity{Name: name, Email: email}, password, authz.Role(role))
	if err != nil {
		return Account{}, err
	}
	return Account{
		Number: a.Account, Name: a.Name, Email: a.Email, Handle: a.Handle,
		PasswordHash: a.Password.Hash, TOTPSecret: a.Password.TOTPSecret, Seed: a.Seed,
	}, nil
}

// KeyRequest returns the file with which the member's administrator registers an account's record key on the log.
func (d *Desk) KeyRequest(a Account) ([]byte, error) {
	return d.app.Auth.KeyRequestForSeed(a.Number, a.Seed)
}

// IsAccount reports whether an actor on the log is the account of a desk.
func IsAccount(actor string) bool { return enrolment.IsAccount(actor) }

// MaxRequestBytes limits the size of a file of Requests.
const MaxRequestBytes = enrolment.MaxBytes

// Requests lists the changes of keys and roles that a desk's accounts need on the log.
type Requests struct {
	file *enrolment.File
}

// ParseRequests parses the file from the desk's People page, or the result of KeyRequest.
func ParseRequests(data []byte) (Requests, error) {
	file, err := enrolment.Parse(data)
	return Requests{file: file}, err
}

// Apply signs the changes that are not yet on the log. After an error, the caller must submit nothing.
func (r Requests) Apply(a *proposal.Administration) error { return r.file.Apply(a) }
