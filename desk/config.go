package desk

import (
	"log/slog"
	"time"

	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
	"github.com/milepost-log/milepost/node/cluster"
)

// Config configures a desk.
type Config struct {
	Cluster *cluster.Cluster // locates the nodes and the member's keys
	Member  string           // the member that hosts the desk
	Dir     string           // data directory; created if missing
	URL     string           // public address, such as https://desk.garage.example

	// The remaining fields are optional.
	PortalURL    string                 // public address of the portal; empty if it is not served
	Page         []byte                 // the checker page built by `make wasm`
	OIDC         OIDC                   // single sign-on for staff
	Mail         Mail                   // mail server for the portal
	WebhookAllow []string               // origins and networks to which webhooks may be sent; none by default
	Passphrase   func() ([]byte, error) // unlocks the member's key files
	Now          func() time.Time
	Log          *slog.Logger
}

// OIDC identifies the desk at an OpenID Connect provider.
type OIDC struct {
	Issuer, ClientID, ClientSecret string

	// TrustSession accepts a sign-in without a recent auth_time. It is unsafe on shared computers.
	TrustSession bool
}

// Mail describes an SMTP server.
type Mail struct {
	Server   string // smtp://USER@HOST:PORT or smtps://USER@HOST:PORT
	Password string
	From     string    // the sender's address
	Hello    string    // the name in EHLO; by default the portal's host name
	OAuth    MailOAuth // replaces Password
}

// MailOAuth describes how to obtain access tokens for XOAUTH2.
type MailOAuth struct {
	TokenURL, ClientID, ClientSecret string
	Scope                            string // separated by spaces; optional
	RefreshToken                     string // if empty, the client credentials grant is used
}

func (c Config) parse() (parsed app.Config, err error) {
	parsed = app.Config{
		Cluster: c.Cluster, Member: c.Member, Dir: c.Dir, URL: c.URL, PortalURL: c.PortalURL, Page: c.Page,
		SSO: auth.SSOConfig(c.OIDC), Passphrase: c.Passphrase, Now: c.Now, Log: c.Log,
	}
	if c.Mail != (Mail{}) {
		server := notify.SMTPConfig{
			Server: c.Mail.Server, From: c.Mail.From, Password: c.Mail.Password, OAuth: notify.OAuth(c.Mail.OAuth),
			Hello: c.Mail.Hello, PortalURL: c.PortalURL,
		}
		if parsed.SMTP, err = server.Parse(); err != nil {
			return app.Config{}, err
		}
	}
	parsed.WebhookAllow, err = webhooks.ParseAllowList(c.WebhookAllow)
	return parsed, err
}
