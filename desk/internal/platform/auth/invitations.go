package auth

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
)

// InvitationLifetime is how long an unused invitation stays valid.
const InvitationLifetime = 3 * 24 * time.Hour

var errInvitation = i18n.NewError("not_found", i18n.M("auth.invitation.invalid")).
	WithHint(i18n.M("auth.invitation.invalid.hint"))

// Invitation lets one person create an account, or set new credentials after a reset.
type Invitation struct {
	authz.Principal // Account is 0 for a new account
	ID              int64
	// Email is a suggested address for a new account, or the current address of an account that was reset.
	Email      string
	IssuedBy   int64 // number of the inviting account; 0 for the operator, or if unknown
	Expires    time.Time
	TOTPSecret string // becomes the account's secret if the user chooses a password
}

func invitationLabel(codeHash string) string { return "invitations.totp_secret/" + codeHash }

// issue stores an invitation and returns its URL.
func (s *Service) issue(tx *store.Tx, invitation Invitation) (link string, err error) {
	code := newToken()
	invitation.Expires, invitation.TOTPSecret = tx.Now().Add(InvitationLifetime), newTOTPSecret()
	return s.cfg.URL.String() + "/join?code=" + code, ImportInvitation(tx, digest(code), invitation)
}

// InviteAdministrator returns an invitation URL for the operator who starts the desk.
func (s *Service) InviteAdministrator(ctx context.Context) (link string, err error) {
	err = s.db.Update(ctx, func(tx *store.Tx) error {
		if link, err = s.issue(tx, Invitation{Principal: authz.Principal{Role: authz.Administrator}}); err != nil {
			return err
		}
		return recordEvent(tx, 0, "account.invited", 0, authz.Administrator)
	})
	return link, err
}

// Invitation returns the valid invitation that has the given code.
func (s *Service) Invitation(ctx context.Context, code string) (Invitation, error) {
	return store.Read(ctx, s.db, func(tx *store.Tx) (Invitation, error) { return s.loadInvitation(tx, code) })
}

func (s *Service) loadInvitation(tx *store.Tx, code string) (Invitation, error) {
	var in Invitation
	var sealed []byte
	err := tx.Get(`SELECT id, issued_by, account, name, role, approval_limit, vehicles, expires_at, totp_secret,
		client, email FROM invitations WHERE code_hash = ? AND expires_at > ?`, digest(code), tx.Now()).
		Scan(&in.ID, &in.IssuedBy, &in.Account, &in.Name, &in.Role, store.JSON(&in.Limit), store.JSON(&in.Vehicles),
			&in.Expires, &sealed, &in.Client, &in.Email)
	if err == nil && in.Account != 0 {
		var user User
		user, err = loadUser(tx, in.Account)
		in.Principal, in.Email = user.Principal, user.Email
	}
	if errors.Is(err, store.ErrNotFound) || err == nil && !s.serves(in.Principal) {
		return Invitation{}, errInvitation
	}
	if err != nil {
		return Invitation{}, err
	}
	secret, err := tx.Unseal(invitationLabel(digest(code)), sealed)
	in.TOTPSecret = string(secret)
	return in, err
}

// revokeIssued deletes the invitations that a user issued, because the user may still have their links. If the user
// is an administrator, it also deletes invitations whose issuer is unknown.
func revokeIssued(tx *store.Tx, user User) error {
	return tx.Exec(`DELETE FROM invitations WHERE issued_by = ? OR (issued_by = 0 AND client = 0 AND ?)`,
		user.Account, user.Can(authz.ManageAccounts))
}

// deleteExpiredInvitations retains their undelivered mail, so that staff still learn that it never arrived. Deleting an
// invitation for any other reason deletes its mail.
func deleteExpiredInvitations(tx *store.Tx) error {
	return errors.Join(
		tx.Exec(`UPDATE mails SET invitation = NULL WHERE invitation IN (SELECT id FROM invitations WHERE expires_at < ?)`, tx.Now()),
		tx.Exec(`DELETE FROM invitations WHERE expires_at < ?`, tx.Now()),
	)
}

// revokeReplaced deletes the earlier invitations of the same person whose mail has not arrived. Two people may share a
// name, so an invitation that is still on its way to another address remains.
func revokeReplaced(tx *store.Tx, actor, client int64, person Identity) error {
	revoked, err := tx.ExecCount(`DELETE FROM invitations WHERE client = ? AND lower(name) = lower(?) AND EXISTS (
		SELECT 1 FROM mails WHERE invitation = invitations.id AND (state <> 'waiting' OR invitations.email = ?))`,
		client, person.Name, person.Email)
	if err != nil || revoked == 0 {
		return err
	}
	tx.Purge()
	return recordEvent(tx, actor, "account.invitation_revoked", 0, "")
}

// Join accepts an invitation with a password, and returns a session token. The one-time code shows that the user's
// authenticator app has the invitation's secret. Invalid input is reported as form.Errors.
func (s *Service) Join(ctx context.Context, code string, id Identity, password, oneTimeCode string) (string, error) {
	invitation, err := s.Invitation(ctx, code)
	if err != nil {
		return "", err
	}
	id = id.normalised()
	errs := s.validatePassword(ctx, password, id)
	step, ok := matchTOTP(invitation.TOTPSecret, oneTimeCode, 0, s.db.Now())
	if !ok {
		errs["once"] = i18n.M("auth.code.wrong")
	}
	err = s.db.View(ctx, func(tx *store.Tx) error { return s.validateIdentity(tx, id, invitation.Account) })
	if invalid, ok := errors.AsType[form.Errors](err); ok {
		maps.Copy(errs, invalid)
	} else if err != nil {
		return "", err
	}
	if len(errs) > 0 {
		return "", errs
	}
	credential := Password{Hash: s.hash(password), TOTPSecret: invitation.TOTPSecret, TOTPStep: step}
	return s.accept(ctx, code, id, credential.store)
}

// credentialWriter stores a credential for an account.
type credentialWriter func(tx *store.Tx, account int64) error

// accept uses up an invitation, stores the first credential and starts a session, all in one transaction.
func (s *Service) accept(ctx context.Context, code string, id Identity, addCredential credentialWriter) (string, error) {
	host := s.currentHost(ctx)
	return s.signIn(ctx, func(tx *store.Tx) (int64, error) {
		invitation, err := s.loadInvitation(tx, code)
		if err != nil {
			return 0, err
		}
		account := invitation.Account
		if account == 0 {
			account, err = s.create(tx, host, invitation.Principal, id)
		} else {
			err = s.reactivate(tx, account, id)
		}
		if err != nil {
			return 0, err
		}
		return account, errors.Join(useUp(tx, invitation), addCredential(tx, account))
	})
}

func useUp(tx *store.Tx, invitation Invitation) error {
	if invitation.Name == "" {
		// Each time a desk without accounts starts, it prints a new invitation that is not addressed to anyone.
		// Delete these invitations now, so that the links printed earlier stop working.
		return tx.Exec(`DELETE FROM invitations WHERE name = '' AND account = 0`)
	}
	return tx.Exec(`DELETE FROM invitations WHERE id = ?`, invitation.ID)
}

// create adds an account without credentials. An account on the staff site also gets a new record key.
func (s *Service) create(tx *store.Tx, host *client.MemberAnswer, p authz.Principal, id Identity) (int64, error) {
	if err := s.validateIdentity(tx, id, 0); err != nil {
		return 0, err
	}
	number, err := nextAccountNumber(tx, host)
	if err != nil {
		return 0, err
	}
	p.Account, p.Name = number, id.Name
	account := FullAccount{Principal: p, Email: id.Email, Seed: Seed(randomBytes(certs.SeedSize))}
	if err := ImportAccount(tx, s.cfg.Member, account); err != nil {
		return 0, err
	}
	return number, recordEvent(tx, number, "account.created", 0, p.Role)
}

// reactivate prepares an account that was reset to receive a new credential. If the account's record key has been
// revoked, it creates a new key.
func (s *Service) reactivate(tx *store.Tx, account int64, id Identity) error {
	if err := s.validateIdentity(tx, id, account); err != nil {
		return err
	}
	user, err := loadUser(tx, account)
	if err != nil {
		return err
	}
	if user.KeyRevoked {
		if err := storeKey(tx, s.cfg.Member, account, Seed(randomBytes(certs.SeedSize))); err != nil {
			return err
		}
	}
	return errors.Join(
		// Earlier versions did not delete the old credentials when they reset an account.
		deleteCredentials(tx, user),
		tx.Exec(`UPDATE accounts SET name = ?, email = ? WHERE id = ?`, id.Name, id.Email, account),
		recordEvent(tx, account, "account.reactivated", 0, ""),
	)
}

// Enrol creates an account without an invitation, for programs that embed the desk.
func (s *Service) Enrol(ctx context.Context, id Identity, password string, role authz.Role) (FullAccount, error) {
	id = id.normalised()
	if errs := s.validatePassword(ctx, password, id); len(errs) > 0 {
		return FullAccount{}, errs
	}
	account := FullAccount{
		Principal: authz.Principal{Name: id.Name, Role: role},
		Email:     id.Email,
		Password:  Password{Hash: s.hash(password), TOTPSecret: newTOTPSecret()},
	}
	host := s.currentHost(ctx)
	err := s.db.Update(ctx, func(tx *store.Tx) (err error) {
		if account.Account, err = s.create(tx, host, account.Principal, id); err != nil {
			return err
		}
		if account.Seed, err = loadSeed(tx, account.Account); err != nil {
			return err
		}
		return errors.Join(account.Password.store(tx, account.Account), clearFailures(tx, id.Email))
	})
	return account, err
}
