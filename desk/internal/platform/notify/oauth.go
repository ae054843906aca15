package notify

import (
	"context"
	"net/http"
	"strings"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
)

// OAuth describes how to obtain access tokens for XOAUTH2. The zero value selects a password instead.
type OAuth struct {
	TokenURL, ClientID, ClientSecret string
	Scope                            string // separated by spaces; optional
	RefreshToken                     string // if empty, the client's own credentials are used
}

func (o OAuth) validate() error {
	if o.TokenURL == "" || o.ClientID == "" || o.ClientSecret+o.RefreshToken == "" {
		return fault.New("usage", "--smtp-oauth-url", "XOAUTH2 needs a token URL, a client ID, and a secret or refresh token").
			WithHint("see docs/guides/operator/mail.md")
	}
	return outside.RequireHTTPS("--smtp-oauth-url", o.TokenURL)
}

// tokens caches an access token. It is not safe for concurrent use.
type tokens struct {
	OAuth
	current *oauth2.Token // nil until the first request, and after the mail server has refused it
}

func (t *tokens) get(ctx context.Context) (string, error) {
	if t.current.Valid() {
		return t.current.AccessToken, nil
	}
	ctx = context.WithValue(ctx, oauth2.HTTPClient, &http.Client{Timeout: smtpTimeout})
	source := (&clientcredentials.Config{
		ClientID: t.ClientID, ClientSecret: t.ClientSecret, TokenURL: t.TokenURL, Scopes: strings.Fields(t.Scope),
		AuthStyle: oauth2.AuthStyleInParams,
	}).TokenSource(ctx)
	if t.RefreshToken != "" {
		source = (&oauth2.Config{
			ClientID: t.ClientID, ClientSecret: t.ClientSecret,
			Endpoint: oauth2.Endpoint{TokenURL: t.TokenURL, AuthStyle: oauth2.AuthStyleInParams},
		}).TokenSource(ctx, &oauth2.Token{RefreshToken: t.RefreshToken})
	}
	token, err := source.Token()
	if err != nil {
		return "", outside.TokenError(err, time.Now())
	}
	if t.current = token; t.RefreshToken != "" {
		t.RefreshToken = token.RefreshToken // some providers replace it at every use
	}
	return token.AccessToken, nil
}
