package desk

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"
	"golang.org/x/crypto/bcrypt"

	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/web"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

const (
	lyon  = "dealer.example/lyon"
	maker = "maker.example"
)

// withMaker is the example cluster with the maker of the cars, who runs no node.
const withMaker = embed.Example + `
[[member]]
name = "maker.example"
legal_name = "Example Motors (example)"
kind = ["MFR"]
country = "FR"
zone = "Europe/Paris"
admins = ["chief", "deputy"]
wmi = ["VF1"]
`

func TestMain(m *testing.M) {
	bcryptCost = bcrypt.MinCost // the tests guess no passwords
	debug.SetGCPercent(400)
	code := m.Run()
	closeBrowser()
	os.Exit(code)
}

// world is a log of four firms, and the desk of one of them.
type world struct {
	t       testing.TB
	cluster *embed.Cluster
	desk    *Desk
	url     string
	ahead   *atomic.Int64 // how far the desk's clock is
}

// open founds a log and opens a desk on it.
func open(t testing.TB) *world { return openWith(t, nil) }

// openWith is open with a checking page.
func openWith(t testing.TB, page []byte) *world {
	t.Helper()
	return atDesk(t, startLog(t, embed.Config{Text: withMaker, LastWord: oneNode}), lyon, page, new(atomic.Int64))
}

// oneNode leaves a log with the node in Lyon: to most pages it is the same, at less cost.
func oneNode(c *cluster.Cluster) { c.Nodes = c.Nodes[:1] }

// openFour is open with all four nodes.
func openFour(t testing.TB) *world {
	t.Helper()
	return atDesk(t, startLog(t, embed.Config{Text: withMaker}), lyon, nil, new(atomic.Int64))
}

// startLog founds a log.
func startLog(t testing.TB, cfg embed.Config) *embed.Cluster {
	t.Helper()
	started, late := context.WithTimeout(context.Background(), time.Minute)
	defer late()
	cfg.Dir = t.TempDir()
	c, err := embed.Start(started, cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Stop)
	return c
}

// atDesk opens a member's desk, whose clock is ahead by as much as is said there.
func atDesk(t testing.TB, c *embed.Cluster, member string, page []byte, ahead *atomic.Int64) *world {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	w := &world{t: t, cluster: c, ahead: ahead}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	w.url = "http://localhost:" + strings.TrimPrefix(l.Addr().String(), "127.0.0.1:")
	w.desk, err = New(Config{Cluster: w.cluster.Cluster, Member: member, Dir: t.TempDir(), URL: w.url, Page: page, Log: slog.New(slog.NewTextHandler(t.Output(), nil)),
		Now: func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }})
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 2)
	go func() { done <- w.desk.Run(ctx) }()
	go func() { done <- web.Serve(ctx, l, nil, w.desk.Handler()) }()
	t.Cleanup(func() {
		cancel()
		for range 2 {
			if err := <-done; err != nil {
				t.Error(err)
			}
		}
		w.desk.Close()
	})
	return w
}

// pass lets time go by at the desk.
func (w *world) pass(d time.Duration) { w.ahead.Add(int64(d)) }

// person is a browser without scripts.
type person struct {
	w      *world
	client *http.Client
	secret string // of the one-time codes
	email  string

	account *Account // of who was hired
}

func (w *world) visitor() *person {
	jar, err := cookiejar.New(nil)
	if err != nil {
		w.t.Fatal(err)
	}
	return &person{w: w, client: &http.Client{Jar: jar, Timeout: time.Minute}}
}

func (p *person) do(method, path string, form url.Values) (status int, at, body string) {
	p.w.t.Helper()
	r, err := http.NewRequest(method, p.w.url+path, strings.NewReader(form.Encode()))
	if err != nil {
		p.w.t.Fatal(err)
	}
	if method == http.MethodPost {
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	resp, err := p.client.Do(r)
	if err != nil {
		p.w.t.Fatal(err)
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	if err != nil {
		p.w.t.Fatal(err)
	}
	return resp.StatusCode, resp.Request.URL.RequestURI(), string(data)
}

// get opens a page that must be there.
func (p *person) get(path string) string {
	p.w.t.Helper()
	status, _, body := p.do(http.MethodGet, path, nil)
	if status != http.StatusOK {
		p.w.t.Fatalf("GET %s: %d %s", path, status, words(body))
	}
	return body
}

func (p *person) post(path string, form url.Values) (status int, at, body string) {
	return p.do(http.MethodPost, path, form)
}

// words is the text of a page.
func words(html string) string {
	return strings.Join(strings.Fields(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(html, " ")), " ")
}

func (w *world) code(secret string) string {
	w.t.Helper()
	code, err := totp.GenerateCode(secret, w.desk.cfg.Now())
	if err != nil {
		w.t.Fatal(err)
	}
	return code
}

const password = "three plain words"

// join makes an account by an invitation.
func (w *world) join(address, name string) *person {
	w.t.Helper()
	p := w.visitor()
	path := strings.TrimPrefix(address, w.url)
	p.secret = regexp.MustCompile(`<code id="secret">([A-Z2-7]+)</code>`).FindStringSubmatch(p.get(path))[1]
	p.email = fmt.Sprintf("%x@lyon.example", name)
	u, _ := url.Parse(path)
	status, at, body := p.post("/join", url.Values{"code": {u.Query().Get("code")}, "name": {name}, "email": {p.email}, "password": {password}, "once": {w.code(p.secret)}})
	if status != http.StatusOK || at != "/" && at != "/cars" { // a customer has no first page
		w.t.Fatalf("%s can't join: %d %s %s", name, status, at, words(body))
	}
	return p
}

// found makes the first administrator's account, whose key the log knows.
func (w *world) found() *person {
	w.t.Helper()
	address, err := w.desk.FirstInvite()
	if err != nil {
		w.t.Fatal(err)
	}
	p := w.join(address, "Ada")
	w.register(p)
	return p
}

// register does what the member's own administrator does for an account.
func (w *world) register(p *person) {
	w.t.Helper()
	if err := w.cluster.AddKey(w.t.Context(), []byte(p.get("/key"))); err != nil {
		w.t.Fatal(err)
	}
}

var addressField = regexp.MustCompile(`<code id="address">([^<]+)</code>`)

// invite has an administrator invite somebody, who then joins.
func (p *person) invite(name string, role Role) *person {
	p.w.t.Helper()
	status, _, body := p.post("/people/invite", url.Values{"name": {name}, "role": {string(role)}, "cars": {corvo}})
	m := addressField.FindStringSubmatch(body)
	if status != http.StatusOK || m == nil {
		p.w.t.Fatalf("no invitation: %d %s", status, words(body))
	}
	return p.w.join(m[1], name)
}

// enter has a member enter a record about a car or, where it is "", about the recall 26V-014,
// and returns its leaf hash.
func (w *world) enter(member, typ, vin, body string) string {
	w.t.Helper()
	signer, err := w.cluster.Signer(member)
	if err != nil {
		w.t.Fatal(err)
	}
	v, err := jcs.Read([]byte(body))
	if err != nil {
		w.t.Fatal(err)
	}
	subjects, err := record.Lookup(typ).SubjectsOf(v, member, record.VehicleSubject(vin), record.CampaignSubject("26V-014"))
	if err != nil {
		w.t.Fatal(err)
	}
	now := time.Now()
	id, err := record.NewUUIDv7(now, rand.Reader)
	if err != nil {
		w.t.Fatal(err)
	}
	text, err := record.Draft{Author: member, Body: v, Captured: record.FormatUTC(now), EventTime: record.FormatUTC(now), ID: id,
		Origin: w.desk.origin, Precision: "second", Subjects: subjects, Type: typ}.Text()
	if err != nil {
		w.t.Fatal(err)
	}
	note, err := record.Sign(text, signer)
	if err != nil {
		w.t.Fatal(err)
	}
	c, err := w.cluster.Client("lyon", member)
	if err != nil {
		w.t.Fatal(err)
	}
	defer c.Close()
	ans, err := c.SubmitEach(w.t.Context(), note)
	if err != nil || ans.Refused() > 0 {
		w.t.Fatalf("%s: %v %+v", typ, err, ans)
	}
	return ans.Records[0].LeafHash
}

// read has a garage read a car's odometer some days ago.
func (w *world) read(garage, vin string, km int64, days int) {
	w.t.Helper()
	w.readAll(garage, vin, []int64{km}, days)
}

// readAll has it read once a day, from some days ago on.
func (w *world) readAll(garage, vin string, km []int64, days int) {
	w.t.Helper()
	signer, err := w.cluster.Signer(garage)
	if err != nil {
		w.t.Fatal(err)
	}
	def := record.Lookup("odometer.reading/1")
	body, err := jcs.Read([]byte(def.Example))
	if err != nil {
		w.t.Fatal(err)
	}
	var notes [][]byte
	for i, value := range km {
		now := time.Now()
		id, err := record.NewUUIDv7(now, rand.Reader)
		if err != nil {
			w.t.Fatal(err)
		}
		text, err := record.Draft{Author: garage, Body: body.With("value", jcs.Number(value)).With("ecu_km", jcs.Value{}), Captured: record.FormatUTC(now),
			EventTime: record.FormatUTC(now.AddDate(0, 0, i-days)), ID: id, Origin: w.desk.origin, Precision: "second",
			Subjects: []string{record.VehicleSubject(vin)}, Type: def.Name}.Text()
		if err != nil {
			w.t.Fatal(err)
		}
		note, err := record.Sign(text, signer)
		if err != nil {
			w.t.Fatal(err)
		}
		notes = append(notes, note)
	}
	c, err := w.cluster.Client("lyon", garage)
	if err != nil {
		w.t.Fatal(err)
	}
	defer c.Close()
	for part := range slices.Chunk(notes, 8) {
		if ans, err := c.SubmitEach(w.t.Context(), part...); err != nil || ans.Refused() > 0 {
			w.t.Fatal(err, ans)
		}
	}
}
