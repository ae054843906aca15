//go:build !js

package main

import (
	"encoding/json"
	"html"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/buyer/buyertest"
)

var tags = regexp.MustCompile(`<[^>]*>`)

// The command, the page, the evidence report and a node give the same verdict for the same file, VIN and time.
func TestSameVerdictEverywhere_Long(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	program := filepath.Join(dir, "milepost")
	if out, err := exec.Command("go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", program, "github.com/milepost-log/milepost/cmd/milepost").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	policy := put(t, dir, "trust.policy", []byte(buyertest.Policy()))
	for _, c := range buyertest.Cases() {
		lead := (&buyer.Answer{State: c.State}).Lead()
		want := string(c.State) + ": " + c.Sentence
		same := func(where, state, sentence string) {
			if got := state + ": " + sentence; got != want {
				t.Errorf("%s, %s: got %q, want %q", c.Name, where, got, want)
			}
		}

		args := []string{"verify", put(t, dir, "car.mileproof", c.File), "--policy", policy, "--at", c.Now.Format(time.RFC3339), "--json"}
		if c.VIN != "" {
			args = append(args, "--vin", c.VIN)
		}
		out, _ := exec.Command(program, args...).Output() // a non-zero exit status only means that the file does not verify
		var said struct {
			Answer struct{ State, Sentence string }
		}
		if err := json.Unmarshal(out, &said); err != nil {
			t.Fatalf("%s: %v\n%s", c.Name, err, out)
		}
		same("the command", said.Answer.State, said.Answer.Sentence)

		// For a Yes verdict, the word "Yes" is part of the sentence.
		whole := func(rest string) string {
			if c.State == buyer.Yes {
				return lead + " " + rest
			}
			return rest
		}
		a := check(requestFor(&c))
		same("the page", a.State, whole(a.Rest))

		page, _ := report(requestFor(&c), "car.mileproof")
		_, head, _ := strings.Cut(page, `class="ask"`)
		head, _, _ = strings.Cut(head, "</h2>")
		if text := html.UnescapeString(tags.ReplaceAllString(head, "")); !strings.Contains(plain(text), plain(lead+strings.TrimPrefix(c.Sentence, lead))) {
			t.Errorf("%s, the report: got %q, want %q", c.Name, text, want)
		}

		// A node is queried by VIN rather than with a file, so skip the cases about invalid or outdated files.
		if r := verify.Verify(c.File, c.Options()); r.Genuine && c.VIN != "" && c.Name != "old" {
			b, err := byNode(r, c.Now)
			if err != nil {
				t.Fatal(err)
			}
			same("a node", string(b.State), b.Sentence)
		}
	}
}

// plain strips everything but letters and digits, because a mileage may be drawn as an odometer.
func plain(text string) string { return regexp.MustCompile(`[^A-Za-z0-9]`).ReplaceAllString(text, "") }

// byNode returns the verdict that a member would get from a node for the same records.
func byNode(r *verify.Report, now time.Time) (*buyer.Answer, error) {
	h := client.HistoryAnswer{Subject: r.Subject}
	for i := range r.Results {
		e := &r.Results[i]
		if e.Subject != r.Subject {
			continue
		}
		entry := client.HistoryEntry{Index: e.Index, Time: e.Time, LeafHash: verify.Hex(e.Hash)}
		if e.Record != nil {
			entry.Note = string(e.Record.Note)
		}
		h.Entries = append(h.Entries, entry)
	}
	if r.Withheld == 0 {
		h.Known = &client.KnownAnswer{AsOf: now.UnixMilli(), Rules: r.Found.Rules, Bounds: r.Found.Bounds, Cases: r.Found.Cases, Effects: r.Found.Effects}
		h.Known.Standings = r.Found.Standings
		for hash, marks := range r.Found.Marks {
			for _, m := range marks {
				if m.Code == verify.MarkDisputed {
					h.Known.Disputed = append(h.Known.Disputed, hash)
				}
			}
		}
	}
	m, results, err := h.Mean(0)
	if err != nil {
		return nil, err
	}
	return h.BuyersAnswer(m, results, ""), nil
}
