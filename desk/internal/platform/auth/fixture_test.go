package auth

import (
	"context"
	"errors"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/node/client"
)

const testPassword = "three plain words"

// fixture is a service with one administrator, a manual clock and a fake directory.
type fixture struct {
	*Service
	t     *testing.T
	now   time.Time
	host  *client.MemberAnswer
	first testUser
	admin Admin // acts as first
}

type testUser struct {
	User
	secret, token string
}

func (f *fixture) Host(context.Context) *client.MemberAnswer { return f.host }
func (f *fixture) RefreshMembers(context.Context) error      { return nil }
func (f *fixture) Offline() bool                             { return false }

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, now: time.Now().Truncate(time.Second)}
	f.setKeys()
	f.Service = New(Config{
		DB:        storetest.OpenWithClock(t, func() time.Time { return f.now }),
		Directory: f, Member: f.host.Name, URL: &url.URL{Scheme: "http", Host: "localhost"},
	})
	f.first = f.join(f.code(f.InviteAdministrator(t.Context())), "ada")
	f.admin = f.As(f.first.Principal)
	return f
}

// setKeys sets the record keys that the log knows.
func (f *fixture) setKeys(keys ...client.KeyAnswer) {
	keys = append(keys, client.KeyAnswer{Use: "admin", Public: "admin", State: "live"})
	f.host = &client.MemberAnswer{Name: "dealer.example/lyon", LegalName: "Garage de Lyon", Country: "FR", Keys: keys}
}

func (f *fixture) advance(d time.Duration) { f.now = f.now.Add(d) }

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) wantError(what string, got, want error) {
	f.t.Helper()
	if !errors.Is(got, want) {
		f.t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// code extracts the code from an invitation link.
func (f *fixture) code(link string, err error) string {
	f.t.Helper()
	f.must(err)
	_, code, _ := strings.Cut(link, "code=")
	return code
}

func (f *fixture) oneTimeCode(secret string) string {
	code, err := totp.GenerateCode(secret, f.now)
	f.must(err)
	return code
}

func (f *fixture) join(code, name string) testUser {
	f.t.Helper()
	ctx := f.t.Context()
	invitation, err := f.Invitation(ctx, code)
	f.must(err)
	id := Identity{Name: name, Email: name + "@garage.example"}
	token, err := f.Join(ctx, code, id, testPassword, f.oneTimeCode(invitation.TOTPSecret))
	f.must(err)
	user, err := f.Lookup(ctx, f.session(token, false).Principal.Account)
	f.must(err)
	return testUser{User: user, secret: invitation.TOTPSecret, token: token}
}

func (f *fixture) invite(name string, role authz.Role) string {
	f.t.Helper()
	return f.code(f.admin.Invite(f.t.Context(), name, Access{Role: role, Vehicles: "VF1SAMPLE9E000001"}))
}

func (f *fixture) hire(name string, role authz.Role) testUser {
	f.t.Helper()
	return f.join(f.invite(name, role), name)
}

// tryPassword waits for a fresh one-time code and signs in.
func (f *fixture) tryPassword(user testUser, password string) error {
	f.advance(totpPeriodSeconds * time.Second)
	_, err := f.SignIn(f.t.Context(), user.Email, password, f.oneTimeCode(user.secret))
	return err
}

func (f *fixture) session(token string, active bool) *authz.Session {
	f.t.Helper()
	session, err := f.Authenticate(f.t.Context(), token, active)
	f.must(err)
	return session
}

func (f *fixture) wantRevoked(what, code string) {
	f.t.Helper()
	_, err := f.Invitation(f.t.Context(), code)
	f.wantError(what, err, errInvitation)
}
