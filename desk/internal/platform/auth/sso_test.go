package auth

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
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
	_, err := f.sso.Finish(f.t.Context(), state, callback)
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
	result, err := f.sso.Finish(t.Context(), state, callback)
	f.must(err)
	token, next := result.Token, result.Next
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

func (f ssoFixture) wantOutage(code string) {
	f.t.Helper()
	outage, err := f.sso.provider.outage(f.t.Context())
	if f.must(err); outage.Code != code {
		f.t.Errorf("outage %+v, want code %q", outage, code)
	}
}

func TestSSORequiresARecentSignIn(t *testing.T) {
	f := newSSOFixture(t)
	f.must(f.try(SSORequest{SessionToken: f.first.token}, ssotest.Claims{"sub": "1"}))
	old := ssotest.Claims{"sub": "1", "auth_time": time.Now().Add(-3 * time.Hour).Unix()}
	missing := ssotest.Claims{"sub": "1", "auth_time": nil}
	f.wantError("old sign-in", f.try(SSORequest{}, old), errSSOStale)
	f.wantOutage("")
	f.wantError("no auth_time", f.try(SSORequest{}, missing), errSSOFailed)
	f.wantOutage("sso_token")
	for _, future := range []float64{float64(time.Now().Add(time.Hour).Unix()), 1e30} {
		f.wantError("future sign-in", f.try(SSORequest{}, ssotest.Claims{"sub": "1", "auth_time": future}), errSSOFailed)
	}
	slow := time.Now().Add(-20 * time.Minute).Unix()
	f.must(f.try(SSORequest{}, ssotest.Claims{"sub": "1", "iat": slow, "auth_time": slow}))
	f.wantOutage("")

	f.sso.provider.cfg.TrustSession = true
	f.must(f.try(SSORequest{}, old))
	f.must(f.try(SSORequest{}, missing))
}

func TestSSOWithoutAnEmailClaim(t *testing.T) {
	f := newSSOFixture(t)
	join := func(name string, claims ssotest.Claims) SSOResult {
		state, callback := f.begin(SSORequest{InvitationCode: f.invite(name, authz.Workshop)}, claims)
		result, err := f.sso.Finish(t.Context(), state, callback)
		f.must(err)
		return result
	}
	if result := join("sam", ssotest.Claims{"sub": "2", "preferred_username": "sam@garage.example"}); result.Token == "" {
		t.Errorf("with a user name that is an address: %+v", result)
	}
	asked := join("kim", ssotest.Claims{"sub": "3", "preferred_username": "kim"})
	again, err := f.sso.Join(t.Context(), asked.Ticket, "sam@garage.example")
	if asked.Token != "" || fault.Code(err) != "field" {
		t.Fatalf("%+v, then with a colleague's address: %v", asked, err)
	}
	_, err = f.sso.Join(t.Context(), asked.Ticket, "kim@garage.example")
	f.wantError("used ticket", err, errCeremonyExpired)
	_, err = f.sso.Join(t.Context(), again.Ticket, "kim@garage.example")
	f.must(err)
	f.must(f.try(SSORequest{}, ssotest.Claims{"sub": "3"}))
}

func TestSSOHonoursRetryAfter(t *testing.T) {
	var requests atomic.Int64
	busy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.Header().Set("Retry-After", "7200")
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	defer busy.Close()
	f := ssoFixture{fixture: newFixture(t)}
	f.sso = NewSSO(f.Service, SSOConfig{Issuer: busy.URL, ClientID: "desk"}, slog.New(slog.DiscardHandler))
	for range 3 {
		f.must(f.sso.CheckProvider(t.Context()))
		_, _, err := f.sso.Begin(t.Context(), SSORequest{})
		f.wantError("during the pause", err, errSSOUnavailable)
	}
	outage, err := f.sso.provider.outage(t.Context())
	if err != nil || requests.Load() != 1 || outage.RetryAt.Sub(outage.Since) != 2*time.Hour {
		t.Errorf("%d requests: %+v (%v)", requests.Load(), outage, err)
	}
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
