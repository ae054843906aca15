package desk

import (
	"net/http"
	"sync"
	"time"
)

// How long a session lasts.
const (
	idleEnds    = 15 * time.Minute
	sessionEnds = 12 * time.Hour
	keepsTyped  = 12 * time.Hour   // after its last request a session that has ended still keeps what was typed
	seenEvery   = 30 * time.Second // so often the time of the last request is written down
)

// Session is one browser that somebody has signed in with.
type Session struct {
	Account     int
	Began, Seen time.Time
}

func (s *Session) over(now time.Time) bool {
	return now.Sub(s.Seen) > idleEnds || now.Sub(s.Began) > sessionEnds
}

// begin signs an account in.
func (d *Desk) begin(w http.ResponseWriter, a *Account) error {
	secret, key := newSecret()
	now := d.cfg.Now()
	err := d.store.change(func(t *tx) error {
		var old []string
		err := t.each(sessionsBucket, func(k string, open func(any) error) error {
			var s Session
			if err := open(&s); err != nil || now.Sub(s.Seen) > keepsTyped {
				old = append(old, k)
			}
			return nil
		})
		for _, k := range old {
			if err == nil {
				err = t.delete(sessionsBucket, k)
			}
		}
		if err != nil {
			return err
		}
		return t.put(sessionsBucket, key, Session{a.No, now, now})
	})
	if err == nil {
		http.SetCookie(w, d.cookie(secret, int((sessionEnds+keepsTyped).Seconds())))
	}
	return err
}

// cookie goes to this desk alone, and with no link on another website.
func (d *Desk) cookie(value string, seconds int) *http.Cookie {
	return &http.Cookie{Name: d.cookieName, Value: value, Path: "/", MaxAge: seconds, HttpOnly: true, Secure: d.secure, SameSite: http.SameSiteStrictMode}
}

// session finds who has signed in, and with which session. ended says that it is over:
// then what they typed is kept for them, and nothing else is done.
func (d *Desk) session(r *http.Request) (a *Account, s Session, ended bool, err error) {
	c, err := r.Cookie(d.cookieName)
	if err != nil {
		return nil, s, false, nil
	}
	now, key := d.cfg.Now(), keyOf(c.Value)
	err = d.store.read(func(t *tx) error {
		ok, err := t.get(sessionsBucket, key, &s)
		if !ok || err != nil {
			return err
		}
		if ended = s.over(now); now.Sub(s.Seen) > keepsTyped {
			return nil
		}
		a, err = t.account(s.Account)
		return err
	})
	if a == nil || ended || err != nil || now.Sub(s.Seen) < seenEvery {
		return a, s, ended, err
	}
	return a, s, false, d.store.change(func(t *tx) error {
		s.Seen = now
		if ok, err := t.get(sessionsBucket, key, new(Session)); !ok || err != nil {
			return err // signed out a moment ago
		}
		return t.put(sessionsBucket, key, s)
	})
}

// end signs a browser out.
func (d *Desk) end(w http.ResponseWriter, r *http.Request) error {
	http.SetCookie(w, d.cookie("", -1))
	c, err := r.Cookie(d.cookieName)
	if err != nil {
		return nil
	}
	return d.store.change(func(t *tx) error { return t.delete(sessionsBucket, keyOf(c.Value)) })
}

// endAll ends all sessions of an account.
func (t *tx) endAll(account int) error {
	var ended []string
	err := t.each(sessionsBucket, func(k string, open func(any) error) error {
		var s Session
		err := open(&s)
		if s.Account == account {
			ended = append(ended, k)
		}
		return err
	})
	for _, k := range ended {
		if err == nil {
			err = t.delete(sessionsBucket, k)
		}
	}
	return err
}

// Who guesses a password is slowed down at that account alone: a firm has one
// address, and must not be locked out by one of its own.
const (
	triesAtOnce = 10
	tryEvery    = 30 * time.Second
)

// tries counts attempts to sign in, by e-mail.
type tries struct {
	mu   sync.Mutex
	left map[string]*allowance
}

type allowance struct {
	n  float64
	at time.Time
}

// take reports whether one more attempt may be made, and else how long to wait.
func (t *tries) take(email string, now time.Time) (wait time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	full := func(a *allowance) bool { return a.n+float64(now.Sub(a.at))/float64(tryEvery) >= triesAtOnce }
	if len(t.left) > 10_000 {
		for k, a := range t.left {
			if full(a) {
				delete(t.left, k)
			}
		}
	}
	a := t.left[email]
	if a == nil {
		a = &allowance{triesAtOnce, now}
		t.left[email] = a
	}
	a.n, a.at = min(triesAtOnce, a.n+float64(now.Sub(a.at))/float64(tryEvery)), now
	if a.n < 1 {
		return time.Duration((1 - a.n) * float64(tryEvery))
	}
	a.n--
	return 0
}

// forget gives an account all its attempts back.
func (t *tries) forget(email string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.left, email)
}
