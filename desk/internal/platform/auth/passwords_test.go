package auth

import (
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

func TestPasswordRules(t *testing.T) {
	long := "зелёный трактор медленно едет через замёрзшее поле к старой мельнице у реки"
	for want, passwords := range map[string][]string{
		"":                    {testPassword, "kx7-vq2m-p9", "clé à molette tiède", "73920581746302", long},
		"auth.password.short": {"", "kx7vq2mp9", "kx7vq2mpe\u0301"},
		"auth.password.long":  {strings.Repeat(long, 4)},
		"auth.password.common": {
			"password123", "Password2026!", "P@ssw0rd1234", "ｐａｓｓｗｏｒｄ１２３", "1234567890", "123456789012",
			"12345678910", "0987654321", "qwertyuiop", "azertyuiop", "1q2w3e4r5t", "aaaaaaaaaaaa", "          ",
			"abcabcabcabc", "passwordpassword", "basketball", "iloveyou123", "mot de passe", "Passwort123",
			"milepost2026", "Garage de Lyon 1", "odile.exemple", "correct horse battery staple",
		},
	} {
		for _, password := range passwords {
			if got := checkPassword(password, "Odile Exemple", "Garage de Lyon").ID; got != want {
				t.Errorf("%q: got %q, want %q", password, got, want)
			}
		}
	}
}

func TestPasswordsAreNormalisedAndNotTruncated(t *testing.T) {
	prefix := strings.Repeat("x", 100)
	hash := hashPassword(prefix + "cl\u00e9")
	if !passwordMatches(hash, prefix+"cle\u0301") {
		t.Error("the decomposed form of the password does not match")
	}
	if passwordMatches(hash, prefix+"cle") || passwordMatches("", "") {
		t.Error("a different password matches")
	}
}

func TestMigratedPasswordIsUpgraded(t *testing.T) {
	f := newFixture(t)
	old, err := bcrypt.GenerateFromPassword([]byte("cle\u0301 anglaise"), bcrypt.MinCost)
	f.must(err)
	storetest.Update(t, f.db, func(tx *store.Tx) error { return tx.Exec(`UPDATE passwords SET hash = ?`, string(old)) })
	f.wantError("wrong password", f.tryPassword(f.first, testPassword), errBadCredentials)
	f.must(f.tryPassword(f.first, "cl\u00e9 anglaise"))
	if hash := storetest.Value[string](t, f.db, `SELECT hash FROM passwords`); !strings.HasPrefix(hash, argonPrefix) {
		t.Errorf("hash after signing in = %s", hash)
	}
	f.must(f.tryPassword(f.first, "cle\u0301 anglaise"))
}

func TestOneTimeCodeWorksOnce(t *testing.T) {
	f := newFixture(t)
	f.advance(time.Minute)
	code := f.oneTimeCode(f.first.secret)
	var successes atomic.Int32
	var attempts sync.WaitGroup
	for range 4 {
		attempts.Go(func() {
			if _, err := f.SignIn(t.Context(), " ADA@garage.example", testPassword, code); err == nil {
				successes.Add(1)
			}
		})
	}
	attempts.Wait()
	if successes.Load() != 1 {
		t.Errorf("the code worked %d times", successes.Load())
	}
}

func TestGuessingIsThrottledPerAddress(t *testing.T) {
	f := newFixture(t)
	colleague := f.hire("bo", authz.Reception)
	f.advance(time.Minute)
	for _, email := range []string{f.first.Email, "nobody@garage.example"} {
		for range freeAttempts {
			_, err := f.SignIn(t.Context(), email, testPassword, "wrong")
			f.wantError(email, err, errBadCredentials)
		}
		_, err := f.SignIn(t.Context(), email, testPassword, f.oneTimeCode(f.first.secret))
		if refusal, ok := errors.AsType[*i18n.Error](err); !ok || refusal.Message.ID != "auth.throttled" {
			t.Errorf("%s is not throttled: %v", email, err)
		}
	}
	_, err := f.SignIn(t.Context(), colleague.Email, testPassword, f.oneTimeCode(colleague.secret))
	f.must(err)
	f.must(f.tryPassword(f.first, testPassword))
}

func TestConsecutiveFailuresAreCapped(t *testing.T) {
	f := newFixture(t)
	user := f.hire("bo", authz.Reception)
	fail := func(times int) {
		for range times {
			f.advance(48 * time.Hour) // waiting does not allow any further attempts
			storetest.Update(t, f.db, func(tx *store.Tx) error { return countAttempt(tx, user.Email) })
		}
	}
	fail(99)
	f.must(f.tryPassword(user, testPassword))
	fail(99)
	f.wantError("100th failure", f.tryPassword(user, "a wrong guess"), errBadCredentials)
	f.Service = New(f.cfg)
	f.wantError("correct password after a restart", f.tryPassword(user, testPassword), errLocked)

	user = f.join(f.code(f.admin.Reset(t.Context(), user.Account)), "bo")
	f.must(f.tryPassword(user, testPassword))
}

func TestChangePassword(t *testing.T) {
	const replacement = "four other simple terms"
	f := newFixture(t)
	f.must(f.tryPassword(f.first, testPassword))
	for field, input := range map[string][2]string{
		"current": {"a wrong guess", replacement}, "password": {testPassword, "password123"},
	} {
		err := f.ChangePassword(t.Context(), f.first.token, input[0], input[1])
		if errs, _ := errors.AsType[form.Errors](err); errs[field].IsZero() {
			t.Errorf("invalid %s: %v", field, err)
		}
	}
	f.must(f.ChangePassword(t.Context(), f.first.token, testPassword, replacement))
	if storetest.Value[int](t, f.db, `SELECT count(*) FROM sessions`) != 1 || f.session(f.first.token, true) == nil {
		t.Error("only the session that changed the password should remain")
	}
	f.wantError("old password", f.tryPassword(f.first, testPassword), errBadCredentials)
	f.must(f.tryPassword(f.first, replacement))
}
