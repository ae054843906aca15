package auth

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/backoff"
)

const (
	providerTimeout = 10 * time.Second

	// maxSignInAge is how long before the click on the desk the user may have authenticated at the provider.
	maxSignInAge = 30 * time.Second
)

var providerPauses = backoff.Policy{First: 10 * time.Second, Max: 15 * time.Minute}

// provider is the client of an OpenID Connect provider. It distinguishes the failures of one user's attempt, which
// anyone can provoke, from outages, which it reports to package outside.
type provider struct {
	db          *store.DB
	cfg         SSOConfig
	redirectURL string
	logger      *slog.Logger
	client      *http.Client

	discovered atomic.Pointer[oidc.Provider] // nil until a discovery succeeds, so that an outage cannot block start-up
	tried      atomic.Bool                   // check has made a trial since start-up
}

func newProvider(db *store.DB, cfg SSOConfig, redirectURL string, logger *slog.Logger) *provider {
	return &provider{db: db, cfg: cfg, redirectURL: redirectURL, logger: logger, client: &http.Client{
		Timeout: providerTimeout, Transport: outageTransport{db.Now},
	}}
}

// outageTransport turns the responses of an overloaded provider into errors that carry its Retry-After.
type outageTransport struct{ now func() time.Time }

func (t outageTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := http.DefaultTransport.RoundTrip(request)
	if err != nil || response.StatusCode < http.StatusTooManyRequests {
		return response, err
	}
	response.Body.Close()
	return nil, outside.Refused(response, t.now())
}

func (p *provider) oauth() *oauth2.Config {
	return &oauth2.Config{
		ClientID: p.cfg.ClientID, ClientSecret: p.cfg.ClientSecret, Endpoint: p.discovered.Load().Endpoint(),
		RedirectURL: p.redirectURL, Scopes: []string{oidc.ScopeOpenID, "profile", "email"},
	}
}

func (p *provider) outage(ctx context.Context) (outside.Outage, error) {
	return store.Read(ctx, p.db, func(tx *store.Tx) (outside.Outage, error) { return outside.OutageOf(tx, outside.SSO) })
}

func (p *provider) report(ctx context.Context, failure error) error {
	if failure != nil && ctx.Err() == nil {
		p.logger.Warn("outside party is failing", "kind", "sso", "name", p.cfg.Issuer, "err", failure)
	}
	return p.db.Update(ctx, func(tx *store.Tx) error { return outside.Report(tx, outside.SSO, providerPauses, failure) })
}

func (p *provider) check(ctx context.Context) error {
	outage, err := p.outage(ctx)
	// A trial obtains no ID token, so only a real sign-in can end an outage with the code sso_token.
	due := outage.Failures > 0 && outage.Code != "sso_token" && !p.db.Now().Before(outage.RetryAt)
	if err != nil || p.tried.Swap(true) && !due {
		return err
	}
	failure := p.discover(ctx)
	if failure == nil {
		// A provider authenticates the client before it rejects the invalid code.
		_, failure = p.redeem(ctx, "trial", oauth2.GenerateVerifier())
	}
	if !isOutage(failure) {
		failure = nil
	}
	return p.report(ctx, failure)
}

func isOutage(err error) bool { return err != nil && fault.Code(err) != "internal" }

func (p *provider) discover(ctx context.Context) error {
	discovered, err := oidc.NewProvider(oidc.ClientContext(ctx, p.client), p.cfg.Issuer)
	if err != nil {
		return outside.Unreachable("cannot read the provider's configuration", err)
	}
	p.discovered.Store(discovered)
	return nil
}

// signInURL returns the page at which the user authenticates.
func (p *provider) signInURL(ctx context.Context, state string, flow ssoFlow) (string, error) {
	if p.discovered.Load() == nil {
		outage, err := p.outage(ctx)
		if err != nil {
			return "", err
		}
		if outage.Code == "outside_unreachable" && p.db.Now().Before(outage.RetryAt) {
			return "", errSSOUnavailable
		}
		if failure := p.discover(ctx); failure != nil {
			return "", cmp.Or(p.report(ctx, failure), error(errSSOUnavailable))
		}
	}
	// Force a new login at the provider. Otherwise, after a user signs out on a shared computer, the next person
	// could sign in as that user with one click. The parameter max_age also obliges the provider to send auth_time.
	return p.oauth().AuthCodeURL(state, oidc.Nonce(flow.nonce), oauth2.S256ChallengeOption(flow.verifier),
		oauth2.SetAuthURLParam("prompt", "login"), oauth2.SetAuthURLParam("max_age", fmt.Sprint(maxSignInAge.Seconds()))), nil
}

// redeem exchanges an authorisation code for tokens.
func (p *provider) redeem(ctx context.Context, code, verifier string) (*oauth2.Token, error) {
	tokens, err := p.oauth().Exchange(oidc.ClientContext(ctx, p.client), code, oauth2.VerifierOption(verifier))
	refusal, refused := errors.AsType[*oauth2.RetrieveError](err)
	switch {
	case err == nil:
		return tokens, nil
	case !refused, refusal.ErrorCode == "invalid_client", refusal.Response.StatusCode == http.StatusUnauthorized:
		return nil, outside.TokenError(err, p.db.Now())
	}
	return nil, fmt.Errorf("redeem the authorisation code: the provider reported %.80q", refusal.ErrorCode)
}

type ssoClaims struct {
	Subject  string  `json:"sub"`
	Name     string  `json:"name"`
	Email    string  `json:"email"`
	Username string  `json:"preferred_username"`
	AuthTime float64 `json:"auth_time"` // Unix seconds
}

// authenticate returns the claims of the user whom the provider has sent back. Users are not shown the cause of a
// failure, except for an old sign-in.
func (p *provider) authenticate(ctx context.Context, flow ssoFlow, callback url.Values) (ssoClaims, error) {
	claims, failure := p.verify(oidc.ClientContext(ctx, p.client), flow, callback)
	switch {
	case failure == nil:
		return claims, p.report(ctx, nil)
	case errors.Is(failure, errSSOStale):
		p.logger.Warn("single sign-on failed", "issuer", p.cfg.Issuer, "err", failure)
		return claims, errSSOStale
	case isOutage(failure):
		return claims, cmp.Or(p.report(ctx, failure), error(errSSOFailed))
	}
	p.logger.Warn("single sign-on failed", "issuer", p.cfg.Issuer, "err", failure)
	return claims, errSSOFailed
}

func (p *provider) verify(ctx context.Context, flow ssoFlow, callback url.Values) (claims ssoClaims, err error) {
	if callback.Has("error") {
		return claims, fmt.Errorf("the provider reported %.80q", callback.Get("error"))
	}
	tokens, err := p.redeem(ctx, callback.Get("code"), flow.verifier)
	if err != nil {
		return claims, err
	}
	discovered := p.discovered.Load()
	raw, _ := tokens.Extra("id_token").(string)
	idToken, err := discovered.Verifier(&oidc.Config{ClientID: p.cfg.ClientID, Now: p.db.Now}).Verify(ctx, raw)
	if err == nil {
		err = idToken.Claims(&claims)
	}
	if err != nil {
		return claims, fault.New("sso_token", "", "the ID token is not valid").Because(err)
	}
	if idToken.Nonce != flow.nonce || idToken.Subject == "" {
		return claims, errors.New("the ID token has the wrong nonce or no subject")
	}
	if err := p.requireRecent(flow, idToken.IssuedAt, claims.AuthTime); err != nil {
		return claims, err
	}
	if claims.Email == "" && flow.InvitationCode != "" {
		// Some providers return the profile only from their UserInfo endpoint. Without it, the user is asked.
		profile := claims
		info, err := discovered.UserInfo(ctx, oauth2.StaticTokenSource(tokens))
		if err == nil && info.Subject == idToken.Subject && info.Claims(&profile) == nil {
			claims = profile
		}
	}
	return claims, nil
}

// requireRecent checks that the user authenticated during this flow, or just before it. It compares two of the
// provider's own times, so that a difference between the clocks does not matter.
func (p *provider) requireRecent(flow ssoFlow, issued time.Time, authTime float64) error {
	const (
		rounding = 2 * time.Second
		maxSkew  = time.Minute // between the provider's own servers
	)
	now := p.db.Now()
	if issued.IsZero() {
		issued = now
	}
	switch {
	case p.cfg.TrustSession:
	case authTime <= 0:
		return fault.New("sso_token", "",
			"the ID token has no auth_time: enable that claim at the provider, or see --oidc-trust-session")
	case authTime > float64(issued.Add(maxSkew).Unix()):
		return fault.New("sso_token", "", "the ID token's auth_time is later than its iat: check the provider's clock and that claim's unit")
	case issued.Sub(time.Unix(int64(authTime), 0)) > now.Sub(flow.began)+maxSignInAge+rounding:
		return fmt.Errorf("auth_time is %s before iat, so the provider did not ask for a new sign-in: %w",
			issued.Sub(time.Unix(int64(authTime), 0)).Round(time.Second), errSSOStale)
	}
	return nil
}
