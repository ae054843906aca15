// Package ssotest runs an OpenID Connect provider on loopback for tests. It checks the client's secret and PKCE
// verifier, and signs in whichever user the test has selected.
package ssotest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"html"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/coreos/go-oidc/v3/oidc/oidctest"
	"golang.org/x/oauth2"
)

// The credentials that the provider expects from the desk.
const (
	ClientID     = "desk"
	ClientSecret = "test-secret"
)

// Claims holds the fields of an ID token.
type Claims map[string]any

// Provider is a running provider. Its URL is the issuer.
type Provider struct {
	*httptest.Server

	mu       sync.Mutex
	key      *ecdsa.PrivateKey
	claims   Claims
	requests map[string]url.Values // authorisation requests, by code
}

// Start starts a provider that stops when the test ends.
func Start(t testing.TB) *Provider {
	p := &Provider{requests: map[string]url.Values{}}
	p.ReplaceKey(t)
	discovery := &oidctest.Server{
		PublicKeys: []oidctest.PublicKey{{PublicKey: p.key.Public(), KeyID: "key", Algorithm: oidc.ES256}},
		Algorithms: []string{oidc.ES256},
	}
	mux := http.NewServeMux()
	mux.Handle("/", discovery)
	mux.HandleFunc("/token", p.serveToken)
	mux.HandleFunc("/auth", func(w http.ResponseWriter, r *http.Request) {
		callback := r.FormValue("redirect_uri") + "?" + p.Authorise(r.URL.Query()).Encode()
		fmt.Fprintf(w, `<a id="approve" href="%s">Approve</a>`, html.EscapeString(callback))
	})
	p.Server = httptest.NewServer(mux)
	t.Cleanup(p.Close)
	discovery.SetIssuer(p.URL)
	return p
}

// ReplaceKey makes the provider sign with a new key, without publishing it.
func (p *Provider) ReplaceKey(t testing.TB) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.key = key
}

// SetClaims sets the user's claims for subsequent sign-ins. They may override standard claims, such as aud.
func (p *Provider) SetClaims(claims Claims) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.claims = claims
}

// Authorise approves an authorisation request and returns the query of the redirect to the desk.
func (p *Provider) Authorise(request url.Values) url.Values {
	p.mu.Lock()
	defer p.mu.Unlock()
	code := rand.Text()
	p.requests[code] = request
	return url.Values{"code": {code}, "state": {request.Get("state")}}
}

func (p *Provider) serveToken(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	request := p.requests[r.FormValue("code")]
	id, secret, _ := r.BasicAuth()
	challenge := oauth2.S256ChallengeFromVerifier(r.FormValue("code_verifier"))
	if id != ClientID || secret != ClientSecret {
		http.Error(w, "invalid_client", http.StatusUnauthorized)
		return
	}
	if challenge != request.Get("code_challenge") {
		http.Error(w, "invalid_grant", http.StatusBadRequest)
		return
	}
	claims := Claims{"iss": p.URL, "aud": id, "nonce": request.Get("nonce"), "exp": time.Now().Add(time.Hour).Unix()}
	if claims["iat"] = time.Now().Unix(); request.Has("max_age") {
		claims["auth_time"] = claims["iat"]
	}
	maps.Copy(claims, p.claims)
	payload, err := json.Marshal(claims)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(map[string]string{
		"token_type": "Bearer", "access_token": rand.Text(),
		"id_token": oidctest.SignIDToken(p.key, "key", oidc.ES256, string(payload)),
	})
}
