package web

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Limits and defaults.
const (
	// DefaultFollow is the default interval between requests for the current policy.
	DefaultFollow   = time.Hour
	maxProofRequest = 1 << 10 // size limit of a request for a proof file, in bytes
	maxFetches      = 32      // concurrent proof downloads; further requests wait
	fetchTimeout    = 30 * time.Second
)

// Config configures a Site.
type Config struct {
	Page   []byte         // the checking page, as `make wasm` builds it
	Policy *verify.Policy // the initial policy, trusted by the operator
	Nodes  []Node         // nodes listed in the cluster file
	Dir    string         // directory for persistent state; created if missing

	// Member is the identity used to poll for policy changes. If it is nil, the site learns of changes only from the
	// proof files that visitors fetch.
	Member *certs.TLSIdentity
	Follow time.Duration // polling interval; 0 means DefaultFollow
	Now    func() time.Time
	Log    *slog.Logger
}

// Site is the consortium's website. Call Run to keep its trust policy up to date.
type Site struct {
	cfg     Config
	page    *page
	trust   *trust
	nodes   *nodes
	fetches chan struct{} // semaphore for proof downloads
}

// New creates a site. It fails with code page_form if cfg.Page is not the buyer's page, or with a file error.
func New(cfg Config) (*Site, error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	if cfg.Follow == 0 {
		cfg.Follow = DefaultFollow
	}
	if err := durable.MkdirAll(cfg.Dir, 0o700); err != nil {
		return nil, fault.New("file", cfg.Dir, "cannot create the directory").Because(err)
	}
	s := &Site{cfg: cfg, fetches: make(chan struct{}, maxFetches)}
	var err error
	if s.page, err = parsePage(cfg.Page); err != nil {
		return nil, err
	}
	if s.trust, err = openTrust(&cfg); err != nil {
		return nil, err
	}
	s.nodes = &nodes{first: cfg.Nodes, trust: s.trust, clients: map[Node]*client.Client{}}
	return s, nil
}

// Pack compresses the page's programs for faster downloads. It needs about a minute of CPU time, and the result is
// cached on disk.
func (s *Site) Pack(ctx context.Context) { s.page.compressBrotli(ctx, s.cfg.Dir, s.cfg.Log) }

// Run compresses the WebAssembly programs and tracks policy changes until ctx ends.
func (s *Site) Run(ctx context.Context) {
	go s.Pack(ctx)
	s.Follow(ctx)
}

// Follow polls for policy changes until ctx ends.
func (s *Site) Follow(ctx context.Context) {
	if s.cfg.Member == nil {
		return
	}
	for wait := time.Duration(0); ; wait = s.cfg.Follow {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
		data, err := s.nodes.governance(ctx, s.cfg.Member)
		if err == nil {
			err = s.trust.learn(data)
		}
		if err != nil && ctx.Err() == nil {
			s.cfg.Log.Warn("cannot update the trust policy; serving the previous one", "err", err)
		}
	}
}

// Policy returns the trust policy that the site currently serves.
func (s *Site) Policy() *verify.Policy { return s.trust.known.Load().policy }

// Handler serves the site.
func (s *Site) Handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-cache")
		w.Header().Set("Link", s.page.preload)
		s.page.form.serve(w, r)
	})
	mux.HandleFunc("GET /checker.html", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-cache")
		w.Header().Set("Content-Disposition", `attachment; filename="checker.html"`)
		s.page.whole.serve(w, r)
	})
	for path, program := range s.page.programs {
		mux.HandleFunc("GET "+path, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
			program.serve(w, r)
		})
	}
	mux.HandleFunc("GET /trust.policy", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-cache")
		pack("text/plain; charset=utf-8", []byte(s.Policy().Text())).serve(w, r)
	})
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, r *http.Request) { fmt.Fprintln(w, "ok") })
	mux.HandleFunc("POST /proof", s.postProof)
	return s.guarded(http.NewCrossOriginProtection().Handler(mux))
}

// Files returns the other URL paths that the page needs.
func (s *Site) Files() []string {
	return append(slices.Sorted(maps.Keys(s.page.programs)), "/checker.html", "/trust.policy")
}

// guarded adds the page's security headers.
func (s *Site) guarded(next http.Handler) http.Handler {
	return Guard(s.page.policy+"; frame-ancestors 'none'", next)
}

// Guard adds headers that isolate pages from other websites. policy is the Content-Security-Policy.
func Guard(policy string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", policy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cross-Origin-Opener-Policy", "same-origin")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		h.Set("Permissions-Policy", "camera=(), geolocation=(), microphone=()")
		if r.TLS != nil {
			h.Set("Strict-Transport-Security", "max-age=31536000")
		}
		next.ServeHTTP(w, r)
	})
}

// question is a request for a proof file. It is sent in the body because URLs end up in logs and browser histories.
type question struct {
	VIN   string `json:"vin"`
	Grant string `json:"grant"` // base64url of the secret
}

func (s *Site) postProof(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	data, err := s.fetch(w, r)
	if err != nil {
		s.refuse(w, err)
		return
	}
	pack("application/json", data).serve(w, r)
}

// fetch returns the requested proof file.
func (s *Site) fetch(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	var q question
	d := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxProofRequest))
	d.DisallowUnknownFields()
	if err := d.Decode(&q); err != nil {
		return nil, fault.New("json_form", "", "the request is not {\"vin\", \"grant\"}")
	}
	subject, err := record.ParseVehicle(q.VIN)
	if err != nil {
		return nil, fault.New("request_form", "vin", "the link contains no valid VIN").WithHint("ask for the complete link")
	}
	secret, err := base64.RawURLEncoding.Strict().DecodeString(strings.TrimRight(q.Grant, "="))
	if err != nil || len(secret) != 32 {
		return nil, fault.New("request_form", "grant", "the end of this link is missing").WithHint("ask for the complete link")
	}
	ctx, cancel := context.WithTimeout(r.Context(), fetchTimeout)
	defer cancel()
	select {
	case s.fetches <- struct{}{}:
		defer func() { <-s.fetches }()
	case <-ctx.Done():
		return nil, fault.New("overloaded", "", "the website has too many requests").WithHint("try again in a moment")
	}
	data, err := s.nodes.proof(ctx, subject, base64.StdEncoding.EncodeToString(secret))
	if err != nil {
		return nil, err
	}
	// Relay the file even if this fails, because the verifier in the browser reports an invalid file to the visitor.
	if err := s.trust.learn(data); err != nil {
		s.cfg.Log.Warn("cannot follow the trust policy in a node's proof file", "err", err)
	}
	return data, nil
}

// refuse writes an error in the API's format, without revealing which node returned it.
func (s *Site) refuse(w http.ResponseWriter, err error) {
	code := fault.Code(err)
	body := client.ErrorBody{Code: code, Error: "the file could not be fetched", Hint: fault.Hint(err)}
	if f := (*fault.Error)(nil); errors.As(err, &f) {
		body.Error = f.What
	}
	status := api.HTTPStatus(code)
	if status >= http.StatusInternalServerError {
		s.cfg.Log.Warn("a proof file could not be fetched", "err", err)
		w.Header().Set("Retry-After", "5")
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(body)
}
