package outbox

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"mime"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/node/wire"
	"github.com/milepost-log/milepost/record"
)

// Limits of the signing endpoint.
const (
	maxCallers = 64
	maxToken   = 128 // maximum length of an Idempotency-Key, in characters
)

// Listen opens the signing endpoint's port, which must be on loopback. Errors have the code usage or listen.
func Listen(address string) (net.Listener, error) {
	return wire.ListenLocal(address, "--workshop", "only programs on this machine may request signatures")
}

// ReadToken returns the endpoint's bearer token of 64 hex digits, creating the file with mode 0600 if necessary. It
// fails with workshop_token if the file is malformed or accessible to other users.
func ReadToken(path string) (string, error) {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		var secret [32]byte
		rand.Read(secret[:])
		if err := (osDisk{}).mkdir(filepath.Dir(path)); err != nil {
			return "", err
		}
		text := hex.EncodeToString(secret[:])
		return text, put(osDisk{}, path, []byte(text+"\n"))
	}
	if err != nil {
		return "", failed(path, err)
	}
	if mode := info.Mode().Perm(); mode&0o077 != 0 && runtime.GOOS != "windows" {
		return "", fault.New("workshop_token", path,
			fmt.Sprintf("other users can access the token file: its mode is %04o", mode)).
			WithHint("run chmod 600 on the file, or delete it to generate a new token")
	}
	data, err := (osDisk{}).read(path, 256)
	if err != nil {
		return "", err
	}
	text := strings.TrimSpace(string(data))
	if raw, err := hex.DecodeString(text); err != nil || len(raw) != 32 {
		return "", fault.New("workshop_token", path, "the token file does not contain 64 hex digits").
			WithHint("delete the file to generate a new token")
	}
	return text, nil
}

// serve runs the endpoint until ctx is cancelled.
func (w *Workshop) serve(ctx context.Context) error {
	s := &http.Server{
		Handler: w.handler(), ReadHeaderTimeout: 10 * time.Second, ReadTimeout: 30 * time.Second, WriteTimeout: 2 * time.Minute,
		IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 16 << 10, BaseContext: func(net.Listener) context.Context { return ctx },
		ErrorLog: slog.NewLogLogger(w.cfg.Logger.Handler(), slog.LevelDebug),
	}
	stop := context.AfterFunc(ctx, func() {
		// Cancelling ctx also ends the requests in progress. Nothing is lost, because their records are already
		// queued.
		late, cancel := context.WithTimeout(context.WithoutCancel(ctx), 3*time.Second)
		defer cancel()
		if s.Shutdown(late) != nil {
			s.Close()
		}
	})
	defer stop()
	if err := s.Serve(w.cfg.Listener); !errors.Is(err, http.ErrServerClosed) {
		return fault.New("listen", w.cfg.Listener.Addr().String(), "the endpoint for workshop systems has failed").Because(err)
	}
	return nil
}

func (w *Workshop) handler() http.Handler {
	mux := http.NewServeMux()
	slots := make(chan struct{}, maxCallers)
	handle := func(pattern string, most int64, fn func(http.ResponseWriter, *http.Request) error) {
		mux.HandleFunc(pattern, func(rw http.ResponseWriter, r *http.Request) {
			var err error
			select {
			case slots <- struct{}{}:
				defer func() { <-slots }()
				if err = w.admit(r); err == nil {
					r.Body = http.MaxBytesReader(rw, r.Body, most)
					err = fn(rw, r)
				}
			default:
				err = fault.New("overloaded", "", "too many requests are waiting").WithHint("try again in a moment")
			}
			if err != nil {
				w.refuse(rw, err)
			}
		})
	}
	handle("POST /v1/sign", MaxUnsigned, w.postSign)
	handle("GET /v1/sign/{hash}", 0, w.getSign)
	handle("PUT /v1/sign/{hash}/documents/{digest}", documents.MaxBytes+1, w.putDocument)
	mux.HandleFunc("/", func(rw http.ResponseWriter, r *http.Request) {
		err := w.admit(r)
		if err == nil {
			err = fault.New("not_found", "", "no such route").WithHint("docs/reference/api.md lists the routes")
		}
		w.refuse(rw, err)
	})
	return mux
}

// admit accepts only local programs that have the token. It rejects web pages by their Host or Origin header.
func (w *Workshop) admit(r *http.Request) error {
	switch {
	case !wire.AskedLocally(r, w.cfg.Listener):
		return fault.New("forbidden", "Host", "the request must be addressed to the endpoint's loopback address")
	case r.Header.Get("Origin") != "" || r.Header.Get("Sec-Fetch-Site") != "":
		return fault.New("forbidden", "Origin", "web pages may not request signatures")
	}
	token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	if !ok || subtle.ConstantTimeCompare([]byte(token), []byte(w.cfg.Token)) != 1 {
		return fault.New("unauthenticated", "Authorization", "the token is missing or incorrect").
			WithHint("send Authorization: Bearer with the content of the token file: docs/guides/integrator/outbox.md")
	}
	return nil
}

// Answer is the endpoint's response about a record.
type Answer struct {
	Status   string  `json:"status"` // pending, acknowledged or refused
	LeafHash string  `json:"leaf_hash"`
	Index    *uint64 `json:"index,omitempty"`             // log index, once acknowledged
	Receipt  string  `json:"receipt,omitempty"`           // C2SP tlog-proof; may be briefly unavailable
	Ask      string  `json:"ask,omitempty"`               // path to poll while the record is pending
	Papers   int     `json:"documents_pending,omitempty"` // number of documents not yet uploaded
	*client.ErrorBody
}

// postSign signs and queues a record, and waits briefly for its acknowledgement.
func (w *Workshop) postSign(rw http.ResponseWriter, r *http.Request) error {
	if media, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || media != "application/json" {
		return fault.New("request_form", "Content-Type", "application/json is expected")
	}
	token := r.Header.Get("Idempotency-Key")
	if token == "" || len(token) > maxToken || strings.ContainsFunc(token, func(c rune) bool { return c <= ' ' || c > '~' }) {
		return fault.New("idempotency_key", "Idempotency-Key",
			fmt.Sprintf("a key of 1 to %d visible ASCII characters is expected", maxToken)).
			WithHint("use a unique key for each record, such as the job number, and reuse it when retrying")
	}
	data, err := io.ReadAll(r.Body)
	var tooLarge *http.MaxBytesError
	switch {
	case errors.As(err, &tooLarge):
		return fault.New("too_large", "", fmt.Sprintf("the body is larger than %d bytes", MaxUnsigned))
	case err != nil:
		return fault.New("body", "", "the body could not be read").Because(err)
	}
	hash, err := w.signOnce("key:"+token, data)
	if err != nil {
		return err
	}
	it, err := w.await(r.Context(), hash)
	if err != nil {
		return err
	}
	ans := w.answer(r.Context(), it)
	status := http.StatusOK
	switch it.State {
	case Pending:
		status = http.StatusAccepted
		rw.Header().Set("Location", ans.Ask)
	case Refused:
		status = api.HTTPStatus(it.Error.Code)
	}
	writeJSON(rw, status, ans)
	return nil
}

// statusPoll is how often a waiting request checks the state of its record. Polling is needed because another
// process may flush the outbox.
const statusPoll = 500 * time.Millisecond

// await waits until a record is acknowledged or refused, or until the configured timeout.
func (w *Workshop) await(ctx context.Context, hash string) (Item, error) {
	late := time.After(w.cfg.Wait)
	for {
		answers := w.answers()
		it, err := w.cfg.Queue.Find(hash)
		if err != nil || it.State != Pending {
			return it, err
		}
		select {
		case <-answers:
		case <-time.After(statusPoll):
		case <-late:
			return it, nil
		case <-ctx.Done():
			return it, nil
		}
	}
}

// getSign reports the state of a record.
func (w *Workshop) getSign(rw http.ResponseWriter, r *http.Request) error {
	it, err := w.cfg.Queue.Find(r.PathValue("hash"))
	if err == nil {
		writeJSON(rw, http.StatusOK, w.answer(r.Context(), it))
	}
	return err
}

// putDocument queues a document of a record for upload.
func (w *Workshop) putDocument(rw http.ResponseWriter, r *http.Request) error {
	note, err := w.cfg.Queue.Note(r.PathValue("hash"))
	if err != nil {
		return err
	}
	rec, err := record.Open(note)
	if err != nil {
		return err
	}
	d, err := documents.Find(rec, r.PathValue("digest"))
	if err != nil {
		return err
	}
	key, err := client.OpeningOf(r.Header)
	if err != nil {
		return err
	}
	if err := w.cfg.Queue.Keep(documents.Paper{Document: *d, Key: key, Size: d.Bytes,
		Open: func() (io.ReadCloser, error) { return r.Body, nil }}); err != nil {
		return err
	}
	w.Wake()
	it, err := w.cfg.Queue.Find(r.PathValue("hash"))
	if err == nil {
		writeJSON(rw, http.StatusAccepted, w.answer(r.Context(), it))
	}
	return err
}

func (w *Workshop) answer(ctx context.Context, it Item) Answer {
	a := Answer{Status: it.State, LeafHash: it.LeafHash, Index: it.Index, ErrorBody: it.Error}
	a.Papers, _ = w.cfg.Queue.Documents(it.LeafHash) // ignore an error here, because the next flush will report it
	switch it.State {
	case Pending:
		a.Ask = "/v1/sign/" + it.LeafHash
	case Acknowledged:
		if text, err := w.cfg.Log.Receipt(ctx, it.LeafHash); err == nil {
			a.Receipt = string(text)
		}
	}
	return a
}

// refuse writes an error response. A local failure gets a 5xx status, so that the caller retries.
func (w *Workshop) refuse(rw http.ResponseWriter, err error) {
	var e *fault.Error
	code := fault.Code(err)
	status := api.HTTPStatus(code)
	body := client.ErrorBody{Code: code, Error: err.Error(), Hint: fault.Hint(err)}
	switch {
	case !errors.As(err, &e) || code == "internal":
		w.cfg.Logger.Error("signing request failed", "err", err)
		status, body = http.StatusInternalServerError, client.ErrorBody{Code: "internal",
			Error: "internal error; see the node's diagnostic log"}
	case localFailures[code]:
		w.cfg.Logger.Error("the record key cannot be used", "err", err)
		status = http.StatusServiceUnavailable
	}
	if status == http.StatusServiceUnavailable {
		rw.Header().Set("Retry-After", strconv.Itoa(1))
	}
	writeJSON(rw, status, body)
}

// localFailures are the error codes caused by this machine rather than by the request.
var localFailures = map[string]bool{
	"key_file": true, "key_file_open": true, "key_passphrase": true, "key_use": true, "file": true, "outbox_damaged": true,
}

func writeJSON(rw http.ResponseWriter, status int, v any) {
	data, err := json.Marshal(v)
	if err != nil {
		status, data = http.StatusInternalServerError, []byte(`{"code":"internal","error":"cannot encode the response"}`)
	}
	rw.Header().Set("Content-Type", "application/json")
	rw.Header().Set("Cache-Control", "no-store")
	rw.WriteHeader(status)
	rw.Write(append(data, '\n'))
}
