package attest_test

import (
	"context"
	"encoding/json"
	"errors"
	"math/big"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rfc3161"
	"github.com/milepost-log/milepost/internal/rfc3161/tsatest"
	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/attest"
	"github.com/milepost-log/milepost/verify"
)

func stampedLog(t *testing.T) (*testLog, stamp.Authority, *tsatest.Authority) {
	server := tsatest.Start(t, tsatest.Options{})
	authority := stamp.Authority{Name: "tsa.example", Anchor: server.Root, URL: server.URL, Interval: time.Hour}
	return newLog(t, authority.String()+"\n"), authority, server
}

func (l *testLog) stored() []attest.Entry {
	page, err := l.List("tsa.example", 0)
	must(l.t, err)
	return page.Entries
}

func (l *testLog) publishedText() (text []byte) {
	must(l.t, l.Heads.View(func(h *heads.Head) error {
		text = []byte((&verify.Checkpoint{Origin: l.Origin, Size: h.Size, Root: h.View.Root}).Text())
		return nil
	}))
	return text
}

// A record is dated by the first timestamp after it, not by the time of the proof.
func TestRecordsGetTheirEarliestTimestamp(t *testing.T) {
	t.Parallel()
	l, authority, _ := stampedLog(t)
	for range 2 {
		must(t, l.Stamp(authority, l.grow(1)))
	}
	l.grow(1)
	f := l.prove()
	found, entries := l.evidence(f), f.History(f.Subject).Entries
	if len(found.Timestamps) != 2 || found.Seal != nil || len(l.stored()) != 2 {
		t.Fatalf("%+v, stored %v", found, l.stored())
	}
	for i, stored := range l.stored() {
		if got := found.Timestamps[entries[i].Index].Time; got.UnixMilli() != stored.Time {
			t.Errorf("record %d is dated %v, want %v", i, got, time.UnixMilli(stored.Time))
		}
	}

	// The next timestamp dates the remaining record through a bridge.
	must(t, l.Stamp(authority, l.grow(1)))
	bridge, err := l.Bridge(t.Context(), f.TLogProof)
	must(t, err)
	f.Bridges = append(f.Bridges, bridge)
	if found := l.evidence(f); len(found.Timestamps) != 3 || found.Seal == nil {
		t.Errorf("after a refresh: %+v", found)
	}
}

func TestRejectedAuthorities(t *testing.T) {
	t.Parallel()
	l, authority, server := stampedLog(t)
	size := l.grow(1)
	foreign := authority
	foreign.URL = tsatest.Start(t, tsatest.Options{}).URL
	nodetest.WantCode(t, l.Stamp(foreign, size), "timestamp_foreign")

	replay := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		request, _ := rfc3161.Request(l.publishedText(), big.NewInt(1))
		response, _ := server.Reply(r.Context(), request)
		w.Write(response)
	}))
	defer replay.Close()
	foreign.URL = replay.URL
	nodetest.WantCode(t, l.Stamp(foreign, size), "timestamp_bad")

	l.skew.Store(int64(-time.Hour))
	nodetest.WantCode(t, l.Stamp(authority, size), "timestamp_clock")
	l.skew.Store(int64(time.Hour))
	nodetest.WantCode(t, l.Stamp(authority, l.grow(1)), "timestamp_clock")
	if stored := l.stored(); len(stored) > 0 {
		t.Errorf("stored %v", stored)
	}
}

// A late timestamp of an old checkpoint, which anyone can obtain, must not hide an earlier timestamp.
func TestArchiveRetainsOnlyEarliestTimestamps(t *testing.T) {
	t.Parallel()
	l, authority, _ := stampedLog(t)
	for _, e := range [][2]int64{{10, 100}, {15, 900}, {17, 950}, {20, 200}, {18, 800}, {20, 300}, {30, 400}, {30, 350}} {
		must(t, l.Store(authority, uint64(e[0]), e[1], []byte("token")))
	}
	want := []attest.Entry{{Size: 10, Time: 100}, {Size: 20, Time: 200}, {Size: 30, Time: 350}}
	if got := l.stored(); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCopyingFromPeers(t *testing.T) {
	t.Parallel()
	l, authority, server := stampedLog(t)
	size := l.grow(1)
	token := server.Token(l.publishedText())
	copyFrom := func(peer string, token []byte, sizes ...uint64) error {
		return l.CopyFrom(t.Context(), peer, authority, func(_ context.Context, path string) ([]byte, error) {
			if strings.HasPrefix(path, "/v1/timestamps/") {
				return token, nil
			}
			var page attest.Listing
			for _, size := range sizes {
				page.Entries = append(page.Entries, attest.Entry{Size: size, Time: 1}) // the time is a lie
			}
			return json.Marshal(page)
		})
	}
	foreign := tsatest.Start(t, tsatest.Options{}).Token(l.publishedText())
	for code, err := range map[string]error{
		"timestamp_foreign": copyFrom("dishonest", foreign, size),
		"timestamp_bad":     copyFrom("dishonest", token, size-2),
		"timestamp_form":    copyFrom("dishonest", token, 0),
	} {
		if fault.Code(err) != code || len(l.stored()) > 0 {
			t.Errorf("want code %q, got %v; stored %v", code, err, l.stored())
		}
	}
	must(t, copyFrom("ahead", token, size+2)) // not a fault: this node may be lagging
	must(t, copyFrom("honest", token, size))
	if stored := l.stored(); len(stored) != 1 || stored[0].Time == 1 {
		t.Fatalf("stored %v", stored)
	}

	// A corrupt token is left out of files, and is replaced by a peer's copy.
	must(t, l.Heads.DB.Update(func(tx *bolt.Tx) error {
		key, value := tx.Bucket(heads.TimestampsBucket).Cursor().First()
		return tx.Bucket(heads.TimestampsBucket).Put(key, slices.Clone(value[:len(value)-1]))
	}))
	if found := l.evidence(l.prove()); len(found.Timestamps) != 0 {
		t.Errorf("with a corrupt token: %+v", found)
	}
	must(t, copyFrom("another", token, size))
	if found := l.evidence(l.prove()); len(found.Timestamps) != 1 {
		t.Errorf("after the repair: %+v", found)
	}
}

// A long history has more timestamps than a checkpoint has space for. Its records then share later timestamps.
func TestLongHistoryStaysWithinLimits(t *testing.T) {
	t.Parallel()
	l, authority, _ := stampedLog(t)
	for range 30 {
		must(t, l.Stamp(authority, l.grow(4)))
	}
	l.grow(1)
	f := l.prove()
	lines, found := strings.Count(string(f.TLogProof), stamp.KeyPrefix), l.evidence(f)
	if lines != 24 || len(found.Timestamps) != 120 {
		t.Errorf("%d lines date %d records", lines, len(found.Timestamps))
	}

	// With the largest tokens and more records, the checkpoint is nearly full but still valid.
	for i := range int64(12) {
		must(t, l.Store(authority, l.grow(20), time.Now().UnixMilli()+1000*i, make([]byte, rfc3161.MaxToken)))
	}
	proof, err := verify.ParseTLogProof(l.prove().TLogProof)
	must(t, err)
	if size := len(proof.Checkpoint); size < verify.MaxCheckpoint/2 {
		t.Errorf("the checkpoint has only %d bytes, so the test does not reach the limits", size)
	}
}

// Every visit of twenty years retains its own timestamp. The larger tokens need the space of a second checkpoint.
func TestTwentyYearlyVisits(t *testing.T) {
	t.Parallel()
	for _, padding := range []int{4500, 10_500} { // tokens of about 6 and 12 kB
		server := tsatest.Start(t, tsatest.Options{Padding: padding, Status: http.StatusCreated})
		authority := stamp.Authority{Name: "tsa.example", Anchor: server.Root, URL: server.URL, Interval: time.Hour}
		l := newLog(t, authority.String()+"\n")
		for range 20 {
			must(t, l.Stamp(authority, l.grow(3)))
		}
		f, stored := l.prove(), l.stored()
		found := l.evidence(f)
		for i, entry := range f.History(f.Subject).Entries {
			if got := found.Timestamps[entry.Index].Time; got.UnixMilli() != stored[i/3].Time {
				t.Fatalf("with %d bytes of padding, visit %d is dated %v", padding, i/3, got)
			}
		}
		if len(f.Bridges) != padding/10_000 {
			t.Errorf("%d bridges with %d bytes of padding", len(f.Bridges), padding)
		}
		verifyWithReleases(t, l, f)
	}
}

// verifyWithReleases runs the verifiers that `make verifiers` supplies. Those that know timestamps must find them all.
func verifyWithReleases(t *testing.T, l *testLog, f *verify.File) {
	file, policy := filepath.Join(t.TempDir(), "car.mileproof"), filepath.Join(t.TempDir(), "trust.policy")
	must(t, errors.Join(os.WriteFile(file, f.Bytes(), 0o600), os.WriteFile(policy, []byte(l.policy.Text()), 0o600)))
	for program := range strings.FieldsSeq(os.Getenv("MILEPOST_TEST_VERIFIERS")) {
		output, err := exec.CommandContext(t.Context(), program, "verify", file, "--policy", policy).CombinedOutput()
		if text := string(output); err != nil || strings.Contains(text, "Timestamps:") && !strings.Contains(text, "60 of 60") {
			t.Errorf("%s: %v\n%s", program, err, output)
		}
	}
}

func TestWarningBeforeAnAnchorExpires(t *testing.T) {
	t.Parallel()
	l, authority, _ := stampedLog(t)
	for days, want := range map[time.Duration]int{61: 0, 59: 1, -1: 1} {
		l.skew.Store(int64(time.Until(authority.Anchor.NotAfter) - days*24*time.Hour))
		if got := l.Warnings(); len(got) != want || want > 0 && fault.Code(got[0]) != "timestamp_anchor" {
			t.Errorf("%d days before the expiry: %v", days, got)
		}
	}
}
