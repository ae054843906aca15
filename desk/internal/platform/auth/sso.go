package auth

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/url"
	"time"

	"golang.org/x/oauth2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

var (
	errSSOUnavailable = i18n.NewError("unreachable", i18n.M("auth.sso.unavailable"))
	errSSOFailed      = i18n.NewError("forbidden", i18n.M("auth.sso.failed"))
	errSSOUnknown     = i18n.NewError("forbidden", i18n.M("auth.sso.unknown")).WithHint(i18n.M("auth.sso.unknown.hint"))
	errSSOStale       = i18n.NewError("forbidden", i18n.M("auth.sso.stale")).WithHint(i18n.M("auth.sso.stale.hint"))
	errSSOTaken       = i18n.NewError("forbidden", i18n.M("auth.sso.taken"))
	errSSOStaffOnly   = i18n.NewError("forbidden", i18n.M("auth.sso.staff_only"))
)

// SSOConfig identifies the desk to an OpenID Connect provider. The zero value disables single sign-on.
type SSOConfig struct {
	Issuer       string
	ClientID     string
	ClientSecret string // empty for a public client

	// TrustSession accepts a sign-in even if the provider does not confirm that the user has just authenticated.
	TrustSession bool
}

// Validate checks the configuration without contacting the provider.
func (c SSOConfig) Validate() error {
	if c == (SSOConfig{}) {
		return nil
	}
	if c.Issuer == "" || c.ClientID == "" {
		return fault.New("usage", "--oidc-issuer, --oidc-client-id", "single sign-on needs an issuer and a client ID")
	}
	return outside.RequireHTTPS("--oidc-issuer", c.Issuer)
}

// SSO signs staff in through an OpenID Connect provider, using the authorisation code flow with PKCE.
//
// Users link an account to their identity at the provider either when they accept an invitation or while they are
// signed in. Accounts are never matched by e-mail address, because some providers let users choose any address.
type SSO struct {
	service  *Service
	cfg      SSOConfig
	provider *provider
	flows    pending[ssoFlow]
	joiners  pending[ssoJoiner]
}

// SSORequest specifies why the user is sent to the provider. If InvitationCode and SessionToken are both empty, the
// request is an ordinary sign-in.
type SSORequest struct {
	InvitationCode string // code of the invitation to accept
	SessionToken   string // token of the session whose account is to be linked
	Next           string // page to open afterwards; returned by Finish
}

// SSOResult is the outcome of a sign-in. Exactly one of Token and Ticket is set.
type SSOResult struct {
	Token  string // session token
	Ticket string // the new user must supply an e-mail address; the caller binds the ticket to the browser for Join
	Next   string
}

type ssoFlow struct {
	SSORequest
	nonce, verifier string
	began           time.Time
}

// ssoJoiner is an invited user whom the provider has authenticated.
type ssoJoiner struct {
	invitationCode string
	claims         ssoClaims
}

// NewSSO returns nil if the configuration is empty. The configuration must be valid.
func NewSSO(s *Service, cfg SSOConfig, logger *slog.Logger) *SSO {
	if cfg == (SSOConfig{}) {
		return nil
	}
	return &SSO{service: s, cfg: cfg, provider: newProvider(s.db, cfg, s.cfg.URL.String()+"/sso/callback", logger)}
}

// CheckProvider makes a trial request at start-up, and again during an outage. It returns only database errors.
func (o *SSO) CheckProvider(ctx context.Context) error { return o.provider.check(ctx) }

// Begin returns the provider's URL and a state value, which the caller must bind to the browser.
func (o *SSO) Begin(ctx context.Context, request SSORequest) (providerURL, state string, err error) {
	if request.InvitationCode != "" {
		if _, err := o.service.Invitation(ctx, request.InvitationCode); err != nil {
			return "", "", err
		}
	}
	state = newToken()
	flow := ssoFlow{SSORequest: request, nonce: newToken(), verifier: oauth2.GenerateVerifier(), began: o.service.db.Now()}
	if providerURL, err = o.provider.signInURL(ctx, state, flow); err != nil {
		return "", "", err
	}
	o.flows.put(state, flow, flow.began)
	return providerURL, state, nil
}

// Finish processes the query of the provider's redirect.
func (o *SSO) Finish(ctx context.Context, browserState string, callback url.Values) (result SSOResult, err error) {
	if callback.Get("state") != browserState {
		return result, errCeremonyExpired
	}
	flow, err := o.flows.take(browserState, o.service.db.Now())
	if err != nil {
		return result, err
	}
	claims, err := o.provider.authenticate(ctx, flow, callback)
	if err != nil {
		return result, err
	}
	switch {
	case flow.InvitationCode != "":
		result, err = o.join(ctx, ssoJoiner{flow.InvitationCode, claims}, "")
		if result.Ticket != "" {
			err = nil // the user has not typed anything wrong yet
		}
	case flow.SessionToken != "":
		result.Token, err = flow.SessionToken, o.service.db.Update(ctx, func(tx *store.Tx) error {
			user, err := sessionUser(tx, flow.SessionToken)
			if err != nil {
				return err
			}
			return o.link(tx, user.Account, claims.Subject)
		})
	default:
		result.Token, err = o.service.signIn(ctx, func(tx *store.Tx) (int64, error) { return o.find(tx, claims.Subject) })
	}
	result.Next = flow.Next
	return result, err
}

// Join completes an invitation with an address that the user typed. If the address is unusable, it returns both
// form.Errors and a new ticket.
func (o *SSO) Join(ctx context.Context, ticket, email string) (SSOResult, error) {
	joiner, err := o.joiners.take(ticket, o.service.db.Now())
	if err != nil {
		return SSOResult{}, err
	}
	return o.join(ctx, joiner, email)
}

// join accepts an invitation. Without a typed address, it uses the best address that is known.
func (o *SSO) join(ctx context.Context, joiner ssoJoiner, typed string) (result SSOResult, err error) {
	invitation, err := o.service.Invitation(ctx, joiner.invitationCode)
	if err != nil {
		return result, err
	}
	claims := joiner.claims
	email := cmp.Or(typed, claims.Email, invitation.Email, claims.Username)
	id := Identity{Name: cmp.Or(invitation.Name, claims.Name, email), Email: email}
	result.Token, err = o.service.accept(ctx, joiner.invitationCode, id.normalised(), func(tx *store.Tx, account int64) error {
		return o.link(tx, account, claims.Subject)
	})
	if invalid, _ := errors.AsType[form.Errors](err); !invalid["email"].IsZero() {
		result.Ticket = newToken()
		o.joiners.put(result.Ticket, joiner, o.service.db.Now())
	}
	return result, err
}

func (o *SSO) find(tx *store.Tx, subject string) (int64, error) {
	account, err := store.Value[int64](tx, `SELECT account FROM sso_identities WHERE issuer = ? AND subject = ?`,
		o.cfg.Issuer, subject)
	if errors.Is(err, store.ErrNotFound) {
		return 0, errSSOUnknown
	}
	return account, err
}

// link associates an account with an identity at the provider, replacing any previous association.
func (o *SSO) link(tx *store.Tx, account int64, subject string) error {
	user, err := loadUser(tx, account)
	if err != nil {
		return err
	}
	if !user.Role.IsStaff() {
		return errSSOStaffOnly
	}
	if err := unlinkSSO(tx, account); err != nil {
		return err
	}
	added, err := tx.ExecCount(`INSERT INTO sso_identities (account, issuer, subject) VALUES (?, ?, ?)
		ON CONFLICT DO NOTHING`, account, o.cfg.Issuer, subject)
	if err != nil {
		return err
	}
	if added == 0 {
		return errSSOTaken
	}
	return recordEvent(tx, account, "account.sso_linked", 0, "")
}

func unlinkSSO(tx *store.Tx, account int64) error {
	return tx.Exec(`DELETE FROM sso_identities WHERE account = ?`, account)
}
