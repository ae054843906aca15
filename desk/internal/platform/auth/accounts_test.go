package auth

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-webauthn/webauthn/webauthn"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/node/client"
)

func TestSessionLifetime(t *testing.T) {
	f := newFixture(t)
	busy, idle := f.first, f.hire("bo", authz.Reader)
	const step = 10 * time.Minute
	for elapsed := step; elapsed <= MaxSession; elapsed += step {
		f.advance(step)
		if got := f.session(busy.token, true).Expired; got != (elapsed == MaxSession) {
			t.Fatalf("busy session after %v: expired = %t", elapsed, got)
		}
		// Passive requests do not extend a session, and activity does not revive it.
		timedOut := elapsed > IdleTimeout
		if got := f.session(idle.token, timedOut).Expired; got != timedOut {
			t.Fatalf("idle session after %v: expired = %t", elapsed, got)
		}
	}
	f.advance(step)
	f.must(f.SignOut(t.Context(), busy.token))
	if f.session(idle.token, true) != nil || f.session(busy.token, true) != nil {
		t.Error("a token still identifies its user after the grace period or signing out")
	}
}

func (f *fixture) addPasskey(user testUser) {
	storetest.Update(f.t, f.db, func(tx *store.Tx) error {
		return storePasskey(tx, user.Account, &webauthn.Credential{ID: randomBytes(16)}, Passkey{})
	})
}

func TestResetAndClosureEndAllAccess(t *testing.T) {
	for _, action := range []string{"reset", "close"} {
		t.Run(action, func(t *testing.T) {
			f, ctx := newFixture(t), t.Context()
			colleague, leaver := f.hire("bo", authz.Administrator), f.hire("cy", authz.Administrator)
			f.addPasskey(leaver)
			asLeaver := f.As(leaver.Principal)
			newAccount := f.code(asLeaver.Invite(ctx, "trainee", Access{Role: authz.Administrator}))
			takeover := f.code(asLeaver.Reset(ctx, colleague.Account))
			unrelated := f.invite("di", authz.Reader)

			if action == "reset" {
				superseded := f.code(f.admin.Reset(ctx, leaver.Account))
				f.code(f.admin.Reset(ctx, leaver.Account))
				f.wantRevoked("earlier reset link", superseded)
			} else {
				f.must(f.admin.Close(ctx, leaver.Account))
			}

			if f.session(leaver.token, true) != nil || storetest.Value[int](t, f.db, `SELECT count(*) FROM passkeys`) > 0 {
				t.Error("the session or passkey remains")
			}
			f.wantError("password", f.tryPassword(leaver, testPassword), errBadCredentials)
			f.wantRevoked("invitation for a new account", newAccount)
			f.wantRevoked("reset link for a colleague", takeover)
			_, err := asLeaver.Invite(ctx, "late", Access{Role: authz.Administrator})
			f.wantError("request that was already in progress", err, authz.ErrForbidden)
			f.join(unrelated, "di")
		})
	}
}

func TestClosureErasesTheUser(t *testing.T) {
	f, ctx := newFixture(t), t.Context()
	user := f.hire("odile", authz.Customer)
	pendingReset := f.code(f.admin.Reset(ctx, user.Account))
	f.must(f.admin.Close(ctx, user.Account))
	f.wantRevoked("reset link", pendingReset)
	activity, err := f.admin.Activity(ctx, "")
	f.must(err)
	row := storetest.Value[string](t, f.db, `SELECT concat(name, email, vehicles, key_seed) FROM accounts WHERE closed`)
	if row != "" || strings.Contains(fmt.Sprint(activity), "odile") {
		t.Errorf("personal data remains: %q %v", row, activity)
	}
	if next := f.hire("odile", authz.Customer); next.Account == user.Account {
		t.Error("the account number was used again")
	}
}

func TestResetKeepsNumberAndKey(t *testing.T) {
	f := newFixture(t)
	before := f.hire("bo", authz.Workshop)
	code := f.code(f.admin.Reset(t.Context(), before.Account))
	after := f.join(code, "bo")
	if after.Account != before.Account || after.publicKey != before.publicKey || after.secret == before.secret {
		t.Errorf("before the reset: %+v\nafter: %+v", before, after)
	}
	f.wantRevoked("used link", code)
}

func TestInvitationsEnd(t *testing.T) {
	f, ctx := newFixture(t), t.Context()
	revoked, expired := f.invite("bo", authz.Reader), f.invite("cy", authz.Reader)
	overview, err := f.admin.Overview(ctx, "", "")
	f.must(err)
	f.must(f.admin.RevokeInvitation(ctx, overview.Invitations.Items[0].ID))
	f.wantRevoked("revoked", revoked)

	earlierStart := f.code(f.InviteAdministrator(ctx))
	f.join(f.code(f.InviteAdministrator(ctx)), "di")
	f.wantRevoked("printed at an earlier start", earlierStart)

	f.advance(InvitationLifetime)
	f.wantRevoked("expired", expired)
}

func TestInvalidJoinChangesNothing(t *testing.T) {
	f := newFixture(t)
	code := f.invite("bo", authz.Reader)
	_, err := f.Join(t.Context(), code, Identity{Name: "b\x00o", Email: "ADA@garage.example"}, "password123", "1")
	if errs, _ := errors.AsType[form.Errors](err); len(errs) != 4 {
		t.Errorf("want an error for each of four fields, got %v", err)
	}
	f.join(code, "bo")
}

func TestTwoAdministratorsRemain(t *testing.T) {
	f, ctx := newFixture(t), t.Context()
	second, demotion := f.hire("bo", authz.Administrator), Access{Role: authz.Reader}
	f.wantError("closure", f.admin.Close(ctx, second.Account), errLastAdministrators)
	f.wantError("demotion", f.admin.SetAccess(ctx, second.Account, 0, demotion), errLastAdministrators)

	f.hire("cy", authz.Administrator)
	issued := f.code(f.As(second.Principal).Invite(ctx, "di", Access{Role: authz.Administrator}))
	f.must(f.admin.SetAccess(ctx, second.Account, 0, demotion))
	f.wantRevoked("invitation from a demoted administrator", issued)
}

func TestSetAccess(t *testing.T) {
	const owned, added = "VF1SAMPLE9E000001", "VF1SAMPLE9E000002"
	f, ctx := newFixture(t), t.Context()
	user, invited := f.hire("bo", authz.Customer), f.now
	f.advance(time.Minute)
	access := Access{Role: authz.Customer, Limit: "89€50", Vehicles: strings.ToLower(owned) + "\r\n" + added}
	f.must(f.admin.SetAccess(ctx, user.Account, user.Revision, access))
	if f.admin.SetAccess(ctx, user.Account, user.Revision, Access{Role: authz.Reader}) == nil {
		t.Error("a stale form overwrote the change")
	}
	got := f.session(user.token, true).Principal
	if got.Limit.String() != "89.50 EUR" || !got.Vehicles[owned].Equal(invited) || !got.Vehicles[added].Equal(f.now) {
		t.Errorf("principal = %+v", got)
	}
}

func TestRevokedKeyBlocksTheAccount(t *testing.T) {
	f := newFixture(t)
	user := f.hire("bo", authz.Reception)
	revoked := client.KeyAnswer{Public: user.publicKey, State: "retired"}
	f.setKeys(revoked)
	if f.session(user.token, true) != nil {
		t.Error("the session continues")
	}
	f.host = &client.MemberAnswer{}
	f.wantError("sign-in during an outage", f.tryPassword(user, testPassword), errKeyRevoked)

	f.setKeys(client.KeyAnswer{Public: user.publicKey, State: "live"}) // the earlier report was false
	f.must(f.tryPassword(user, testPassword))

	f.setKeys(revoked)
	f.wantError("sign-in", f.tryPassword(user, testPassword), errKeyRevoked)
	if after := f.join(f.code(f.admin.Reset(t.Context(), user.Account)), "bo"); after.publicKey == user.publicKey {
		t.Error("the reset did not replace the revoked key")
	}
}

func TestNumbersOnTheLogAreNotReused(t *testing.T) {
	f := newFixture(t)
	f.host = &client.MemberAnswer{}
	if user := f.hire("bo", authz.Reader); user.Account < firstRandomNumber {
		t.Errorf("number %d was assigned without consulting the log", user.Account)
	}
	f.setKeys(client.KeyAnswer{Actor: "2", State: "live"}, client.KeyAnswer{Actor: "3", State: "retired"})
	f.host.Roles = map[string][]string{"4": {"support"}}
	if user := f.hire("cy", authz.Reader); user.Account != 5 {
		t.Errorf("account number = %d, want 5", user.Account)
	}
}

func TestRemovePasskey(t *testing.T) {
	f, ctx := newFixture(t), t.Context()
	user, passkeys := f.hire("bo", authz.Reader), NewPasskeys(f.Service)
	f.addPasskey(user)
	f.addPasskey(user)
	storetest.Update(t, f.db, func(tx *store.Tx) error { return tx.Exec(`DELETE FROM passwords`) })
	f.wantError("another user's passkey", passkeys.Remove(ctx, f.first.token, 1), store.ErrNotFound)
	f.must(passkeys.Remove(ctx, user.token, 1))
	f.wantError("last credential", passkeys.Remove(ctx, user.token, 2), errLastCredential)
	if left, err := passkeys.List(ctx, user.Principal); err != nil || len(left) != 1 || left[0].ID != 2 {
		t.Errorf("remaining passkeys = %v, %v", left, err)
	}
}

func TestPendingExchangesAreLimited(t *testing.T) {
	var exchanges pending[int]
	now := time.Now()
	for i := range maxPending + 1 {
		exchanges.put(strconv.Itoa(i), i, now)
	}
	_, evicted := exchanges.take("0", now)
	_, valid := exchanges.take("1", now)
	_, replayed := exchanges.take("1", now)
	_, expired := exchanges.take("2", now.Add(CeremonyLifetime+time.Second))
	if evicted == nil || valid != nil || replayed == nil || expired == nil {
		t.Errorf("evicted: %v; valid: %v; replayed: %v; expired: %v", evicted, valid, replayed, expired)
	}
}
