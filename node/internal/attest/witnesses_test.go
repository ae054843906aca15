package attest_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/verify"
)

// respondFunc writes a simulated witness's response. The argument sign returns its cosignature line for a timestamp.
type respondFunc func(w http.ResponseWriter, sign func(unixSeconds uint64) string)

func honest(w http.ResponseWriter, sign func(uint64) string) { io.WriteString(w, sign(1)) }

// witnessedLog returns a log with one simulated witness. The real litewitness is tested in node/thirdparty.
func witnessedLog(t *testing.T, respond respondFunc) (*testLog, certs.Signer) {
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

// Another node submits a later checkpoint first, so the file needs a bridge to that checkpoint.
func TestOvertakenCheckpointGetsBridge(t *testing.T) {
	t.Parallel()
	// A proof waits only briefly, so a very slow machine may need another attempt with a new log.
	nodetest.Eventually(t, "a witnessed file", func() bool {
		var ahead atomic.Uint64
		asked, grown := make(chan struct{}), make(chan struct{})
		l, _ := witnessedLog(t, func(w http.ResponseWriter, sign func(uint64) string) {
			if size := ahead.Swap(0); size > 0 {
				w.WriteHeader(http.StatusConflict)
				fmt.Fprintln(w, size)
				close(asked)
				return
			}
			honest(w, sign)
		})
		ahead.Store(l.grow(1) + 2) // the next batch has one record and a seal
		go func() {
			defer close(grown)
			<-asked
			l.grow(1)
		}()
		f := l.prove()
		<-grown
		witnessed := l.evidence(f).Witnessed() == 1
		if witnessed && (len(f.Bridges) != 1 || len(l.failures()) > 0) {
			t.Errorf("%d bridges, failures %q", len(f.Bridges), l.failures())
		}
		return witnessed
	})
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
