package attest_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/stamp"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/internal/witnessing"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/attest"
	"github.com/milepost-log/milepost/verify"
)

// respondFunc writes a simulated witness's response. The argument sign returns its cosignature line for a timestamp.
type respondFunc func(w http.ResponseWriter, sign func(unixSeconds uint64) string)

func honest(w http.ResponseWriter, sign func(uint64) string) { io.WriteString(w, sign(1)) }

// witnessedLog returns a log with one simulated witness, which is asked every 20 ms. The policy has no submission key,
// like that of an earlier version. The real litewitness is tested in node/thirdparty.
func witnessedLog(t *testing.T, respond respondFunc) (*testLog, certs.Signer) {
	l, key := newWitnessedLog(t, respond)
	l.submitEvery(20 * time.Millisecond)
	return l, key
}

func (l *testLog) submitEvery(interval time.Duration) {
	l.SetInterval(interval)
	l.lead()
}

func newWitnessedLog(t *testing.T, respond respondFunc) (*testLog, certs.Signer) {
	key, err := certs.NewCosigner("notary.example", make([]byte, certs.SeedSize), time.Now)
	must(t, err)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		parts := strings.Split(string(body), "\n\n")
		if r.URL.Path != "/prefix/add-checkpoint" || len(parts) != 3 || strings.Count(parts[2], "\n") != 1 {
			t.Errorf("want a checkpoint with only the log's signature, got %s %s", r.URL, body)
			return
		}
		respond(w, func(at uint64) string {
			sig, _ := key.(certs.Cosigner).SignAt([]byte(parts[1]+"\n"), at)
			return sig.Line()
		})
	}))
	t.Cleanup(server.Close)
	return newLog(t, "witness notary "+key.VKey()+" "+server.URL+"/prefix/\n"), key
}

// witnessed repeats a proof until the witness has signed it, because a proof waits only briefly.
func (l *testLog) witnessed() (f *verify.File) {
	nodetest.Eventually(l.t, "a witnessed file", func() bool {
		f = l.prove()
		return l.evidence(f).Witnessed() == 1
	})
	return f
}

func TestCosignatureIsAddedOnce(t *testing.T) {
	t.Parallel()
	var requests atomic.Int64
	l, key := witnessedLog(t, func(w http.ResponseWriter, sign func(uint64) string) {
		requests.Add(1)
		io.WriteString(w, sign(1)+sign(2))
	})
	l.grow(1)
	for range 3 {
		if f := l.witnessed(); len(f.Bridges) > 0 {
			t.Error("a witnessed checkpoint needs no bridge")
		}
	}
	if n := requests.Load(); n != 1 {
		t.Errorf("%d requests for one checkpoint", n)
	}
	// A dishonest leader publishes the witness's line itself. A second line would invalidate the file.
	l.grow(1, key)
	nodetest.Eventually(t, "a second request", func() bool { return l.evidence(l.prove()) != nil && requests.Load() == 2 })
	l.evidence(l.prove())
}

// Other nodes get in first, as nodes of an earlier version do during an upgrade.
func TestLostRacesAreNoFailure(t *testing.T) {
	t.Parallel()
	var requests atomic.Int64
	l, _ := newWitnessedLog(t, func(w http.ResponseWriter, sign func(uint64) string) {
		if n := requests.Add(1); n <= 6 {
			w.WriteHeader(http.StatusConflict)
			fmt.Fprintln(w, n)
			return
		}
		honest(w, sign)
	})
	l.grow(8)
	l.submitEvery(20 * time.Millisecond)
	if l.witnessed(); len(l.failures()) > 0 || len(l.Warnings()) > 0 {
		t.Errorf("failures %q, warnings %v", l.failures(), l.Warnings())
	}
}

func TestRetryAfterIsHonoured(t *testing.T) {
	t.Parallel()
	var requests atomic.Int64
	l, _ := witnessedLog(t, func(w http.ResponseWriter, _ func(uint64) string) {
		requests.Add(1)
		w.Header().Set("Retry-After", "600")
		w.WriteHeader(http.StatusTooManyRequests)
	})
	l.grow(1)
	nodetest.Eventually(t, "a warning", func() bool { return len(l.Warnings()) == 1 })
	for range 10 {
		l.grow(1)
		l.prove()
	}
	if wait := l.Report("").Witnesses["notary"].Wait; requests.Load() != 1 || wait < 540_000 {
		t.Errorf("%d requests, and the next in %d ms", requests.Load(), wait)
	}
}

// follow gives the node a leader's report about its witness.
func (l *testLog) follow(witness attest.WitnessReport) {
	report, err := json.Marshal(attest.Report{Witnesses: map[string]attest.WitnessReport{"notary": witness}})
	must(l.t, err)
	l.Follow(report)
}

func (l *testLog) lead() {
	var running sync.WaitGroup
	running.Go(func() { l.RunWitnesses(l.t.Context()) })
	l.t.Cleanup(running.Wait)
}

func TestNewLeaderReportsAPauseUntilANewTrial(t *testing.T) {
	t.Parallel()
	l, _ := newWitnessedLog(t, honest)
	l.grow(1)
	hostile := attest.Failure{Code: "made_up", Message: "status 429\x1b\n" + strings.Repeat("x", 5000)}
	l.follow(attest.WitnessReport{Wait: 600_000, Lagging: true, Failure: hostile})
	l.lead()
	nodetest.Eventually(t, "the previous leader's failure", func() bool { return len(l.Warnings()) == 1 })
	warning := l.Warnings()[0]
	if text := warning.Error(); fault.Code(warning) != "outside_refused" || len(text) > 400 ||
		!strings.Contains(text, "status 429  x") || !strings.Contains(text, "next attempt at") {
		t.Errorf("warning %q [%s]", text, fault.Code(warning))
	}
	if passed := l.Report("").Witnesses["notary"]; passed.Failure.Code != "outside_refused" || passed.Wait < 540_000 {
		t.Errorf("the followers get %+v", passed)
	}

	trial := witnessing.Trial{Name: "notary", Size: 1, Time: time.Now()}
	next, err := verify.ParsePolicy([]byte(l.policy.Text() + trial.String() + "\n"))
	must(t, err)
	l.next.Store(next)
	nodetest.Eventually(t, "the end of the pause", func() bool {
		return len(l.Warnings()) == 0 && l.Report("").Witnesses["notary"].Wait < 10_000
	})
}

func TestConflictOutlastsANewLeadersFirstRequest(t *testing.T) {
	t.Parallel()
	var requests atomic.Int64
	l, _ := newWitnessedLog(t, func(w http.ResponseWriter, _ func(uint64) string) {
		requests.Add(1)
		w.WriteHeader(http.StatusConflict)
		io.WriteString(w, "1000000\n")
	})
	l.grow(1)
	l.SetInterval(time.Hour)
	l.follow(attest.WitnessReport{Lagging: true, Failure: attest.Failure{Code: "witness_conflict"}})
	l.lead()
	nodetest.Eventually(t, "a response", func() bool { return requests.Load() == 1 && !l.Report("").Witnesses["notary"].Busy })
	if warnings := l.Warnings(); len(warnings) != 1 || fault.Code(warnings[0]) != "witness_conflict" {
		t.Errorf("warnings %v", warnings)
	}
}

// The witness may be asked only once during this test.
func TestProofUnderAnEarlierWitnessedCheckpoint(t *testing.T) {
	t.Parallel()
	l, _ := newWitnessedLog(t, honest)
	witnessed := l.grow(1)
	l.submitEvery(time.Hour)
	l.witnessed()
	wantProof := func(what string, size uint64, witnesses int) {
		t.Helper()
		f := l.prove()
		seal, err := verify.ParseSeal(f.Seal)
		if must(t, err); seal.Index+1 != size || l.evidence(f).Witnessed() != witnesses {
			t.Errorf("%s: seal %d with %d witnesses", what, seal.Index, l.evidence(f).Witnessed())
		}
	}
	current := l.growVehicle(nodetest.VIN(2), 1)
	wantProof("after another vehicle's record", witnessed, 1)
	l.skew.Store(int64(5 * time.Minute))
	wantProof("five minutes later", current, 0)
	l.skew.Store(0)
	wantProof("after the vehicle's own record", l.grow(1), 0)
}

func TestFollowerVerifiesTheLeadersCosignatures(t *testing.T) {
	t.Parallel()
	l, key := newWitnessedLog(t, honest)
	l.grow(1)
	l.SetInterval(time.Millisecond)
	var published string
	must(t, l.Heads.View(func(h *heads.Head) error {
		published = string(h.Note)
		return nil
	}))
	genuine, err := key.Sign(l.publishedText())
	must(t, err)
	forged, err := key.Sign([]byte((&verify.Checkpoint{Origin: l.Origin, Size: 1}).Text()))
	must(t, err)
	junk := (&stamp.Line{Authority: "tsa.example"}).Sig().Line() // would cause a warning
	for _, c := range []struct {
		checkpoint string
		witnessed  int
	}{
		{published + forged.Line(), 0},
		{string(l.publishedText()) + "\n" + genuine.Line(), 0}, // without a quorum
		{published + junk + genuine.Line(), 1},
	} {
		report, err := json.Marshal(attest.Report{Checkpoints: []string{c.checkpoint}})
		must(t, err)
		if l.Follow(report); l.evidence(l.prove()).Witnessed() != c.witnessed {
			t.Errorf("want %d witnesses after %.200q", c.witnessed, c.checkpoint)
		}
	}
	if copied := l.Report("").Checkpoints; len(copied) != 1 || strings.Contains(copied[0], junk) {
		t.Errorf("copied %.200q", copied)
	}
}

// A witness has signed a larger tree than the leader has, as after a forged submission or a loss of records.
func TestWitnessAheadOfTheLog(t *testing.T) {
	t.Parallel()
	l, _ := witnessedLog(t, func(w http.ResponseWriter, _ func(uint64) string) {
		w.WriteHeader(http.StatusConflict)
		io.WriteString(w, "1000000\n")
	})
	l.grow(1)
	if l.evidence(l.prove()).Witnessed() != 0 {
		t.Error("the file counts as witnessed")
	}
	nodetest.Eventually(t, "a conflict", func() bool { return slices.Contains(l.failures(), "witness_conflict") })
}

func TestFailingWitness(t *testing.T) {
	t.Parallel()
	status := func(code int, body string) respondFunc {
		return func(w http.ResponseWriter, _ func(uint64) string) {
			w.Header().Set("Location", "/elsewhere")
			w.WriteHeader(code)
			io.WriteString(w, body)
		}
	}
	for name, c := range map[string]struct {
		respond respondFunc
		code    string
	}{
		"forged line": {func(w http.ResponseWriter, sign func(uint64) string) {
			line := []byte(sign(1))
			copy(line[100:], "AAAAAAAA")
			w.Write(line)
		}, "cosignature"},
		"zero time":       {func(w http.ResponseWriter, sign func(uint64) string) { io.WriteString(w, sign(0)) }, "cosignature"},
		"web page":        {status(http.StatusOK, "<html>"), "cosignature"},
		"endless body":    {status(http.StatusOK, strings.Repeat("x", 1<<20)), "outside_refused"},
		"redirect":        {status(http.StatusTemporaryRedirect, ""), "outside_refused"},
		"unknown key":     {status(http.StatusForbidden, ""), "witness_keys"},
		"wrong URL":       {status(http.StatusNotFound, ""), "witness_keys"},
		"other root":      {status(http.StatusUnprocessableEntity, ""), "witness_conflict"},
		"endless retries": {status(http.StatusConflict, "1\n"), "witness_conflict"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var repaired atomic.Bool
			l, _ := witnessedLog(t, func(w http.ResponseWriter, sign func(uint64) string) {
				if repaired.Load() {
					honest(w, sign)
				} else {
					c.respond(w, sign)
				}
			})
			l.grow(1)
			nodetest.Eventually(t, "a failure with code "+c.code, func() bool {
				if l.evidence(l.prove()).Witnessed() != 0 {
					t.Fatal("the file counts as witnessed")
				}
				return slices.Contains(l.failures(), c.code)
			})
			repaired.Store(true)
			l.witnessed()
		})
	}
}
