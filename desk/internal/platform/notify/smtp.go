package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/mail"
	"net/url"
	"strconv"
	"strings"
	"time"

	gomail "github.com/wneessen/go-mail"

	"github.com/milepost-log/milepost/certs/fault"
)

const smtpTimeout = 30 * time.Second

var (
	defaultPorts = map[string]string{"smtp": "587", "smtps": "465"}

	// errUndeliverable reports a permanent failure, which retrying would not fix.
	errUndeliverable = errors.New("the recipient or message was rejected")
)

// SMTP is the server through which mail is sent.
type SMTP struct {
	host    string
	from    *mail.Address
	options []gomail.Option
}

// ParseSMTP parses a server address of the form smtp://USER@HOST:PORT (STARTTLS) or smtps://USER@HOST:PORT. The user
// and port are optional. The connection is always encrypted, unless the scheme is smtp and the host is a loopback
// address.
func ParseSMTP(address, password, from string) (*SMTP, error) {
	// The error does not quote the address, which might contain a password.
	invalid := fault.New("usage", "--smtp", "the mail server's address is not valid").
		WithHint("use smtp://USER@HOST:PORT or smtps://USER@HOST:PORT, and --smtp-password-file for the password")
	u, err := url.Parse(address)
	if err != nil || defaultPorts[u.Scheme] == "" || u.Hostname() == "" || strings.Trim(u.Path, "/")+u.RawQuery != "" {
		return nil, invalid
	}
	port, err := strconv.ParseUint(cmp.Or(u.Port(), defaultPorts[u.Scheme]), 10, 16)
	if _, inline := u.User.Password(); err != nil || port == 0 || inline || (u.User == nil) != (password == "") {
		return nil, invalid
	}
	server := &SMTP{host: u.Hostname()}
	if server.from, err = mail.ParseAddress(from); err != nil {
		return nil, fault.New("usage", "--mail-from", fmt.Sprintf("%.80q is not a valid sender", from)).
			WithHint(`add --mail-from "Garage <service@garage.example>"`)
	}

	security, mechanism := gomail.WithTLSPolicy(gomail.TLSMandatory), gomail.SMTPAuthAutoDiscover
	if u.Scheme == "smtps" {
		security = gomail.WithSSL()
	} else if server.host == "localhost" || net.ParseIP(server.host).IsLoopback() {
		security, mechanism = gomail.WithTLSPolicy(gomail.NoTLS), gomail.SMTPAuthPlainNoEnc
	}
	server.options = []gomail.Option{security, gomail.WithPort(int(port)), gomail.WithTimeout(smtpTimeout)}
	if u.User != nil {
		server.options = append(server.options,
			gomail.WithSMTPAuth(mechanism), gomail.WithUsername(u.User.Username()), gomail.WithPassword(password))
	}
	return server, nil
}

func (s *SMTP) compose(id string, content storedMail) (*gomail.Msg, error) {
	message := gomail.NewMsg(gomail.WithNoDefaultUserAgent())
	if message.To(content.To) != nil {
		return nil, errUndeliverable
	}
	message.SetMessageIDWithValue(id + s.from.Address[strings.LastIndex(s.from.Address, "@"):])
	message.Subject(strings.Join(strings.Fields(content.Subject), " "))
	message.SetGenHeader("Auto-Submitted", "auto-generated")
	if content.Unsubscribe != "" { // RFC 8058
		message.SetGenHeaderPreformatted(gomail.HeaderListUnsubscribe, "<"+content.Unsubscribe+">")
		message.SetGenHeader(gomail.HeaderListUnsubscribePost, "List-Unsubscribe=One-Click")
	}
	message.SetBodyString(gomail.TypeTextPlain, content.Body)
	return message, message.From(s.from.String())
}

// send delivers one message. If the server rejects the message, the error omits the server's explanation, because
// that usually quotes the recipient's address.
func (s *SMTP) send(ctx context.Context, id string, content storedMail) error {
	message, err := s.compose(id, content)
	if err != nil {
		return err
	}
	connection, err := gomail.NewClient(s.host, s.options...)
	if err != nil {
		return err
	}
	err = connection.DialAndSendWithContext(ctx, message)
	refusal, refused := errors.AsType[*gomail.SendError](err)
	switch {
	case err == nil, message.IsDelivered():
		return nil
	case !refused:
		return fmt.Errorf("connect to the mail server %s: %w", s.host, err)
	case refusal.ErrorCode() >= 550 && refusal.Reason != gomail.ErrSMTPMailFrom:
		return fmt.Errorf("%w with status %d", errUndeliverable, refusal.ErrorCode())
	}
	return fmt.Errorf("send mail through %s: %s: status %d", s.host, refusal.Reason, refusal.ErrorCode())
}
