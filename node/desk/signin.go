package desk

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"golang.org/x/crypto/bcrypt"
	"rsc.io/qr"

	"github.com/milepost-log/milepost/certs/fault"
)

// signInView is the page for who is not signed in.
type signInView struct {
	Next, Email, Wrong string
	Form               bool // a form of a case was being typed
	Ended, Visit       bool // a session has ended, while a visit was being typed
}

func (d *Desk) getSignIn(c *call) error {
	next := ownPath(c.r.FormValue("next"))
	if c.account != nil {
		c.to(next)
		return nil
	}
	d.show(c, http.StatusOK, "signin", frame{Title: "Sign in"}, signInView{
		Next: next, Ended: c.r.FormValue("ended") != "", Visit: strings.HasPrefix(next, "/visit/"), Form: strings.Contains(next, "typed=")})
	return nil
}

// ownPath is a path of this desk, and of nobody else's.
func ownPath(s string) string {
	if u, err := url.Parse(s); err != nil || u.Host != "" || u.Scheme != "" || !strings.HasPrefix(s, "/") || strings.HasPrefix(s, "//") || strings.Contains(s, `\`) {
		return "/"
	}
	return s
}

func (d *Desk) postSignIn(c *call) error {
	v := signInView{Next: ownPath(c.r.FormValue("next")), Email: c.r.FormValue("email")}
	a, wrong, err := d.authenticate(c.r.Context(), v.Email, c.r.FormValue("password"), c.r.FormValue("code"))
	if err != nil {
		return err
	}
	if v.Wrong = wrong; wrong != "" {
		d.show(c, http.StatusUnauthorized, "signin", frame{Title: "Sign in"}, v)
		return nil
	}
	if err := d.begin(c.w, a); err != nil {
		return err
	}
	d.wrote(a, "signed in", "")
	c.to(v.Next)
	return nil
}

// nobody is checked in place of an account that isn't there, so that the answer
// takes as long.
var nobody = sync.OnceValue(func() []byte {
	hash, err := bcrypt.GenerateFromPassword([]byte("nobody"), bcryptCost)
	if err != nil {
		panic(err) // the cost is a constant
	}
	return hash
})

// authenticate finds the account of a password and a one-time code.
func (d *Desk) authenticate(ctx context.Context, email, password, code string) (a *Account, wrong string, err error) {
	email = plainEmail(email)
	now := d.cfg.Now()
	if wait := d.tries.take(email, now); wait > 0 {
		return nil, fmt.Sprintf("Too many attempts with this e-mail. Wait %d seconds, or ask whoever looks after accounts to let you in again.", int(wait/time.Second)+1), nil
	}
	if err := d.store.read(func(t *tx) (err error) { a, err = t.byEmail(email); return err }); err != nil {
		return nil, "", err
	}
	hash := nobody()
	if a != nil {
		hash = a.Password
	}
	select {
	case d.guess <- struct{}{}:
		defer func() { <-d.guess }()
	case <-ctx.Done():
		return nil, "", ctx.Err()
	}
	fits := bcrypt.CompareHashAndPassword(hash, []byte(password)) == nil && a != nil
	if fits { // held against the account as it is then: a code counts once
		err = d.store.change(func(t *tx) error {
			if a, err = t.account(a.No); a == nil || err != nil {
				fits = false
				return err
			}
			step := a.codeStep(code, now)
			if fits = step > 0; !fits {
				return nil
			}
			a.Step = step
			return t.keepAccount(a)
		})
	}
	if !fits {
		return nil, "E-mail, password and code don’t fit together. A code works once, for half a minute: take the next one.", err
	}
	d.tries.forget(email)
	return a, "", err
}

func (d *Desk) postSignOut(c *call) error {
	if c.account != nil {
		d.wrote(c.account, "signed out", "")
	}
	if err := d.end(c.w, c.r); err != nil {
		return err
	}
	c.to("/signin")
	return nil
}

// joinView is the page on which somebody makes their account.
type joinView struct {
	Code, Name, Email string
	Role              Role
	Again             bool // they had one
	Secret            string
	QR                qrView
	Wrong             map[string]string // by field
}

// qrView is a QR code as the path of a picture of so many units a side.
type qrView struct {
	Side int
	Path string
}

// Padded is its side with the white that scanners need around it.
func (v qrView) Padded() int { return v.Side + 6 }

func drawQR(text string) (v qrView, err error) {
	code, err := qr.Encode(text, qr.M)
	if err != nil {
		return v, err
	}
	var b strings.Builder
	for y := range code.Size {
		for x := range code.Size {
			if code.Black(x, y) {
				fmt.Fprintf(&b, "M%d %dh1v1h-1z", x, y)
			}
		}
	}
	return qrView{code.Size, b.String()}, nil
}

var errInvite = fault.New("not_found", "", "This invitation doesn’t count any more.").WithHint("It works once, for three days. Ask for a new one.")

// invitation is that of a request's code.
func (d *Desk) invitation(c *call) (v joinView, in *Invite, err error) {
	v = joinView{Code: c.r.FormValue("code"), Wrong: map[string]string{}}
	err = d.store.read(func(t *tx) error {
		if in, err = t.invited(v.Code, d.cfg.Now()); in == nil || err != nil {
			return err
		}
		v.Name, v.Role, v.Secret = in.Name, in.Role, in.Secret
		old, err := t.account(in.Account)
		if old != nil {
			v.Again, v.Name, v.Email, v.Role = true, old.Name, old.Email, old.Role
		}
		return err
	})
	if err == nil && in == nil {
		err = errInvite
	}
	return v, in, err
}

func (d *Desk) getJoin(c *call) error {
	v, _, err := d.invitation(c)
	if err != nil {
		return err
	}
	return d.showJoin(c, http.StatusOK, v)
}

func (d *Desk) showJoin(c *call, status int, v joinView) (err error) {
	firm := d.firm(c.r.Context()).LegalName
	app := url.URL{Scheme: "otpauth", Host: "totp", Path: "/" + firm, RawQuery: url.Values{"secret": {v.Secret}, "issuer": {"milepost"}}.Encode()}
	if v.QR, err = drawQR(app.String()); err != nil {
		return err
	}
	c.account = nil // whoever is signed in here makes an account for somebody else
	d.show(c, status, "join", frame{Title: "Your account"}, v)
	return nil
}

func (d *Desk) postJoin(c *call) error {
	v, in, err := d.invitation(c)
	if err != nil {
		return err
	}
	a := &Account{Secret: in.Secret}
	if err := d.nameOf(c, &v, in, a); err != nil {
		return err
	}
	if a.Step = a.codeStep(c.r.FormValue("once"), d.cfg.Now()); a.Step == 0 {
		v.Wrong["once"] = "This isn’t the code that the app shows now. Is the phone’s clock right?"
	}
	if wrong := a.setPassword(c.r.FormValue("password")); wrong != "" {
		v.Wrong["password"] = wrong
	}
	if len(v.Wrong) == 0 {
		wrong, err := d.enrolInvited(v.Code, a)
		if err != nil {
			return err
		}
		if wrong != "" {
			v.Wrong["email"] = wrong
		}
	}
	if len(v.Wrong) > 0 {
		return d.showJoin(c, http.StatusUnprocessableEntity, v)
	}
	d.wrote(a, "made their account", "")
	if err := d.begin(c.w, a); err != nil {
		return err
	}
	c.to("/")
	return nil
}

// nameOf reads the name and e-mail of a new account.
func (d *Desk) nameOf(c *call, v *joinView, in *Invite, a *Account) error {
	v.Name, v.Email = strings.TrimSpace(c.r.FormValue("name")), c.r.FormValue("email")
	a.Name, a.Email = v.Name, plainEmail(v.Email)
	if v.Name == "" || len(v.Name) > maxName {
		v.Wrong["name"] = "Your name, as your colleagues know it."
	}
	if name, host, ok := strings.Cut(a.Email, "@"); !ok || name == "" || host == "" || len(a.Email) > 254 || strings.ContainsAny(a.Email, " <>,;") {
		v.Wrong["email"] = "An address such as you@firm.example."
	}
	return d.store.read(func(t *tx) error {
		other, err := t.byEmail(a.Email)
		if other != nil && other.No != in.Account {
			v.Wrong["email"] = emailTaken
		}
		return err
	})
}

const emailTaken = "Somebody has an account with this address."

// enrolInvited makes the account of an invitation, which counts once.
func (d *Desk) enrolInvited(code string, a *Account) (wrong string, err error) {
	return wrong, d.store.change(func(t *tx) error {
		in, err := t.invited(code, d.cfg.Now())
		if in == nil && err == nil {
			err = errInvite
		}
		if err != nil {
			return err
		}
		if other, err := t.byEmail(a.Email); other != nil && other.No != in.Account || err != nil {
			wrong = emailTaken
			return err
		}
		if err := t.enrol(code, in, a); err != nil {
			return err
		}
		return t.endAll(a.No)
	})
}
