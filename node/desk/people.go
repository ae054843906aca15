package desk

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record/jcs"
)

// Deed is what somebody did at the desk.
type Deed struct {
	At      time.Time
	Account int
	Name    string
	What    string
	About   string // a VIN, or another account
}

// maxDeeds are shown at once.
const maxDeeds = 50

// wrote keeps who did what. What failed to be kept doesn't undo the deed.
func (d *Desk) wrote(a *Account, what, about string) {
	err := d.store.change(func(t *tx) error {
		n, err := t.next(deedsBucket)
		if err != nil {
			return err
		}
		return t.put(deedsBucket, numbered(n), Deed{d.cfg.Now(), a.No, a.Name, what, about})
	})
	if err != nil {
		d.cfg.Log.Error("who did what can't be kept", "err", err)
	}
}

// peopleView is the page of accounts.
type peopleView struct {
	People []personView
	Roles  []Role
	Alone  bool // there is one administrator only
	Deeds  []Deed
	Member string
	Invite personForm
}

// personForm is what stands in the fields of an account or an invitation.
type personForm struct {
	Name, Limit, Cars string
	Role              Role
	Wrong             wrong
}

type personView struct {
	*Account
	Form  personForm
	Self  bool
	Known bool   // the log knows their record key
	Needs string // the role that they lack on the log; "" for none
}

func (d *Desk) getPeople(c *call) error { return d.showPeople(c, 0, nil) }

// showPeople shows the accounts, and what is wrong with what was typed for one of them or,
// with the number 0, for an invitation.
func (d *Desk) showPeople(c *call, no int, bad wrong) error {
	v := peopleView{Roles: Roles, Member: d.cfg.Member}
	sent := c.r.PostFormValue
	typed := personForm{sent("name"), sent("limit"), sent("cars"), Role(sent("role")), bad}
	if no == 0 {
		v.Invite = typed
	}
	administrators := 0
	err := d.store.read(func(t *tx) error {
		all, err := t.accounts()
		for _, a := range all {
			form := personForm{Limit: a.Limit, Cars: strings.Join(a.Cars, ", "), Role: a.Role}
			if a.No == no {
				form = typed
			}
			v.People = append(v.People, personView{Account: a, Form: form, Self: a.No == c.account.No})
			if a.Role == Administrator {
				administrators++
			}
		}
		if err != nil {
			return err
		}
		return t.each(deedsBucket, func(_ string, open func(any) error) error {
			var one Deed
			if err := open(&one); err != nil {
				return err
			}
			one.At = d.local(c.r.Context(), one.At)
			if v.Deeds = append(v.Deeds, one); len(v.Deeds) == maxDeeds {
				return errEnough
			}
			return nil
		})
	})
	if err != nil {
		return err
	}
	v.Alone = administrators < 2
	var all []*Account
	for _, p := range v.People {
		all = append(all, p.Account)
	}
	known := d.registered(c.r.Context(), all...)
	for i := range v.People {
		p := &v.People[i]
		if p.Known = known[i]; p.Known && !slices.Contains(d.firm(c.r.Context()).Roles[p.Actor()], p.Role.OnTheLog()) {
			p.Needs = p.Role.OnTheLog()
		}
	}
	d.show(c, bad.status(), "people", frame{Title: "People", Place: "people"}, v)
	return nil
}

// invitedView shows an invitation's address, once.
type invitedView struct {
	Name, Address string
	Again         bool
}

func (d *Desk) postInvite(c *call) error {
	name, role := strings.TrimSpace(c.r.FormValue("name")), Role(c.r.FormValue("role"))
	limit, cars, bad := d.scope(c, role)
	if name == "" || len(name) > maxName {
		bad["name"] = "Their name, in 60 letters at most."
	}
	if !slices.Contains(Roles, role) {
		bad["role"] = "Choose a role."
	}
	if len(bad) > 0 {
		return d.showPeople(c, 0, bad)
	}
	return d.invite(c, &Invite{Name: name, Role: role, Limit: limit, Cars: cars}, name)
}

func (d *Desk) invite(c *call, in *Invite, name string) error {
	in.Ends = d.cfg.Now().Add(inviteLasts)
	var code string
	if err := d.store.change(func(t *tx) (err error) { code, err = t.invite(in); return err }); err != nil {
		return err
	}
	d.wrote(c.account, "invited", name)
	d.show(c, http.StatusOK, "invited", frame{Title: "Invitation for " + name, Place: "people"}, invitedView{name, d.joinAddress(code), in.Account != 0})
	return nil
}

var errLast = fault.New("administrators", "", "Two administrators must stay.").WithHint("Invite another one first: who is alone and loses a phone is locked out.")

// postPerson changes an account: its role, who gets in with it, or its end.
func (d *Desk) postPerson(c *call) error {
	no, _ := strconv.Atoi(c.r.PathValue("no"))
	var a *Account
	if err := d.store.read(func(t *tx) (err error) { a, err = t.account(no); return err }); err != nil {
		return err
	}
	if a == nil {
		return errNoPage
	}
	act := c.r.FormValue("act")
	if act == "again" {
		return d.invite(c, &Invite{Account: a.No, Name: a.Name, Role: a.Role}, a.Name)
	}
	role, about := Role(c.r.FormValue("role")), a.Actor()+" "+a.Name
	if act != "close" && !slices.Contains(Roles, role) {
		return fault.New("field", "", "There is no such role.")
	}
	limit, cars, bad := d.scope(c, role)
	if len(bad) > 0 && act != "close" {
		return d.showPeople(c, a.No, bad)
	}
	err := d.store.change(func(t *tx) error {
		all, err := t.accounts()
		if err != nil {
			return err
		}
		administrators := 0
		for _, other := range all {
			if other.Role == Administrator {
				administrators++
			}
		}
		if a.Role == Administrator && (act == "close" || role != Administrator) && administrators <= 2 {
			return errLast
		}
		if act == "close" { // the number stays taken: records name it
			a = &Account{No: a.No, Gone: true}
		} else {
			a.Role, a.Limit, a.Cars = role, limit, cars
		}
		if err := t.keepAccount(a); err != nil {
			return err
		}
		return t.endAll(a.No)
	})
	if err != nil {
		return err
	}
	what := "closed account"
	if act != "close" {
		what = "made " + string(role)
	}
	d.wrote(c.account, what, about)
	c.to("/people")
	return nil
}

// getKeyRequest gives the request with which the member's administrator registers
// an account's record key, one's own if none is named: the admin key itself never
// comes here.
func (d *Desk) getKeyRequest(c *call) error {
	no, err := strconv.Atoi(c.r.PathValue("no"))
	if err != nil {
		no = c.account.No
	}
	var a *Account
	if err := d.store.read(func(t *tx) (err error) { a, err = t.account(no); return err }); err != nil {
		return err
	}
	if a == nil {
		return errNoPage
	}
	data, err := d.KeyRequest(a)
	if err != nil {
		return err
	}
	c.w.Header().Set("Content-Type", "application/json")
	c.w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="account-%d.request"`, a.No))
	c.w.Write(data)
	return nil
}

// KeyRequest writes the request for an account's record key.
func (d *Desk) KeyRequest(a *Account) ([]byte, error) {
	q := &cluster.Request{Kind: cluster.AskKey, Name: d.cfg.Member, Origin: d.origin, Details: jcs.Make()}
	if err := q.Add(a.key(d.cfg.Member), a.Actor(), jcs.Value{}); err != nil {
		return nil, err
	}
	return q.Bytes(), q.Check()
}
