package web

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/andybalholm/brotli"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/verify"
)

// The worked example of docs/reference/format.md.
const carVIN = "1N4AZ0CP1DC900001"

var carTime = time.Date(2026, 5, 4, 11, 0, 0, 0, time.UTC)

func testdata(t testing.TB, name string) []byte {
	t.Helper()
	data, err := os.ReadFile("../../verify/testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// secret belongs to the fake node's only grant.
var secret = bytes.Repeat([]byte{0xfb}, 32)

// fakeNode simulates a node with one vehicle.
func fakeNode(t testing.TB, handler http.HandlerFunc) Node {
	t.Helper()
	id, err := certs.NewTLSIdentity(bytes.Repeat([]byte{7}, 32))
	if err != nil {
		t.Fatal(err)
	}
	s := httptest.NewUnstartedServer(handler)
	s.Config.ErrorLog = nil
	l := tls.NewListener(s.Listener, certs.ServerConfig(id, func(_, _ string) error { return nil }, "http/1.1"))
	s.Listener = l
	s.Start()
	t.Cleanup(s.Close)
	return Node{l.Addr().String(), id.Pin()}
}

func oneCar(t testing.TB, asked *atomic.Int64) http.HandlerFunc {
	file := testdata(t, "example.mileproof")
	return func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		switch {
		case r.Header.Get("Authorization") != "Milepost-Grant "+base64.StdEncoding.EncodeToString(secret), r.URL.Path != "/v1/vehicles/"+carVIN+"/proof":
			w.WriteHeader(http.StatusForbidden)
			fmt.Fprint(w, `{"code":"no_access","error":"no such grant"}`)
		default:
			w.Write(file)
		}
	}
}

// smallPage builds a page like `make wasm`, but with a dummy program.
func smallPage(t testing.TB, program []byte) []byte {
	t.Helper()
	return []byte(`<!DOCTYPE html><meta http-equiv="Content-Security-Policy" content="default-src 'none'; connect-src 'self'"><p>form</p>` +
		`<script type="application/octet-stream" id="program">` + base64.StdEncoding.EncodeToString(pack("", program).gzip()) + `</script>`)
}

func newSite(t testing.TB, dir string, nodes ...Node) *Site {
	t.Helper()
	policy, err := verify.ParsePolicy(testdata(t, "example.policy"))
	if err != nil {
		t.Fatal(err)
	}
	s, err := New(Config{Page: smallPage(t, []byte("\x00asm program")), Policy: policy, Nodes: nodes, Dir: dir, Now: func() time.Time { return carTime }})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func do(t testing.TB, s *Site, method, path, body string, headers ...string) (*http.Response, string) {
	t.Helper()
	r := httptest.NewRequest(method, "http://check.example"+path, strings.NewReader(body))
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, r)
	answer := w.Result()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return answer, string(text)
}

func asks(vin string, grant []byte) string {
	return fmt.Sprintf(`{"vin":%q,"grant":%q}`, vin, base64.RawURLEncoding.EncodeToString(grant))
}

// A link returns the vehicle's proof file from a reachable node. Any other request gets a plain-language error.
func TestAFileByItsLink(t *testing.T) {
	t.Parallel()
	var asked atomic.Int64
	gone, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	gone.Close()
	down := Node{gone.Addr().String(), fakeNode(t, oneCar(t, &asked)).Pin}
	busy := fakeNode(t, func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
		fmt.Fprint(w, `{"code":"no_usage_key","error":"this node cannot record the use of a grant"}`)
	})
	s := newSite(t, t.TempDir(), down, busy, fakeNode(t, oneCar(t, &asked)))
	answer, text := do(t, s, "POST", "/proof", asks(carVIN, secret))
	if answer.StatusCode != 200 || text != string(testdata(t, "example.mileproof")) || answer.Header.Get("Cache-Control") != "no-store" {
		t.Fatalf("%d %.200s", answer.StatusCode, text)
	}
	before := asked.Load()
	for _, c := range []struct {
		body   string
		status int
		says   string
	}{
		{asks(carVIN, bytes.Repeat([]byte{1}, 32)), 403, "no_access"},
		{asks(carVIN, secret[:20]), 400, "the end of this link is missing"},
		{asks("1N4AZ0CP1DC9", secret), 400, "no valid VIN"},
		{asks("../../v1/status", secret), 400, "no valid VIN"},
		{`{"vin":1}`, 400, "json_form"},
		{`{"vin":"` + strings.Repeat("A", 2000) + `"}`, 400, "json_form"},
		{"", 400, "json_form"},
	} {
		answer, text := do(t, s, "POST", "/proof", c.body)
		if answer.StatusCode != c.status || !strings.Contains(text, c.says) {
			t.Errorf("%.60s: %d %s", c.body, answer.StatusCode, text)
		}
	}
	if n := asked.Load() - before; n != 1 {
		t.Errorf("malformed requests were forwarded to a node: %d requests", n)
	}
	if answer, _ := do(t, s, "POST", "/proof", asks(carVIN, secret), "Sec-Fetch-Site", "cross-site"); answer.StatusCode != 403 {
		t.Errorf("another website may use a link: %d", answer.StatusCode)
	}
	if answer, _ := do(t, s, "GET", "/proof?vin="+carVIN, ""); answer.StatusCode != 405 {
		t.Errorf("requesting a file through the URL got status %d", answer.StatusCode)
	}
	if answer, text := do(t, newSite(t, t.TempDir(), down), "POST", "/proof", asks(carVIN, secret)); answer.StatusCode != 503 || strings.Contains(text, "127.0.0.1") {
		t.Errorf("without nodes: %d %s", answer.StatusCode, text)
	}
}

// The form is served separately from its cacheable programs. The self-contained page is available for download.
func TestThePageInParts(t *testing.T) {
	t.Parallel()
	program := []byte("\x00asm" + strings.Repeat("program ", 1000))
	s := newSite(t, t.TempDir())
	var err error
	if s.page, err = parsePage(smallPage(t, program)); err != nil {
		t.Fatal(err)
	}
	answer, form := do(t, s, "GET", "/", "")
	_, path, _ := strings.Cut(form, `data-src="`)
	path, _, _ = strings.Cut(path, `"`)
	if answer.StatusCode != 200 || !strings.Contains(form, "<p>form</p>") || !strings.HasPrefix(path, "/program-") || !strings.HasPrefix(answer.Header.Get("Link"), "<"+path+">; rel=preload") {
		t.Fatalf("%d %v %.2000s", answer.StatusCode, answer.Header, form)
	}
	for name, want := range map[string]string{
		"Content-Security-Policy": "default-src 'none'; connect-src 'self'; frame-ancestors 'none'", "X-Content-Type-Options": "nosniff", "Referrer-Policy": "no-referrer",
	} {
		if got := answer.Header.Get(name); got != want {
			t.Errorf("%s: %s", name, got)
		}
	}
	unpacked := func(accepts string) string {
		answer, text := do(t, s, "GET", path, "", "Accept-Encoding", accepts)
		var in io.Reader = strings.NewReader(text)
		switch c := answer.Header.Get("Content-Encoding"); c {
		case "br":
			in = brotli.NewReader(in)
		case "gzip":
			if in, err = gzip.NewReader(in); err != nil {
				t.Fatal(err)
			}
		}
		plain, err := io.ReadAll(in)
		if err != nil || !bytes.Equal(plain, program) || !strings.Contains(answer.Header.Get("Cache-Control"), "immutable") {
			t.Errorf("%s: %v, %d bytes, %v", accepts, err, len(plain), answer.Header)
		}
		return answer.Header.Get("Content-Encoding")
	}
	if got := unpacked("gzip, deflate, br"); got != "gzip" {
		t.Errorf("before Brotli compression, the encoding is %q", got)
	}
	s.page.compressBrotli(t.Context(), s.cfg.Dir, s.cfg.Log)
	if got := unpacked("gzip, deflate, br"); got != "br" {
		t.Errorf("after Brotli compression, the encoding is %q", got)
	}
	if got := unpacked("gzip, br;q=0"); got != "gzip" {
		t.Errorf("a client that refuses Brotli got %q", got)
	}
	if _, whole := do(t, s, "GET", "/checker.html", ""); whole != string(smallPage(t, program)) {
		t.Error("the downloadable page differs from the page that was built")
	}
	for _, page := range []string{"", "<html>", strings.Replace(string(smallPage(t, program)), "H4sI", "AAAA", 1)} {
		if _, err := parsePage([]byte(page)); fault.Code(err) != "page_form" {
			t.Errorf("%.20q: %v", page, err)
		}
	}
}

// The cached governance proof survives a restart and is verified again, because the disk is not trusted.
func TestThePolicyIsKept(t *testing.T) {
	t.Parallel()
	var asked atomic.Int64
	dir, node := t.TempDir(), fakeNode(t, oneCar(t, &asked))
	s := newSite(t, dir, node)
	if answer, text := do(t, s, "POST", "/proof", asks(carVIN, secret)); answer.StatusCode != 200 {
		t.Fatal(text)
	}
	kept := filepath.Join(dir, governanceFile)
	data, err := os.ReadFile(kept)
	if err != nil || bytes.Contains(data, []byte(carVIN)) {
		t.Fatalf("the governance proof was not stored, or includes a vehicle's history: %v", err)
	}
	known := s.trust.known.Load()
	if again := newSite(t, dir).trust.known.Load(); again.size != known.size || again.records == 0 || len(again.nodes) != len(known.nodes) {
		t.Errorf("after a restart: %+v, before it %+v", again, known)
	}
	if err := os.WriteFile(kept, data[:len(data)/2], 0o600); err != nil {
		t.Fatal(err)
	}
	s = newSite(t, dir)
	if _, text := do(t, s, "GET", "/trust.policy", ""); text != string(testdata(t, "example.policy")) || s.trust.known.Load().records != 0 {
		t.Errorf("the site trusted a corrupt file: %s", text)
	}
	forged := bytes.Replace(data, []byte("assoc.example"), []byte("assoc.exampel"), 1)
	if err := s.trust.learn(forged); bytes.Equal(forged, data) || err == nil || s.trust.known.Load().records != 0 {
		t.Errorf("a forged history was accepted: %v", err)
	}
}

// A renewed certificate is served without a restart, and requests in progress complete during shutdown.
func TestServing(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	cert, key := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	if _, err := CertFiles(cert, key); fault.Code(err) != "tls_cert" {
		t.Errorf("without files: %v", err)
	}
	write := func(serial int64) {
		c, k := selfSigned(t, serial)
		if err := os.WriteFile(key, k, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(cert, c, 0o600); err != nil {
			t.Fatal(err)
		}
		at := time.Unix(1_700_000_000+serial, 0)
		if err := os.Chtimes(cert, at, at); err != nil {
			t.Fatal(err)
		}
	}
	write(1)
	secure, err := CertFiles(cert, key)
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	s := newSite(t, dir)
	go func() { ended <- s.Serve(ctx, l, secure) }()
	for serial := range int64(3) {
		if serial > 0 {
			write(serial)
		}
		client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}} // a test's own certificate
		answer, err := client.Get("https://" + l.Addr().String() + "/healthz")
		if err != nil {
			t.Fatal(err)
		}
		answer.Body.Close()
		client.CloseIdleConnections()
		if got := answer.TLS.PeerCertificates[0].SerialNumber.Int64(); got != max(serial, 1) || answer.Header.Get("Strict-Transport-Security") == "" {
			t.Errorf("certificate %d is served, not %d", got, serial)
		}
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// Certificates are requested only for the site's own name.
func TestNoCertificateForOthers(t *testing.T) {
	t.Parallel()
	var asked atomic.Int64
	authority := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		http.Error(w, "", http.StatusTeapot)
	}))
	defer authority.Close()
	secure, _ := newSite(t, t.TempDir()).Automatic("check.example", authority.URL)
	for name, want := range map[string]int64{"other.example": 0, "check.example": 1} {
		before := asked.Load()
		if _, err := secure.GetCertificate(&tls.ClientHelloInfo{ServerName: name, SupportedProtos: []string{"h2"}}); err == nil || min(asked.Load()-before, 1) != want {
			t.Errorf("for %s: %v, the authority was asked %d times", name, err, asked.Load()-before)
		}
	}
}
