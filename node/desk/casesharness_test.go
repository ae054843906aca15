package desk

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"mime/multipart"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"sort"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
)

const (
	turin   = "dealer.example/turin"
	arbiter = "arbiter.example"
	hearer  = "appeals.example"
	clocked = "VF1AAAA0000000002"
	typo    = "VF1AAAA0000000003"
)

// withArbiter has two arbitration bodies too: one decides, the other hears appeals.
const withArbiter = withMaker + `
[[member]]
name = "arbiter.example"
legal_name = "Rhone Arbitration (example)"
kind = ["ARB"]
country = "FR"
zone = "Europe/Paris"
admins = ["chief", "deputy"]

[[member]]
name = "appeals.example"
legal_name = "Appeals (example)"
kind = ["ARB"]
country = "FR"
zone = "Europe/Paris"
admins = ["chief", "deputy"]
`

// hire gives somebody an account that the log knows, and signs them in.
func (w *world) hire(name string, role Role) *person {
	w.t.Helper()
	a, err := w.desk.Enrol(name, fmt.Sprintf("%x@desk.example", name), password, role)
	if err != nil {
		w.t.Fatal(err)
	}
	request, err := w.desk.KeyRequest(a)
	if err == nil {
		err = w.cluster.AddKey(w.t.Context(), request)
	}
	if need := role.OnTheLog(); err == nil && need != "" {
		err = w.cluster.GrantRole(w.t.Context(), w.desk.cfg.Member, a.Actor(), need)
	}
	if err != nil {
		w.t.Fatal(err)
	}
	p := w.visitor()
	p.account = a
	p.signIn()
	return p
}

// signIn begins a session without asking for a password.
func (p *person) signIn() {
	p.w.t.Helper()
	answer := httptest.NewRecorder()
	if err := p.w.desk.begin(answer, p.account); err != nil {
		p.w.t.Fatal(err)
	}
	u, err := url.Parse(p.w.url)
	if err != nil {
		p.w.t.Fatal(err)
	}
	p.client.Jar.SetCookies(u, answer.Result().Cookies())
}

// enters puts a record of a member on the log, without a desk.
func (w *world) enters(member, typ, vehicle string, when time.Time, body jcs.Value) string {
	w.t.Helper()
	signer, err := w.cluster.Signer(member)
	if err != nil {
		w.t.Fatal(err)
	}
	def := record.Lookup(typ)
	subjects, err := def.SubjectsOf(body, member, vehicle, "")
	if err != nil {
		w.t.Fatal(err)
	}
	now := w.desk.cfg.Now()
	d := record.Draft{Author: member, Body: body, Captured: record.FormatUTC(now), EventTime: record.FormatUTC(when), ID: w.desk.newID(), Origin: w.desk.origin,
		Precision: "second", Subjects: subjects, Type: typ}
	return w.sends(member, d, signer)
}

func (w *world) sends(member string, d record.Draft, signers ...certs.Signer) string {
	w.t.Helper()
	text, err := d.Text()
	if err != nil {
		w.t.Fatal(err)
	}
	note, err := record.Sign(text, signers...)
	if err != nil {
		w.t.Fatal(err)
	}
	c, err := w.cluster.Client("lyon", member)
	if err != nil {
		w.t.Fatal(err)
	}
	defer c.Close()
	if ans, err := c.Submit(w.t.Context(), note); err != nil || ans.Refused() > 0 {
		w.t.Fatalf("%s: %v %+v", d.Type, err, ans)
	}
	w.desk.cars.forget() // what its page shows may be some seconds old
	r, err := record.Open(note)
	if err != nil {
		w.t.Fatal(err)
	}
	return hex.EncodeToString(r.Hash[:])
}

// readBody is a mileage on arrival.
func readBody(km int64) jcs.Value {
	return jcs.Make(text("precision", "exact"), text("purpose", "service_in"), text("result", "read"), text("source", "visual"), text("unit", "KMT"), jcs.Field{Name: "value", Value: jcs.Number(km)})
}

// invoice is a PDF of a page.
func invoice(t *testing.T, name string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name+".pdf")
	if err := os.WriteFile(path, []byte("%PDF-1.4\n% "+name+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// placedPhoto is a photo as phones take them: it tells where it was taken, by a latitude.
func placedPhoto(t *testing.T) (path, latitude string) {
	t.Helper()
	path = photoOf(t, 300, 200)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	latitude = "\x00\x00\x00\x2d\x00\x00\x00\x01\x00\x00\x00\x2e\x00\x00\x00\x01\x00\x00\x00\x11\x00\x00\x00\x01" // 45° 46′ 17″
	exif := "Exif\x00\x00MM\x00*\x00\x00\x00\x08" +
		"\x00\x01\x88\x25\x00\x04\x00\x00\x00\x01\x00\x00\x00\x1a\x00\x00\x00\x00" + // the list of GPS fields is at 26
		"\x00\x01\x00\x02\x00\x05\x00\x00\x00\x03\x00\x00\x00\x2c\x00\x00\x00\x00" + latitude
	head := "\xff\xd8\xff\xe1\x00" + string(rune(len(exif)+2))
	placed := append([]byte(head+exif), data[2:]...)
	if !attachment.ShowsPlace(bytes.NewReader(placed)) {
		t.Fatal("this photo tells no place")
	}
	if err := os.WriteFile(path, placed, 0o600); err != nil {
		t.Fatal(err)
	}
	return path, latitude
}

// startClock founds a log whose nodes are ahead by as much as the desks.
func startClock(t *testing.T) (*embed.Cluster, *atomic.Int64) { return startClockWith(t, oneNode) }

// startClockWith is startClock with a say in which nodes there are; nil is all four.
func startClockWith(t *testing.T, nodes func(*cluster.Cluster)) (*embed.Cluster, *atomic.Int64) {
	ahead := new(atomic.Int64)
	return startLog(t, embed.Config{Text: withArbiter, LastWord: nodes, Each: func(_ string, c *node.Config) {
		c.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	}}), ahead
}

// closes has the governors make a day a holiday.
func (w *world) closes(day time.Time) {
	w.t.Helper()
	f, err := cluster.ReadFounding(w.cluster.Cluster.FoundingPath())
	if err != nil {
		w.t.Fatal(err)
	}
	rules := f.Genesis.Body.Get("rules")
	var all []jcs.Value
	for _, c := range rules.Get("calendars").List {
		all = append(all, c.With("days_off", jcs.Texts([]string{day.Format(time.DateOnly)})))
	}
	names := w.cluster.Cluster.Governs.Names[:2]
	sort.Strings(names)
	var signers []certs.Signer
	for _, g := range names {
		k, err := keyfile.ReadKeyFile(w.cluster.Cluster.KeyPath(g, keyfile.UseGovernor), nil)
		if err != nil {
			w.t.Fatal(err)
		}
		s, err := k.Signer()
		if err != nil {
			w.t.Fatal(err)
		}
		signers = append(signers, s)
	}
	now := w.desk.cfg.Now()
	id, err := record.NewUUIDv7(now, rand.Reader)
	if err != nil {
		w.t.Fatal(err)
	}
	w.sends(lyon, record.Draft{Author: names[0], Captured: record.FormatUTC(now), EventTime: record.FormatUTC(now), ID: id, Origin: w.desk.origin, Precision: "second",
		Subjects: []string{record.Governance}, Type: "rules.published/1",
		Body: rules.With("calendars", jcs.Array(all...)).With("version", jcs.Number(2)).With("prev", jcs.Text(hex.EncodeToString(f.Genesis.Hash[:])))}, signers...)
}

func nextWorkingDay(t time.Time) time.Time {
	for t = t.AddDate(0, 0, 1); t.Weekday() == time.Saturday || t.Weekday() == time.Sunday; {
		t = t.AddDate(0, 0, 1)
	}
	return t
}

// sees opens a page until it says something: its node may be a moment behind the other desk's.
func (p *person) sees(path, want string) {
	p.w.t.Helper()
	for end := time.Now().Add(20 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		page := words(p.get(path))
		if strings.Contains(page, want) {
			return
		}
		if time.Now().After(end) {
			p.w.t.Fatalf("%s doesn't say %q: %s", path, want, page)
		}
	}
}

// reads opens a page once, which must say all of that.
func (p *person) reads(path string, want ...string) {
	p.w.t.Helper()
	page := words(p.get(path))
	for _, text := range want {
		p.w.says(path, page, text)
	}
}

// buyerReads shares a car, and returns the answer that its file gives to who has the link.
func (p *person) buyerReads(vin string) *buyer.Answer {
	t := p.w.t
	t.Helper()
	_, _, body := p.post("/cars/"+vin+"/share", url.Values{"paper": {"registration"}})
	secret, err := base64.RawURLEncoding.DecodeString(p.w.find(body, `#`+vin+`\.([^"]+)"`))
	if err != nil {
		t.Fatal(err)
	}
	c, err := p.w.cluster.Client("lyon", "")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	c.Grant = base64.StdEncoding.EncodeToString(secret)
	file, err := c.Proof(t.Context(), record.VehicleSubject(vin))
	if err != nil {
		t.Fatal(err)
	}
	policy, err := p.w.desk.policy()
	if err != nil {
		t.Fatal(err)
	}
	now := p.w.desk.cfg.Now()
	return buyer.Of(verify.Verify(file, verify.Options{Policy: policy, Now: now, Subject: record.VehicleSubject(vin)}), buyer.Question{VIN: vin, Now: now})
}

// find returns the last group of a pattern that a page must have.
func (w *world) find(page, pattern string) string {
	w.t.Helper()
	m := regexp.MustCompile(pattern).FindStringSubmatch(page)
	if m == nil {
		w.t.Fatalf("%s is not in %s", pattern, page)
	}
	return m[len(m)-1]
}

// does fills in one of a page's forms without scripts, and sends it; a value that begins
// with a slash is a file. It returns the page that follows, and where it is.
func (p *person) does(path, do string, fields ...string) (at, says string) {
	p.w.t.Helper()
	var m []string
	for end := time.Now().Add(20 * time.Second); ; time.Sleep(50 * time.Millisecond) { // its node may be a moment behind the other desk's
		page := p.get(path)
		m = regexp.MustCompile(`name="id" value="([^"]+)"><input type="hidden" name="do" value="` + do + `"`).FindStringSubmatch(page)
		if m != nil {
			break
		}
		if time.Now().After(end) {
			p.w.t.Fatalf("%s can't %s at %s: %s", p.account.Name, do, path, words(page))
		}
	}
	return p.sendsForm(path, m[1], do, fields...)
}

// sendsForm is does for a form whose id is known.
func (p *person) sendsForm(path, id, do string, fields ...string) (at, says string) {
	p.w.t.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	add := func(name, value string) {
		var err error
		if strings.HasPrefix(value, "/") {
			var data []byte
			var file io.Writer
			if data, err = os.ReadFile(value); err == nil {
				if file, err = form.CreateFormFile(name, filepath.Base(value)); err == nil {
					_, err = file.Write(data)
				}
			}
		} else {
			err = form.WriteField(name, value)
		}
		if err != nil {
			p.w.t.Fatal(err)
		}
	}
	add("id", id)
	add("do", do)
	for i := 0; i < len(fields); i += 2 {
		add(fields[i], fields[i+1])
	}
	form.Close()
	resp, err := p.client.Post(p.w.url+path, form.FormDataContentType(), &body)
	if err != nil {
		p.w.t.Fatal(err)
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	if err != nil {
		p.w.t.Fatal(err)
	}
	return resp.Request.URL.Path, words(string(data))
}
