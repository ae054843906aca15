package auth

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/scalar"
)

// minAdministrators is the minimum number of administrators. With two, one can reset the other's account after a
// lockout.
const minAdministrators = 2

var errLastAdministrators = i18n.NewError("administrators", i18n.M("auth.administrators")).
	WithHint(i18n.M("auth.administrators.hint"))

// Admin manages other users' accounts on behalf of one principal. Every method checks that principal's permission.
type Admin struct {
	service   *Service
	principal authz.Principal
	client    int64 // the client whose accounts are managed; 0 for the staff site
}

// As returns the administrative operations for a principal.
func (s *Service) As(p authz.Principal) Admin { return Admin{service: s, principal: p} }

// update runs the given function in a write transaction. It checks the permission inside the transaction, because
// the administrator's account may have been reset, closed or demoted since the request began.
func (a Admin) update(ctx context.Context, change func(*store.Tx) error) error {
	return a.service.db.Update(ctx, func(tx *store.Tx) error {
		if err := a.authorise(tx); err != nil {
			return err
		}
		return change(tx)
	})
}

func (a Admin) authorise(tx *store.Tx) error {
	self, err := loadUser(tx, a.principal.Account)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	if !a.permits(self.Principal) || !self.HasCredentials() || self.KeyRevoked {
		return authz.ErrForbidden
	}
	return nil
}

// Access is a role and scope, as typed into a form.
type Access struct {
	Role     authz.Role
	Limit    string // approval limit; empty for none
	Vehicles string // VINs separated by commas, semicolons or line breaks
}

// applyTo returns p with the new role and scope. Vehicles already assigned to p retain their assignment time.
// Otherwise, saving the form would restore the user's access to a vehicle that has since been sold.
func (in Access) applyTo(
	p authz.Principal, roles []authz.Role, currency string, now time.Time,
) (authz.Principal, form.Errors) {
	errs := form.Errors{}
	previous := p.Vehicles
	p.Role, p.Limit, p.Vehicles = in.Role, nil, map[string]time.Time{}
	if !slices.Contains(roles, in.Role) {
		errs["role"] = i18n.M("auth.role.invalid")
	}
	if strings.TrimSpace(in.Limit) != "" {
		limit, ok := scalar.ParseAmount(in.Limit, currency)
		if !ok || limit.Hundredths < 0 {
			errs["limit"] = i18n.M("form.invalid_amount")
		}
		p.Limit = &limit
	}
	for typed := range strings.FieldsFuncSeq(in.Vehicles, func(r rune) bool { return strings.ContainsRune(",;\n", r) }) {
		if typed = strings.TrimSpace(typed); typed == "" {
			continue
		}
		vehicle, err := authz.VehicleID(typed)
		if err != nil {
			errs["cars"] = i18n.M("auth.vehicles.invalid", "text", typed)
		}
		p.Vehicles[vehicle] = now
		if assigned, ok := previous[vehicle]; ok {
			p.Vehicles[vehicle] = assigned
		}
	}
	if in.Role.IsStaff() || in.Role.IsPortal() {
		p.Vehicles = nil
	}
	return p, errs
}

func (a Admin) currency(ctx context.Context) string {
	return i18n.CurrencyOf(a.service.cfg.Directory.Host(ctx).Country)
}

// Invite returns the URL at which a new user creates an account. Invalid input is reported as form.Errors.
func (a Admin) Invite(ctx context.Context, name string, access Access) (link string, err error) {
	currency := a.currency(ctx)
	err = a.update(ctx, func(tx *store.Tx) error {
		issued, err := a.InviteIn(tx, Identity{Name: name}, access, currency)
		link = issued.Link
		return err
	})
	return link, err
}

// Issued identifies a new invitation.
type Issued struct {
	ID   int64
	Link string
}

// InviteIn is like Invite but runs in the caller's transaction. The e-mail address is optional. The currency
// argument is used if the approval limit was entered without a currency.
func (a Admin) InviteIn(tx *store.Tx, id Identity, access Access, currency string) (Issued, error) {
	if err := a.authorise(tx); err != nil {
		return Issued{}, err
	}
	roles, err := rolesOf(tx, a.client)
	if err != nil {
		return Issued{}, err
	}
	id = id.normalised()
	invited, errs := access.applyTo(authz.Principal{Name: id.Name, Client: a.client}, roles, currency, tx.Now())
	if !validName(id.Name) {
		errs["name"] = i18n.M("auth.name.invalid", "limit", maxNameLength)
	}
	if id.Email != "" && !validEmail(id.Email) {
		errs["email"] = i18n.M("auth.email.invalid")
	}
	if invited.Role == authz.Customer && len(invited.Vehicles) == 0 {
		errs["cars"] = i18n.M("auth.vehicles.required")
	}
	if len(errs) > 0 {
		return Issued{}, errs
	}
	if err := revokeReplaced(tx, a.principal.Account, a.client, id); err != nil {
		return Issued{}, err
	}
	link, err := a.service.issue(tx, Invitation{Principal: invited, Email: id.Email, IssuedBy: a.principal.Account})
	if err != nil {
		return Issued{}, err
	}
	number, err := store.Value[int64](tx, `SELECT last_insert_rowid()`)
	return Issued{ID: number, Link: link}, errors.Join(err, recordEvent(tx, a.principal.Account, "account.invited", 0, invited.Role))
}

// RevokeInvitation deletes an invitation. It fails if the invitation has been used in the meantime.
func (a Admin) RevokeInvitation(ctx context.Context, id int64) error {
	return a.update(ctx, func(tx *store.Tx) error {
		deleted, err := tx.ExecCount(`DELETE FROM invitations WHERE id = ? AND client = ?`, id, a.client)
		if err != nil {
			return err
		}
		if deleted == 0 {
			return errInvitation
		}
		tx.Purge()
		return recordEvent(tx, a.principal.Account, "account.invitation_revoked", 0, "")
	})
}

// SetAccess changes an account's role and scope, with immediate effect. Unless revision is 0, the account must not
// have changed since the form was loaded. Invalid input and conflicts are reported as form.Errors.
func (a Admin) SetAccess(ctx context.Context, account, revision int64, access Access) error {
	currency := a.currency(ctx)
	return a.update(ctx, func(tx *store.Tx) error {
		user, err := a.load(tx, account)
		if err != nil {
			return err
		}
		roles, err := rolesOf(tx, a.client)
		if err != nil {
			return err
		}
		changed, errs := access.applyTo(user.Principal, roles, currency, tx.Now())
		if revision != 0 && revision != user.Revision {
			errs[""] = i18n.M("auth.conflict")
		}
		if len(errs) > 0 {
			return errs
		}
		if changed.Role != user.Role {
			if err := checkAdministratorsRemain(tx, user); err != nil {
				return err
			}
			if err := errors.Join(revokeIssued(tx, user), endSessions(tx, account)); err != nil {
				return err
			}
		}
		if !changed.Role.IsStaff() {
			if err := unlinkSSO(tx, account); err != nil {
				return err
			}
		}
		return errors.Join(
			tx.Exec(`UPDATE accounts SET role = ?, approval_limit = ?, vehicles = ?, revision = revision + 1
				WHERE id = ?`, changed.Role, store.JSON(&changed.Limit), store.JSON(&changed.Vehicles), account),
			recordEvent(tx, a.principal.Account, "account.changed", account, changed.Role),
		)
	})
}

// Reset deletes an account's sessions, credentials and invitations. It returns the URL at which the user sets new
// credentials.
func (a Admin) Reset(ctx context.Context, account int64) (link string, err error) {
	err = a.update(ctx, func(tx *store.Tx) error {
		user, err := a.load(tx, account)
		if err != nil {
			return err
		}
		if err := errors.Join(deleteCredentials(tx, user), revokeIssued(tx, user)); err != nil {
			return err
		}
		invitation := Invitation{Principal: user.Principal, IssuedBy: a.principal.Account}
		if link, err = a.service.issue(tx, invitation); err != nil {
			return err
		}
		return recordEvent(tx, a.principal.Account, "account.reset", account, "")
	})
	return link, err
}

// Close ends an account permanently and erases its name, address, credentials and record key.
func (a Admin) Close(ctx context.Context, account int64) error {
	return a.update(ctx, func(tx *store.Tx) error {
		user, err := a.load(tx, account)
		if err != nil {
			return err
		}
		if err := checkAdministratorsRemain(tx, user); err != nil {
			return err
		}
		return closeAccount(tx, a.principal.Account, user)
	})
}

func closeAccount(tx *store.Tx, actor int64, user User) error {
	return errors.Join(
		deleteCredentials(tx, user),
		revokeIssued(tx, user),
		tx.Exec(`DELETE FROM notification_settings WHERE account = ?`, user.Account),
		tx.Exec(`UPDATE accounts SET closed = 1, name = '', email = NULL, role = '', approval_limit = NULL,
			vehicles = NULL, language = '', key_seed = NULL, public_key = NULL, user_handle = NULL
			WHERE id = ?`, user.Account),
		recordEvent(tx, actor, "account.closed", user.Account, ""),
	)
}

func checkAdministratorsRemain(tx *store.Tx, leaving User) error {
	if leaving.Role != authz.Administrator && leaving.Role != authz.ClientAdministrator || leaving.KeyRevoked {
		return nil
	}
	count, err := countAdministrators(tx, leaving.Client)
	if err == nil && count <= minAdministrators {
		return errLastAdministrators
	}
	return err
}

func countAdministrators(tx *store.Tx, client int64) (int, error) {
	return store.Value[int](tx, `SELECT count(*) FROM accounts INDEXED BY accounts_by_role
		WHERE closed = 0 AND client = ? AND role IN (?, ?) AND key_revoked = 0`,
		client, authz.Administrator, authz.ClientAdministrator)
}
