package demo

import (
	"context"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node/cluster"
)

// The details printed by the demo give access to its desk. One vehicle shows a recall, and two cases are open.
func TestDesk(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("under the race detector, which runs with -short, it takes a minute")
	}
	dir := t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	r, w := io.Pipe()
	done := make(chan error, 1)
	go func() {
		err := Desk(ctx, filepath.Join(dir, "demo"), nil, w)
		w.CloseWithError(io.EOF)
		done <- err
	}()
	t.Cleanup(func() {
		cancel()
		go io.Copy(io.Discard, r)
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	printed := regexp.MustCompile(`(?s)(http://localhost:\d+)\n.*E-mail +(\S+)\nPassword +([^\n]+)\n.*Code +(\d{6})`)
	says, part := "", make([]byte, 1024)
	for !printed.MatchString(says) {
		n, err := r.Read(part)
		if says += string(part[:n]); err != nil {
			t.Fatalf("%v after %q", err, says)
		}
	}
	m := printed.FindStringSubmatch(says)

	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	browser := &http.Client{Jar: jar, Timeout: time.Minute}
	resp, err := browser.PostForm(m[1]+"/signin", url.Values{"email": {m[2]}, "password": {m[3]}, "code": {m[4]}, "next": {"/cars/VF1SAMPLE9E000001"}})
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	page, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	for _, what := range []string{"Renault Scenic", "Open recalls", "26V-014", "powertrain"} {
		if !strings.Contains(string(page), what) {
			t.Errorf("%q is not on the card: %s", what, page)
		}
	}

	resp, err = browser.Get(m[1] + "/cases")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if page, err = io.ReadAll(resp.Body); err != nil {
		t.Fatal(err)
	}
	for _, what := range []string{"Waiting for you: 1", "Others must act: 1"} {
		if !strings.Contains(string(page), what) {
			t.Errorf("%q is not among the cases: %s", what, page)
		}
	}

	cl, err := cluster.LoadCluster(filepath.Join(dir, "demo", "cluster.toml"))
	if err != nil {
		t.Fatal(err)
	}
	c, err := cl.Dial(t.Context(), "dealer.example/lyon", "", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	var kinds []string
	for _, vin := range []string{"VF1SAMPLE9E000001", "WBASAMPLE7E000002"} {
		ans, err := c.CasesAbout(t.Context(), vin)
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range ans.Cases {
			kinds = append(kinds, s.Kind)
		}
	}
	for _, kind := range []string{"dispute", "warranty"} {
		if !slices.Contains(kinds, kind) {
			t.Errorf("no case of %s is open with the garage: %v", kind, kinds)
		}
	}
}
