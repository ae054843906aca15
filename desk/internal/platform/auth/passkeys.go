package auth

import (
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"time"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

const (
	userHandleBytes = 32
	maxPasskeys     = 20 // per account
)

var (
	errPasskeyFailed  = i18n.NewError("request_form", i18n.M("auth.passkey.failed"))
	errPasskeyUnknown = i18n.NewError("request_form", i18n.M("auth.passkey.unknown"))
	errPasskeyAddress = i18n.NewError("request_form", i18n.M("auth.passkey.address"))
	errPasskeyLimit   = i18n.NewError("request_form", i18n.M("auth.passkey.limit", "limit", maxPasskeys))
	errLastCredential = i18n.NewError("request_form", i18n.M("auth.last_credential"))
)

// Passkey describes a registered WebAuthn credential.
type Passkey struct {
	ID       int64
	Label    string    // chosen by the user; may be empty
	Created  time.Time // zero for a passkey migrated from an earlier version
	LastUsed time.Time // zero if it has not been used to sign in
}

// Passkeys registers and verifies WebAuthn credentials.
type Passkeys struct {
	service       *Service
	db            *store.DB
	relyingParty  *webauthn.WebAuthn // nil if WebAuthn cannot work at the desk's address
	registrations pending[registration]
	signIns       pending[webauthn.SessionData]
}

// registration is a pending request for the browser to create a passkey, for either an invited or a signed-in user.
type registration struct {
	challenge      webauthn.SessionData
	user           passkeyUser
	label          string
	invitationCode string
	sessionToken   string
}

// NewPasskeys returns the passkey operations of a service. If WebAuthn does not support the desk's address (an IP
// address, for example), the operations return an error that explains this. Passwords still work.
func NewPasskeys(s *Service) *Passkeys {
	passkeys := &Passkeys{service: s, db: s.db}
	relyingParty, err := webauthn.New(&webauthn.Config{
		RPID: s.cfg.URL.Hostname(), RPDisplayName: "milepost", RPOrigins: []string{s.cfg.URL.String()},
		AuthenticatorSelection: protocol.AuthenticatorSelection{
			ResidentKey:      protocol.ResidentKeyRequirementRequired,
			UserVerification: protocol.VerificationRequired,
		},
	})
	if err == nil && net.ParseIP(s.cfg.URL.Hostname()) == nil {
		passkeys.relyingParty = relyingParty
	}
	return passkeys
}

// passkeyUser implements webauthn.User.
type passkeyUser struct {
	Identity
	handle      []byte
	credentials webauthn.Credentials
}

func (u passkeyUser) WebAuthnID() []byte                         { return u.handle }
func (u passkeyUser) WebAuthnName() string                       { return u.Email }
func (u passkeyUser) WebAuthnDisplayName() string                { return u.Name }
func (u passkeyUser) WebAuthnCredentials() []webauthn.Credential { return u.credentials }

func loadPasskeyUser(tx *store.Tx, user User) (passkeyUser, error) {
	credentials, err := store.All(tx, func(row store.Row) (c webauthn.Credential, err error) {
		err = row.Scan(store.JSON(&c))
		return c, err
	}, `SELECT credential FROM passkeys WHERE account = ?`, user.Account)
	identity := Identity{Name: user.Name, Email: user.Email}
	return passkeyUser{Identity: identity, handle: user.handle, credentials: credentials}, err
}

func storePasskey(tx *store.Tx, account int64, credential *webauthn.Credential, about Passkey) error {
	return tx.Exec(`INSERT INTO passkeys (account, credential_id, credential, label, created_at) VALUES (?, ?, ?, ?, ?)`,
		account, credential.ID, store.JSON(credential), about.Label, about.Created)
}

// BeginJoin returns the options with which a browser creates the first passkey of an invited user.
func (p *Passkeys) BeginJoin(ctx context.Context, code string, id Identity) (*protocol.CredentialCreation, error) {
	id = id.normalised()
	err := p.db.View(ctx, func(tx *store.Tx) error {
		invitation, err := p.service.loadInvitation(tx, code)
		if err != nil {
			return err
		}
		return p.service.validateIdentity(tx, id, invitation.Account)
	})
	if err != nil {
		return nil, err
	}
	user := passkeyUser{Identity: id, handle: randomBytes(userHandleBytes)}
	return p.beginRegistration(registration{user: user, invitationCode: code})
}

// BeginAdd returns the options with which a browser creates another passkey for a session's user.
func (p *Passkeys) BeginAdd(ctx context.Context, token, label string) (*protocol.CredentialCreation, error) {
	if label = strings.TrimSpace(label); label != "" && !validName(label) {
		return nil, form.Errors{"label": i18n.M("auth.name.invalid", "limit", maxNameLength)}
	}
	user, err := store.Read(ctx, p.db, func(tx *store.Tx) (passkeyUser, error) {
		user, err := sessionUser(tx, token)
		if err != nil {
			return passkeyUser{}, err
		}
		return loadPasskeyUser(tx, user)
	})
	if err != nil {
		return nil, err
	}
	if len(user.credentials) >= maxPasskeys {
		return nil, errPasskeyLimit
	}
	return p.beginRegistration(registration{user: user, label: label, sessionToken: token})
}

func (p *Passkeys) beginRegistration(r registration) (*protocol.CredentialCreation, error) {
	if p.relyingParty == nil {
		return nil, errPasskeyAddress
	}
	existing := webauthn.WithExclusions(r.user.credentials.CredentialDescriptors())
	options, challenge, err := p.relyingParty.BeginRegistration(r.user, existing)
	if err != nil {
		return nil, err
	}
	r.challenge = *challenge
	p.registrations.put(challenge.Challenge, r, p.db.Now())
	return options, nil
}

// FinishRegistration stores the passkey that the browser has created. It returns a session token if the registration
// started with BeginJoin, or an empty string if it started with BeginAdd.
func (p *Passkeys) FinishRegistration(ctx context.Context, response io.Reader) (token string, err error) {
	parsed, err := protocol.ParseCredentialCreationResponseBody(response)
	if err != nil {
		return "", errPasskeyFailed
	}
	r, err := p.registrations.take(parsed.Response.CollectedClientData.Challenge, p.db.Now())
	if err != nil {
		return "", err
	}
	credential, err := p.relyingParty.CreateCredential(r.user, r.challenge, parsed)
	if err != nil {
		return "", errPasskeyFailed
	}
	add := func(tx *store.Tx, account int64) error {
		return errors.Join(
			tx.Exec(`UPDATE accounts SET user_handle = ? WHERE id = ?`, r.user.handle, account),
			storePasskey(tx, account, credential, Passkey{Label: r.label, Created: tx.Now()}),
			recordEvent(tx, account, "account.passkey_added", 0, ""),
		)
	}
	if r.invitationCode != "" {
		return p.service.accept(ctx, r.invitationCode, r.user.Identity, add)
	}
	return "", p.db.Update(ctx, func(tx *store.Tx) error {
		user, err := sessionUser(tx, r.sessionToken)
		if err != nil {
			return err
		}
		return add(tx, user.Account)
	})
}

// BeginSignIn returns the WebAuthn options that ask the browser to sign in with any passkey registered at this desk.
func (p *Passkeys) BeginSignIn() (*protocol.CredentialAssertion, error) {
	if p.relyingParty == nil {
		return nil, errPasskeyAddress
	}
	verified := webauthn.WithUserVerification(protocol.VerificationRequired)
	options, challenge, err := p.relyingParty.BeginDiscoverableLogin(verified)
	if err != nil {
		return nil, err
	}
	p.signIns.put(challenge.Challenge, *challenge, p.db.Now())
	return options, nil
}

// FinishSignIn verifies a browser's response and returns a session token.
func (p *Passkeys) FinishSignIn(ctx context.Context, response io.Reader) (token string, err error) {
	parsed, err := protocol.ParseCredentialRequestResponseBody(response)
	if err != nil {
		return "", errPasskeyFailed
	}
	challenge, err := p.signIns.take(parsed.Response.CollectedClientData.Challenge, p.db.Now())
	if err != nil {
		return "", err
	}
	user, err := store.Read(ctx, p.db, func(tx *store.Tx) (passkeyUser, error) {
		user, err := store.One(tx, scanUser, selectUser+`user_handle = ?`, parsed.Response.UserHandle)
		if errors.Is(err, store.ErrNotFound) {
			return passkeyUser{}, errPasskeyUnknown
		}
		if err != nil {
			return passkeyUser{}, err
		}
		return loadPasskeyUser(tx, user)
	})
	if err != nil {
		return "", err
	}
	findUser := func(_, _ []byte) (webauthn.User, error) { return user, nil }
	_, credential, err := p.relyingParty.ValidatePasskeyLogin(findUser, challenge, parsed)
	if err != nil || credential.Authenticator.CloneWarning {
		return "", errPasskeyUnknown
	}
	return p.service.signIn(ctx, func(tx *store.Tx) (int64, error) {
		account, err := store.Value[int64](tx, `UPDATE passkeys SET credential = ?, used_at = ?
			WHERE credential_id = ? RETURNING account`, store.JSON(credential), tx.Now(), credential.ID)
		if errors.Is(err, store.ErrNotFound) {
			err = errPasskeyUnknown // The passkey was removed while the response was being verified.
		}
		return account, err
	})
}

// List returns the user's own passkeys, oldest first.
func (p *Passkeys) List(ctx context.Context, principal authz.Principal) ([]Passkey, error) {
	if err := principal.Require(authz.OwnAccount); err != nil {
		return nil, err
	}
	return store.Read(ctx, p.db, func(tx *store.Tx) ([]Passkey, error) {
		return store.All(tx, func(row store.Row) (key Passkey, err error) {
			err = row.Scan(&key.ID, &key.Label, &key.Created, &key.LastUsed)
			return key, err
		}, `SELECT id, label, created_at, used_at FROM passkeys WHERE account = ? ORDER BY id`, principal.Account)
	})
}

// Remove deletes one of the signed-in user's passkeys, unless it is the user's only credential. It also ends the
// user's other sessions, because the passkey may belong to a lost device that is still signed in.
func (p *Passkeys) Remove(ctx context.Context, token string, id int64) error {
	return p.db.Update(ctx, func(tx *store.Tx) error {
		user, err := sessionUser(tx, token)
		if err != nil {
			return err
		}
		deleted, err := tx.ExecCount(`DELETE FROM passkeys WHERE id = ? AND account = ?`, id, user.Account)
		if err != nil {
			return err
		}
		if deleted == 0 {
			return store.ErrNotFound
		}
		if user.Passkeys--; !user.HasCredentials() {
			return errLastCredential
		}
		return errors.Join(
			endOtherSessions(tx, user.Account, token),
			recordEvent(tx, user.Account, "account.passkey_removed", 0, ""),
		)
	})
}
