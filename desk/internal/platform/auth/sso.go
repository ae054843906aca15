package auth

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

const providerTimeout = 10 * time.Second

var (
	errSSOUnavailable = i18n.NewError("unreachable", i18n.M("auth.sso.unavailable"))
	errSSOFailed      = i18n.NewError("forbidden", i18n.M("auth.sso.failed"))
	errSSOUnknown     = i18n.NewError("forbidden", i18n.M("auth.sso.unknown")).WithHint(i18n.M("auth.sso.unknown.hint"))
	errSSOTaken       = i18n.NewError("forbidden", i18n.M("auth.sso.taken"))
	errSSOStaffOnly   = i18n.NewError("forbidden", i18n.M("auth.sso.staff_only"))
)

// SSOConfig identifies the desk to an OpenID Connect provider. The zero value disables single sign-on.
type SSOConfig struct {
	Issuer       string
	ClientID     string
	ClientSecret string // empty for a public client
}

// Validate checks the configuration without contacting the provider.
func (c SSOConfig) Validate() error {
	if c == (SSOConfig{}) {
		return nil
	}
	if c.Issuer == "" || c.ClientID == "" {
		return fault.New("usage", "--oidc-issuer, --oidc-client-id", "single sign-on needs an issuer and a client ID")
	}
	if u, err := url.Parse(c.Issuer); err == nil && u.Host != "" {
		loopback := u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback()
		if u.Scheme == "https" || u.Scheme == "http" && loopback {
			return nil
		}
	}
	return fault.New("usage", "--oidc-issuer", fmt.Sprintf("%.80q is not an https URL", c.Issuer))
}

// SSO signs staff in through an OpenID Connect provider, using the authorisation code flow with PKCE.
//
// Users link an account to their identity at the provider either when they accept an invitation or while they are
// signed in. Accounts are never matched by e-mail address, because some providers let users choose any address.
type SSO struct {
	service  *Service
	cfg      SSOConfig
	logger   *slog.Logger
	client   *http.Client
	provider atomic.Pointer[oidc.Provider] // discovered on first use, so a provider outage cannot block start-up
	flows    pending[ssoFlow]
}

// SSORequest specifies why the user is sent to the provider. If InvitationCode and SessionToken are both empty, the
// request is an ordinary sign-in.
type SSORequest struct {
	InvitationCode string // code of the invitation to accept
	SessionToken   string // token of the session whose account is to be linked
	Next           string // page to open afterwards; returned by Finish
}

type ssoFlow struct {
	SSORequest
	nonce, verifier string
}

// NewSSO returns nil if the configuration is empty. The configuration must be valid.
func NewSSO(s *Service, cfg SSOConfig, logger *slog.Logger) *SSO {
	if cfg == (SSOConfig{}) {
		return nil
	}
	return &SSO{service: s, cfg: cfg, logger: logger, client: &http.Client{Timeout: providerTimeout}}
}

func (o *SSO) oauth() *oauth2.Config {
	return &oauth2.Config{
		ClientID: o.cfg.ClientID, ClientSecret: o.cfg.ClientSecret, Endpoint: o.provider.Load().Endpoint(),
		RedirectURL: o.service.cfg.URL.String() + "/sso/callback",
		Scopes:      []string{oidc.ScopeOpenID, "profile", "email"},
	}
}

// Begin returns the provider's URL and a state value, which the caller must bind to the browser.
func (o *SSO) Begin(ctx context.Context, request SSORequest) (providerURL, state string, err error) {
	if request.InvitationCode != "" {
		if _, err := o.service.Invitation(ctx, request.InvitationCode); err != nil {
			return "", "", err
		}
	}
	if o.provider.Load() == nil {
		provider, err := oidc.NewProvider(oidc.ClientContext(ctx, o.client), o.cfg.Issuer)
		if err != nil {
			o.logger.Warn("cannot reach the OpenID Connect provider", "issuer", o.cfg.Issuer, "err", err)
			return "", "", errSSOUnavailable
		}
		o.provider.Store(provider)
	}
	state = newToken()
	flow := ssoFlow{SSORequest: request, nonce: newToken(), verifier: oauth2.GenerateVerifier()}
	o.flows.put(state, flow, o.service.db.Now())
	// Force a new login at the provider. Otherwise, after a user signs out on a shared computer, the next person
	// could sign in as that user with one click.
	return o.oauth().AuthCodeURL(state, oidc.Nonce(flow.nonce), oauth2.S256ChallengeOption(flow.verifier),
		oauth2.SetAuthURLParam("prompt", "login")), state, nil
}

// Finish processes the query of the provider's redirect, and returns a session token and the request's Next value.
func (o *SSO) Finish(ctx context.Context, browserState string, callback url.Values) (token, next string, err error) {
	if callback.Get("state") != browserState {
		return "", "", errCeremonyExpired
	}
	flow, err := o.flows.take(browserState, o.service.db.Now())
	if err != nil {
		return "", "", err
	}
	claims, err := o.exchange(oidc.ClientContext(ctx, o.client), flow, callback)
	if err != nil {
		o.logger.Warn("single sign-on failed", "issuer", o.cfg.Issuer, "err", err) // Users are not shown the cause.
		return "", "", errSSOFailed
	}
	switch {
	case flow.InvitationCode != "":
		token, err = o.join(ctx, flow.InvitationCode, claims)
	case flow.SessionToken != "":
		token, err = flow.SessionToken, o.service.db.Update(ctx, func(tx *store.Tx) error {
			user, err := sessionUser(tx, flow.SessionToken)
			if err != nil {
				return err
			}
			return o.link(tx, user.Account, claims.Subject)
		})
	default:
		token, err = o.service.signIn(ctx, func(tx *store.Tx) (int64, error) { return o.find(tx, claims.Subject) })
	}
	return token, flow.Next, err
}

type ssoClaims struct {
	Subject string `json:"sub"`
	Name    string `json:"name"`
	Email   string `json:"email"`
}

// exchange redeems the authorisation code and verifies the ID token.
func (o *SSO) exchange(ctx context.Context, flow ssoFlow, callback url.Values) (claims ssoClaims, err error) {
	if callback.Has("error") {
		return claims, fmt.Errorf("the provider reported %.80q", callback.Get("error"))
	}
	tokens, err := o.oauth().Exchange(ctx, callback.Get("code"), oauth2.VerifierOption(flow.verifier))
	if err != nil {
		return claims, fmt.Errorf("redeem the authorisation code: %w", err)
	}
	provider := o.provider.Load()
	raw, _ := tokens.Extra("id_token").(string)
	idToken, err := provider.Verifier(&oidc.Config{ClientID: o.cfg.ClientID, Now: o.service.db.Now}).Verify(ctx, raw)
	if err != nil {
		return claims, fmt.Errorf("verify the ID token: %w", err)
	}
	if idToken.Nonce != flow.nonce || idToken.Subject == "" {
		return claims, errors.New("the ID token has the wrong nonce or no subject")
	}
	if err := idToken.Claims(&claims); err != nil || claims.Email != "" || flow.InvitationCode == "" {
		return claims, err
	}
	// A new account needs an e-mail address. Some providers return the address only from their UserInfo endpoint.
	info, err := provider.UserInfo(ctx, oauth2.StaticTokenSource(tokens))
	if err != nil {
		return claims, fmt.Errorf("fetch the user's profile: %w", err)
	}
	if info.Subject != idToken.Subject || info.Email == "" {
		return claims, errors.New("the user's profile has the wrong subject or no email claim")
	}
	err = info.Claims(&claims)
	return claims, err
}

func (o *SSO) join(ctx context.Context, code string, claims ssoClaims) (token string, err error) {
	invitation, err := o.service.Invitation(ctx, code)
	if err != nil {
		return "", err
	}
	id := Identity{Name: cmp.Or(invitation.Name, claims.Name, claims.Email), Email: claims.Email}
	return o.service.accept(ctx, code, id.normalised(), func(tx *store.Tx, account int64) error {
		return o.link(tx, account, claims.Subject)
	})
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
