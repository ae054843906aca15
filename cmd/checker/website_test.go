//go:build !js

package main

import (
	"bytes"
	"crypto/tls"
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/node/web"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer/buyertest"
)

var secret = bytes.Repeat([]byte{0xfb}, 32)

// website runs `milepost web` with a node that serves one proof file to holders of the secret. It records the
// requested URLs.
type website struct {
	url  string
	car  buyertest.Case
	site *web.Site

	mu  sync.Mutex
	log []string
}

func openWebsite(t testing.TB) *website {
	t.Helper()
	html, err := built()
	if err != nil {
		t.Fatal(err)
	}
	policy, err := verify.ParsePolicy([]byte(buyertest.Policy()))
	if err != nil {
		t.Fatal(err)
	}
	id, err := certs.NewTLSIdentity(bytes.Repeat([]byte{7}, 32))
	if err != nil {
		t.Fatal(err)
	}
	s := &website{car: buyertest.Cases()[0]}
	node := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Milepost-Grant "+base64.StdEncoding.EncodeToString(secret) {
			w.WriteHeader(http.StatusForbidden)
			fmt.Fprint(w, `{"code":"grant_expired","error":"the grant has expired"}`)
			return
		}
		w.Write(s.car.File)
	}))
	node.Listener = tls.NewListener(node.Listener, certs.ServerConfig(id, func(_, _ string) error { return nil }, "http/1.1"))
	node.Start()
	t.Cleanup(node.Close)

	site, err := web.New(web.Config{Page: html, Policy: policy, Dir: t.TempDir(), Now: func() time.Time { return s.car.Now },
		Nodes: []web.Node{{Address: node.Listener.Addr().String(), Pin: id.Pin()}}})
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s.url = "http://" + l.Addr().String()
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		s.log = append(s.log, r.Method+" "+r.URL.RequestURI())
		s.mu.Unlock()
		site.Handler().ServeHTTP(w, r)
	})}
	go server.Serve(l)
	t.Cleanup(func() { server.Close() })
	s.site = site
	return s
}

// link returns a URL as printed by `milepost access grant --link`.
func (s *website) link(secret []byte) string {
	return s.url + "/#" + s.car.VIN + "." + base64.RawURLEncoding.EncodeToString(secret)
}

// A buyer opens the seller's link, types the VIN and gets the verdict, using only the keyboard.
func TestALinkOnAPhone_Long(t *testing.T) {
	t.Parallel()
	b := openBrowser(t)
	s := openWebsite(t)
	p := b.open(s.link(secret), 390, clockAt(s.car.Now))
	if at := p.eval(`document.getElementById("proof").files.length > 0 && document.activeElement.id`); at != "vin" {
		t.Errorf("the focus is on %s, not on the VIN", at)
	}
	if text := p.eval(`document.querySelector("main").innerText`); !strings.Contains(text, "First, enter the VIN") ||
		strings.Contains(text, "Careful") || strings.Contains(text, s.car.VIN) {
		t.Errorf("the first screen is not neutral: %s", text)
	}
	p.screen("vin-first", 390, 844)
	p.press(strings.Split(strings.ToLower(s.car.VIN), "")...)
	p.press("Enter")
	if got := p.eval(`document.querySelector("#answer h1")?.textContent.startsWith("Yes") && document.title`); got != "Yes, if the dashboard shows 84210 km or more." {
		t.Errorf("the answer is %s", got)
	}
	names := p.eval(`[...document.querySelectorAll("#answer [role=img]")].map((e) => e.getAttribute("aria-label")).join("; ")`)
	if names != "84,210; Mileage from 12 km in June 2019 to 84,210 km in May 2026, without a decrease" {
		t.Errorf("unexpected accessible names of the graphics: %s", names)
	}

	b.open(s.link(bytes.Repeat([]byte{1}, 32)), 390).expect("This link does not open the car's file.", "The link has expired.")
	b.open(s.link(secret[:20]), 390).expect("This link does not open the car's file.", "The link may be incomplete")
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, asked := range s.log {
		if strings.Contains(asked, s.car.VIN) || strings.Contains(asked, base64.RawURLEncoding.EncodeToString(secret)[:8]) {
			t.Errorf("the website's log has %s", asked)
		}
	}
}

// With MILEPOST_TEST_SPEED set, TestSpeed measures the load times in docs/reference/performance.md. It uses Chrome's
// two 4G profiles, with the slow profile emulated as in Lighthouse.
func TestSpeed(t *testing.T) {
	if os.Getenv("MILEPOST_TEST_SPEED") == "" {
		t.Skip("MILEPOST_TEST_SPEED=1 measures how long a phone waits for the answer")
	}
	s := openWebsite(t)
	s.site.Pack(t.Context())
	const watch = `addEventListener("DOMContentLoaded", () => { window.form = performance.now(); });
		new MutationObserver(() => { if (document.querySelector("#answer h1")) window.answered ??= performance.now(); }).observe(document, { childList: true, subtree: true })`
	for _, line := range []struct {
		name              string
		latency, down, up int // milliseconds, and bits per second
	}{{"slow 4G", 150, 1_600_000, 750_000}, {"fast 4G", 165, 9_000_000, 1_500_000}} {
		b := openBrowser(t) // with an empty cache
		limits := map[string]any{"offline": false, "latency": line.latency, "downloadThroughput": line.down / 8, "uploadThroughput": line.up / 8}
		for _, visit := range []string{"first", "second", "third"} {
			p := b.openOver(limits, s.link(secret), 390, clockAt(s.car.Now), watch).skipVIN()
			p.eval(`window.answered`)
			t.Logf("%s, %s visit: form shown after %s s, verdict after %s s; downloads: %s", line.name, visit, p.eval(`(window.form / 1000).toFixed(1)`), p.eval(`(window.answered / 1000).toFixed(1)`),
				p.eval(`performance.getEntries().filter((e) => e.transferSize).map((e) => e.name.split("/").pop().slice(0, 12) + " " + e.transferSize + " until " + (e.responseEnd / 1000).toFixed(1)).join(", ")`))
			p.eval(`(() => { window.answered = null; window.began = performance.now() })() || "asked again"`)
			p.eval(typed(s.car.VIN))
			p.eval(`document.querySelector("#form button").click() || "clicked"`)
			t.Logf("  once loaded: %s ms", p.eval(`window.answered && Math.round(window.answered - window.began)`))
		}
	}
}
