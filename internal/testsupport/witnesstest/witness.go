package witnesstest

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/verify"
)

// Witness is a running witness for one log.
type Witness struct {
	URL string
	Key certs.Signer

	gap time.Duration

	mu       sync.Mutex
	logKeys  []certs.Verifier
	latest   verify.Checkpoint
	signed   []byte // the latest checkpoint with its signatures
	previous time.Time
	statuses map[int]int
}

// Start runs a witness until the test ends. It refuses a request that arrives less than gap after the previous one.
func Start(t testing.TB, name string, gap time.Duration, logKeys ...string) *Witness {
	seed := sha256.Sum256([]byte(name))
	key, err := certs.NewCosigner(name, seed[:], time.Now)
	if err != nil {
		t.Fatal(err)
	}
	w := &Witness{Key: key, gap: gap, statuses: map[int]int{}}
	w.Trust(t, logKeys...)
	server := httptest.NewServer(w)
	t.Cleanup(server.Close)
	w.URL = server.URL
	return w
}

// Trust replaces the log's keys.
func (w *Witness) Trust(t testing.TB, vkeys ...string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.logKeys = nil
	for _, vkey := range vkeys {
		key, err := certs.ParseVKey(vkey)
		if err != nil {
			t.Fatal(err)
		}
		w.logKeys = append(w.logKeys, key)
	}
}

// Responses returns how many submissions got an HTTP status.
func (w *Witness) Responses(status int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.statuses[status]
}

// ServeHTTP implements C2SP tlog-witness.
func (w *Witness) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case r.Method == http.MethodPost && r.URL.Path == "/add-checkpoint":
		status, response := w.add(string(body))
		w.statuses[status]++
		out.WriteHeader(status)
		io.WriteString(out, response)
	case w.signed != nil && r.URL.Path == fmt.Sprintf("/%x/checkpoint", sha256.Sum256([]byte(w.latest.Origin))):
		out.Write(w.signed)
	default:
		http.NotFound(out, r)
	}
}

func (w *Witness) add(body string) (status int, response string) {
	if time.Since(w.previous) < w.gap {
		return http.StatusTooManyRequests, ""
	}
	w.previous = time.Now()
	head, signed, _ := strings.Cut(body, "\n\n")
	checkpoint, note, err := verify.ParseCheckpoint([]byte(signed))
	if err != nil {
		return http.StatusBadRequest, ""
	}
	if !slices.ContainsFunc(w.logKeys, func(key certs.Verifier) bool {
		return slices.ContainsFunc(note.Sigs, func(sig certs.Sig) bool { return key.Verify([]byte(note.Text), sig.Bytes) })
	}) {
		return http.StatusForbidden, ""
	}
	lines := strings.Split(head, "\n")
	if lines[0] != fmt.Sprint("old ", w.latest.Size) {
		return http.StatusConflict, fmt.Sprintln(w.latest.Size)
	}
	proof := make(tlog.TreeProof, len(lines)-1)
	for i, line := range lines[1:] {
		hash, _ := base64.StdEncoding.DecodeString(line)
		copy(proof[i][:], hash)
	}
	if w.latest.Size > 0 &&
		tlog.CheckTree(proof, int64(checkpoint.Size), checkpoint.Root, int64(w.latest.Size), w.latest.Root) != nil {
		return http.StatusUnprocessableEntity, ""
	}
	sig, err := w.Key.Sign([]byte(note.Text))
	if err != nil {
		return http.StatusInternalServerError, ""
	}
	w.latest, w.signed = *checkpoint, []byte(signed+sig.Line())
	return http.StatusOK, sig.Line()
}
