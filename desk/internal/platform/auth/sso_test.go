package auth

import (
	"log/slog"
	"net/url"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/auth/ssotest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

type ssoFixture struct {
	*fixture
	sso      *SSO
	provider *ssotest.Provider
}

func newSSOFixture(t *testing.T) ssoFixture {
	f, provider := newFixture(t), ssotest.Start(t)
	cfg := SSOConfig{Issuer: provider.URL, ClientID: ssotest.ClientID, ClientSecret: ssotest.ClientSecret}
	return ssoFixture{fixture: f, provider: provider, sso: NewSSO(f.Service, cfg, slog.New(slog.DiscardHandler))}
}

func (f ssoFixture) begin(request SSORequest, claims ssotest.Claims) (state string, callback url.Values) {
	f.provider.SetClaims(claims)
	link, state, err := f.sso.Begin(f.t.Context(), request)
	f.must(err)
	parsed, err := url.Parse(link)
	f.must(err)
	return state, f.provider.Authorise(parsed.Query())
}

func (f ssoFixture) finish(state string, callback url.Values) error {
	_, _, err := f.sso.Finish(f.t.Context(), state, callback)
	return err
}

func (f ssoFixture) try(request SSORequest, claims ssotest.Claims) error {
	return f.finish(f.begin(request, claims))
}

func TestSSONeedsALinkedStaffAccount(t *testing.T) {
	f := newSSOFixture(t)
	impostor := ssotest.Claims{"sub": "1", "email": f.first.Email, "email_verified": true}
	f.wantError("matching address", f.try(SSORequest{}, impostor), errSSOUnknown)

	bo := ssotest.Claims{"sub": "2", "email": "bo@garage.example"}
	f.wantError("customer", f.try(SSORequest{InvitationCode: f.invite("bo", authz.Customer)}, bo), errSSOStaffOnly)
	f.must(f.try(SSORequest{InvitationCode: f.invite("bo", authz.Workshop)}, bo))
	state, callback := f.begin(SSORequest{Next: "/cars"}, bo)
	token, next, err := f.sso.Finish(t.Context(), state, callback)
	f.must(err)
	user := f.session(token, true).Principal
	if user.Name != "bo" || user.Role != authz.Workshop || next != "/cars" {
		t.Errorf("signed in as %+v, continuing at %s", user, next)
	}
	f.wantError("second link", f.try(SSORequest{SessionToken: f.first.token}, bo), errSSOTaken)

	state, callback = f.begin(SSORequest{SessionToken: token}, bo)
	f.code(f.admin.Reset(t.Context(), user.Account))
	f.wantError("link begun before a reset", f.finish(state, callback), errSignedOut)
	f.wantError("sign-in after a reset", f.try(SSORequest{}, bo), errSSOUnknown)
}

func TestSSORefusesInvalidResponses(t *testing.T) {
	f, valid := newSSOFixture(t), ssotest.Claims{"sub": "1"}
	f.must(f.try(SSORequest{SessionToken: f.first.token}, valid))
	for claim, value := range (ssotest.Claims{"aud": "other", "iss": "other", "nonce": "other", "exp": 1, "sub": ""}) {
		claims := ssotest.Claims{"sub": "1"}
		claims[claim] = value
		f.wantError("wrong "+claim, f.try(SSORequest{}, claims), errSSOFailed)
	}
	state, callback := f.begin(SSORequest{}, valid)
	f.wantError("another browser", f.finish("", callback), errCeremonyExpired)
	f.must(f.finish(state, callback))
	f.wantError("replay", f.finish(state, callback), errCeremonyExpired)
	f.provider.ReplaceKey(t)
	f.wantError("unknown signing key", f.try(SSORequest{}, valid), errSSOFailed)
}

func TestSSOConfig(t *testing.T) {
	for cfg, valid := range map[SSOConfig]bool{
		{}: true,
		{Issuer: "https://id.example", ClientID: "desk"}: true,
		{Issuer: "http://id.example", ClientID: "desk"}:  false,
		{Issuer: "https://id.example"}:                   false,
		{ClientSecret: "secret"}:                         false,
	} {
		if err := cfg.Validate(); (err == nil) != valid {
			t.Errorf("%+v: %v", cfg, err)
		}
	}
}
