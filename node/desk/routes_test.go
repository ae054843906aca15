package desk

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"
)

// mayUse says of every address which roles get an answer there: all others are
// refused, and who has not signed in is led to the sign-in.
var mayUse = map[string][]Role{
	"GET /{$}": everyone, "POST /stay": everyone, "GET /cars": everyone, "GET /cars/{vin}": everyone, "GET /cars/{vin}/proof": everyone, "GET /cars/{vin}/report": everyone,
	"POST /send": enters, "GET /visit": enters, "GET /visit/{id}": enters, "POST /visit/check": enters, "POST /visit": enters, "GET /key": handles,
	"GET /cases": inside, "GET /cases/{vin}/{case}": inside, "POST /cases/{vin}/{case}": handles, "GET /cases/{vin}/{case}/report": inside,
	"GET /cars/{vin}/open/{what}": {Administrator, Reception}, "POST /cars/{vin}/open/{what}": {Administrator, Reception},
	"POST /cars/{vin}/share": {Administrator, Reception}, "POST /cars/{vin}/stop": {Administrator, Reception},
	"POST /visit/{id}/slip": enters, "POST /visit/{id}/papers": enters, "GET /visit/{id}/papers/{paper}": enters, "GET /cars/{vin}/documents/{leaf}/{number}": everyone,
	"GET /people": {Administrator}, "POST /people/invite": {Administrator}, "POST /people/{no}": {Administrator}, "GET /people/{no}/key": {Administrator}, "GET /status": {Administrator},
}

// open to all are the ways in.
var open4All = []string{"GET /signin", "POST /signin", "GET /join", "POST /join", "POST /signout", "POST /passkey", "POST /passkey/used", "POST /passkey/new", "POST /passkey/made"}

// What a role's pages don't offer it can't do by address either.
func TestEveryRouteAndRole(t *testing.T) {
	t.Parallel()
	w := open(t)
	ada := w.found()
	people := map[Role]*person{Administrator: ada}
	for _, r := range Roles {
		if r != Administrator {
			people[r] = ada.invite(string(r), r)
		}
	}
	for _, rt := range w.desk.routes() {
		method, path, _ := strings.Cut(rt.pattern, " ")
		path = strings.NewReplacer("{$}", "", "{vin}", corvo, "{id}", "nothing", "{no}", "99", "{leaf}", "0", "{number}", "0", "{paper}", "0", "{case}", "0", "{what}", "claim").Replace(path)
		if slices.Contains(open4All, rt.pattern) {
			continue
		}
		may, known := mayUse[rt.pattern]
		if !known {
			t.Errorf("who may use %s?", rt.pattern)
			continue
		}
		if _, at, _ := w.visitor().do(method, path, nil); !strings.HasPrefix(at, "/signin") {
			t.Errorf("%s answers who has not signed in, at %s", rt.pattern, at)
		}
		for role, p := range people {
			status, _, body := p.do(method, path, url.Values{})
			if refused := status == http.StatusForbidden; refused == slices.Contains(may, role) {
				t.Errorf("%s answers %s with %d: %s", rt.pattern, role, status, words(body))
			}
		}
	}
	for role, p := range people {
		for _, place := range places(role) {
			if status, _, _ := p.do(http.MethodGet, place.Href, nil); status != http.StatusOK {
				t.Errorf("%s is offered %s and gets %d", role, place.Href, status)
			}
		}
	}
}

// A cookie is worth nothing after its session, and what was typed until then is
// kept.
func TestASessionEnds(t *testing.T) {
	t.Parallel()
	w := open(t)
	ada := w.found()
	cookies := func() []*http.Cookie { u, _ := url.Parse(w.url); return ada.client.Jar.Cookies(u) }
	f := ada.form(corvo, "84,210", Line{Work: "Brakes", Pay: "customer"})
	w.pass(idleEnds + time.Second)
	_, at, body := ada.post("/visit", f)
	if !strings.HasPrefix(at, "/signin") || !strings.Contains(body, "The visit that you were typing is kept") {
		t.Fatalf("after the end of the session: %s %s", at, words(body))
	}
	next := mustQuery(t, at).Get("next")
	_, at, body = ada.post("/signin", url.Values{"email": {ada.email}, "password": {password}, "code": {w.code(ada.secret)}, "next": {next}})
	if at != next || !strings.Contains(body, "84,210") || !strings.Contains(body, `value="Brakes"`) {
		t.Errorf("what was typed is lost: %s %s", at, words(body))
	}
	kept := cookies()
	if _, at, _ := ada.post("/signout", nil); !strings.HasPrefix(at, "/signin") {
		t.Errorf("signed out at %s", at)
	}
	u, _ := url.Parse(w.url)
	ada.client.Jar.SetCookies(u, kept)
	if _, at, _ := ada.do(http.MethodGet, "/people", nil); !strings.HasPrefix(at, "/signin") {
		t.Errorf("the cookie still opens %s", at)
	}
}

func mustQuery(t *testing.T, at string) url.Values {
	t.Helper()
	u, err := url.Parse(at)
	if err != nil {
		t.Fatal(err)
	}
	return u.Query()
}

// Other websites can't make the browser act, nor reach the desk under a name of
// their own; and its pages load nothing from elsewhere.
func TestOtherWebsites(t *testing.T) {
	t.Parallel()
	w := open(t)
	ada := w.found()
	send := func(change func(*http.Request)) *http.Response {
		r, err := http.NewRequest(http.MethodPost, w.url+"/people/invite", strings.NewReader("name=Eve&role=administrator"))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		change(r)
		resp, err := ada.client.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		return resp
	}
	if s := send(func(r *http.Request) { r.Header.Set("Sec-Fetch-Site", "cross-site") }).StatusCode; s != http.StatusForbidden {
		t.Errorf("a form on another website gets %d", s)
	}
	if s := send(func(r *http.Request) { r.Header.Set("Origin", "https://other.example") }).StatusCode; s != http.StatusForbidden {
		t.Errorf("a script on another website gets %d", s)
	}
	if s := send(func(r *http.Request) { r.Host = "other.example" }).StatusCode; s != http.StatusMisdirectedRequest {
		t.Errorf("another name for this machine gets %d", s)
	}
	resp := send(func(r *http.Request) { r.Header.Set("Sec-Fetch-Site", "same-origin") })
	if csp := resp.Header.Get("Content-Security-Policy"); resp.StatusCode != http.StatusOK || csp != contentPolicy {
		t.Errorf("the desk's own form gets %d under %q", resp.StatusCode, csp)
	}
	u, _ := url.Parse(w.url)
	for _, c := range ada.client.Jar.Cookies(u) {
		if c.Name != w.desk.cookieName {
			t.Errorf("there is a cookie %s", c.Name)
		}
	}
	if next := ownPath("//other.example/"); next != "/" {
		t.Errorf("a sign-in leads to %s", next)
	}
}

// Who guesses is slowed down at one account; everybody else signs in.
func TestGuessing(t *testing.T) {
	t.Parallel()
	w := open(t)
	ada := w.found()
	bo := ada.invite("Bo", Reception)
	try := func(p *person, password, code string) (string, string) {
		_, at, body := w.visitor().post("/signin", url.Values{"email": {p.email}, "password": {password}, "code": {code}})
		return at, words(body)
	}
	for range triesAtOnce {
		if at, says := try(ada, "a wrong guess", "000000"); at != "/signin" || !strings.Contains(says, "don’t fit together") {
			t.Fatal(at, says)
		}
	}
	w.pass(codeSeconds * time.Second / 2)
	if _, says := try(ada, password, w.code(ada.secret)); !strings.Contains(says, "Too many attempts") {
		t.Errorf("the account isn't held: %s", says)
	}
	w.pass(codeSeconds * time.Second)
	code := w.code(bo.secret)
	if at, says := try(bo, password, code); at != "/" {
		t.Errorf("a colleague can't sign in: %s", says)
	}
	if at, _ := try(bo, password, code); at == "/" {
		t.Error("a code counts twice")
	}
	w.pass(2 * tryEvery)
	if at, says := try(ada, password, w.code(ada.secret)); at != "/" {
		t.Errorf("the account is held for ever: %s", says)
	}
}

// Two administrators stay, and a closed account is out at once.
func TestPeopleComeAndGo(t *testing.T) {
	t.Parallel()
	w := open(t)
	ada := w.found()
	bo := ada.invite("Bo", Administrator)
	if status, _, body := ada.post("/people/2", url.Values{"act": {"close"}}); status != http.StatusUnprocessableEntity || !strings.Contains(body, "Two administrators must stay") {
		t.Errorf("%d %s", status, words(body))
	}
	for _, path := range []string{"/people/2", "/people/invite"} {
		_, _, body := ada.post(path, url.Values{"name": {"Cus"}, "role": {"customer"}, "limit": {"a lot"}, "cars": {"VF1"}})
		w.find(body, `value="a lot" autofocus><span class="wrong".*\n.*value="VF1" autofocus><span class="wrong"`)
	}
	cy := ada.invite("Cy", Administrator)
	_, _, body := ada.post("/people/2", url.Values{"act": {"again"}})
	back := addressField.FindStringSubmatch(body)[1]
	if status, _, body := ada.post("/people/2", url.Values{"act": {"close"}}); status != http.StatusOK {
		t.Errorf("%d %s", status, words(body))
	}
	if _, at, _ := bo.do(http.MethodGet, "/", nil); !strings.HasPrefix(at, "/signin") {
		t.Error("who has no account any more is still signed in")
	}
	if status, _, body := w.visitor().do(http.MethodGet, strings.TrimPrefix(back, w.url), nil); status != http.StatusNotFound {
		t.Errorf("an older invitation lets them in again: %d %s", status, words(body))
	}
	// A lost phone: another administrator lets her in again, and the old way is shut.
	_, _, body = cy.post("/people/1", url.Values{"act": {"again"}})
	address := addressField.FindStringSubmatch(body)
	if address == nil {
		t.Fatal(words(body))
	}
	again := w.join(address[1], "Ada")
	if again.secret == ada.secret || !strings.Contains(again.get("/people"), "on the log as 1") {
		t.Error("she isn't who she was, or has the code of the lost phone")
	}
	if _, at, _ := ada.do(http.MethodGet, "/", nil); !strings.HasPrefix(at, "/signin") {
		t.Error("the session of before goes on")
	}
	if status, _, _ := w.visitor().do(http.MethodGet, strings.TrimPrefix(address[1], w.url), nil); status != http.StatusNotFound {
		t.Errorf("an invitation counts twice: %d", status)
	}
}

// Without HTTPS a desk is for its own machine. That is told from the address alone, before
// anything listens there.
func TestOnThisMachine(t *testing.T) {
	t.Parallel()
	for address, own := range map[string]bool{
		"127.0.0.1:7490": true, "[::1]:7490": true, "localhost:7490": true, "127.0.0.1": false,
		":7490": false, "0.0.0.0:7490": false, "[::]:7490": false, "192.0.2.1:7490": false, "desk.firm.example:443": false,
	} {
		if OnThisMachine(address) != own {
			t.Errorf("%s is taken for one of this machine: %t", address, !own)
		}
	}
}
