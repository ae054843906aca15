package notify

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/mail"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	gomail "github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"
	"golang.org/x/net/idna"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
)

const smtpTimeout = 30 * time.Second

var defaultPorts = map[string]string{"smtp": "587", "smtps": "465"}

// SMTPConfig holds the operator's settings for the mail server.
type SMTPConfig struct {
	// Server is smtp://USER@HOST:PORT (STARTTLS) or smtps://USER@HOST:PORT. The user and port are optional. The
	// connection is always encrypted, unless the scheme is smtp and the host is a loopback address.
	Server   string
	From     string
	Password string
	OAuth    OAuth

	Hello     string // the name in EHLO; defaults to the host of PortalURL if that is a full name, or else From's domain
	PortalURL string
}

// SMTP is the server through which mail is sent. It is not safe for concurrent use.
type SMTP struct {
	host    string
	from    *mail.Address // with an ASCII domain
	options []gomail.Option
	tokens  *tokens // nil without XOAUTH2
}

// Parse checks the settings without contacting the server.
func (c SMTPConfig) Parse() (*SMTP, error) {
	// The error does not quote the address, which might contain a password.
	invalid := fault.New("usage", "--smtp", "the mail server's address is not valid").
		WithHint("use smtp://USER@HOST:PORT or smtps://USER@HOST:PORT; a user needs either --smtp-password-file " +
			"or --smtp-oauth-url")
	u, err := url.Parse(c.Server)
	if err != nil || defaultPorts[u.Scheme] == "" || u.Hostname() == "" || strings.Trim(u.Path, "/")+u.RawQuery != "" {
		return nil, invalid
	}
	port, err := strconv.ParseUint(cmp.Or(u.Port(), defaultPorts[u.Scheme]), 10, 16)
	_, inline := u.User.Password()
	password, oauth := c.Password != "", c.OAuth != OAuth{}
	if err != nil || port == 0 || inline || password && oauth || (u.User != nil) != (password || oauth) {
		return nil, invalid
	}
	server := &SMTP{}
	if server.host, err = asciiDomain(u.Hostname()); err != nil {
		return nil, invalid
	}
	if server.from, err = parseAddress(c.From); err != nil {
		return nil, fault.New("usage", "--mail-from", fmt.Sprintf("%.80q is not a valid sender", c.From)).
			WithHint(`add --mail-from "Garage <service@garage.example>"`)
	}
	hello, err := c.helloName(server.from)
	if err != nil {
		return nil, err
	}

	security, mechanism := gomail.WithTLSPolicy(gomail.TLSMandatory), gomail.SMTPAuthAutoDiscover
	if u.Scheme == "smtps" {
		security = gomail.WithSSL()
	} else if outside.IsLoopback(server.host) {
		security, mechanism = gomail.WithTLSPolicy(gomail.NoTLS), gomail.SMTPAuthPlainNoEnc
	}
	if oauth {
		if err := c.OAuth.validate(); err != nil {
			return nil, err
		}
		mechanism, server.tokens = gomail.SMTPAuthXOAUTH2, &tokens{OAuth: c.OAuth}
	}
	server.options = []gomail.Option{
		security, gomail.WithPort(int(port)), gomail.WithTimeout(smtpTimeout), gomail.WithHELO(hello),
	}
	if u.User != nil {
		server.options = append(server.options,
			gomail.WithSMTPAuth(mechanism), gomail.WithUsername(u.User.Username()), gomail.WithPassword(c.Password))
	}
	return server, nil
}

func (c SMTPConfig) helloName(from *mail.Address) (string, error) {
	fullName := func(name string) (string, bool) {
		ascii, err := idna.Lookup.ToASCII(name)
		return ascii, err == nil && strings.Contains(ascii, ".") && net.ParseIP(ascii) == nil
	}
	if c.Hello != "" {
		if name, ok := fullName(c.Hello); ok {
			return name, nil
		}
		return "", fault.New("usage", "--smtp-hello", fmt.Sprintf("%.80q is not a fully qualified host name", c.Hello))
	}
	if portal, err := url.Parse(c.PortalURL); err == nil {
		if name, ok := fullName(portal.Hostname()); ok {
			return name, nil
		}
	}
	_, domain := splitAddress(from.Address)
	return domain, nil
}

func splitAddress(address string) (local, domain string) {
	at := strings.LastIndex(address, "@")
	return address[:at], address[at+1:]
}

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII })
}

// asciiDomain converts an international domain to Punycode.
func asciiDomain(domain string) (string, error) {
	if isASCII(domain) {
		return domain, nil
	}
	return idna.Lookup.ToASCII(domain)
}

// parseAddress returns an address with an ASCII domain, which every server accepts.
func parseAddress(text string) (*mail.Address, error) {
	address, err := mail.ParseAddress(text)
	if err != nil {
		return nil, err
	}
	local, domain := splitAddress(address.Address)
	domain, err = asciiDomain(domain)
	address.Address = local + "@" + domain
	return address, err
}

// envelope returns an address in the form that MAIL FROM and RCPT TO need.
func envelope(address *mail.Address) string {
	return (&mail.Address{Address: address.Address}).String()
}

func (s *SMTP) compose(id string, to *mail.Address, content storedMail) *gomail.Msg {
	message := gomail.NewMsg(gomail.WithNoDefaultUserAgent())
	message.FromMailAddress(s.from)
	message.ToMailAddress(to)
	_, domain := splitAddress(s.from.Address)
	message.SetMessageIDWithValue(id + "@" + domain)
	message.Subject(strings.Join(strings.Fields(content.Subject), " "))
	message.SetGenHeader("Auto-Submitted", "auto-generated")
	if content.Unsubscribe != "" { // RFC 8058
		message.SetGenHeaderPreformatted(gomail.HeaderListUnsubscribe, "<"+content.Unsubscribe+">")
		message.SetGenHeader(gomail.HeaderListUnsubscribePost, "List-Unsubscribe=One-Click")
	}
	message.SetBodyString(gomail.TypeTextPlain, content.Body)
	return message
}

// signIn connects and authenticates. It forgets an access token that the server refuses.
func (s *SMTP) signIn(ctx context.Context) (*smtp.Client, error) {
	options := slices.Clone(s.options)
	if s.tokens != nil {
		token, err := s.tokens.get(ctx)
		if err != nil {
			return nil, err
		}
		options = append(options, gomail.WithPassword(token))
	}
	dialer, err := gomail.NewClient(s.host, options...)
	if err != nil {
		return nil, classify(stepSignIn, err)
	}
	connection, err := dialer.DialToSMTPClientWithContext(ctx)
	if err != nil {
		if err = classify(stepSignIn, err); s.tokens != nil && fault.Code(err) == "outside_credentials" {
			s.tokens.current = nil
		}
		return nil, err
	}
	return connection, nil
}

// converse signs in, names the sender, and passes the connection to a function. Unless utf8 is set, it does not request
// SMTPUTF8, because the server could then not relay the message to servers that lack it.
func (s *SMTP) converse(ctx context.Context, utf8 bool, use func(*smtp.Client) error) error {
	cachedToken := s.tokens != nil && s.tokens.current.Valid()
	connection, err := s.signIn(ctx)
	if cachedToken && fault.Code(err) == "outside_credentials" {
		connection, err = s.signIn(ctx) // the provider may have revoked only that token
	}
	if err != nil {
		return err
	}
	defer connection.Close()
	defer connection.Quit() // its failure does not affect a message that the server has accepted
	if supported, _ := connection.Extension("SMTPUTF8"); utf8 && !supported {
		return unusableAddress("the address is not ASCII before the @, and the server does not offer SMTPUTF8")
	}
	connection.SkipSMTPUTF8(!utf8 && isASCII(s.from.Address))
	if err := connection.Mail(envelope(s.from)); err != nil {
		return classify(stepSender, err)
	}
	return use(connection)
}

// probe checks the connection, the credentials and the sender's address.
func (s *SMTP) probe(ctx context.Context) error {
	return s.converse(ctx, false, func(*smtp.Client) error { return nil })
}

// send delivers one message. Use refusalOf to classify the error.
func (s *SMTP) send(ctx context.Context, id string, content storedMail) error {
	to, err := parseAddress(content.To)
	if err != nil {
		return unusableAddress("the recipient's address is not valid")
	}
	return s.converse(ctx, !isASCII(to.Address), func(connection *smtp.Client) error {
		if err := connection.Rcpt(envelope(to)); err != nil {
			return classify(stepRecipient, err)
		}
		body, err := connection.Data()
		if err == nil {
			_, err = s.compose(id, to, content).WriteTo(body)
		}
		if err == nil {
			err = body.Close()
		}
		if err != nil {
			return classify(stepMessage, err)
		}
		return nil
	})
}
