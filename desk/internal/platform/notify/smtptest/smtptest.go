// Package smtptest runs an SMTP server on loopback that stores the mail it receives and forwards none.
package smtptest

import (
	"fmt"
	"io"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"github.com/milepost-log/milepost/desk/internal/platform/notify"
)

// Message is a received mail.
type Message struct {
	Hello  string // the client's name in EHLO
	To     string
	Header mail.Header
	Body   string // message text, with its transfer encoding removed
}

// Link returns the first URL in the body.
func (m Message) Link() string { return regexp.MustCompile(`http\S+`).FindString(m.Body) }

// Server is a running mail server.
type Server struct {
	Settings notify.SMTPConfig // settings for sending mail to this server
	Config   *notify.SMTP      // the same, parsed

	Connections, Refusals atomic.Int64

	mu       sync.Mutex
	messages []Message
	refusals map[Step]*smtp.SMTPError
	signIns  []string
}

// Step is a command that the server can refuse.
type Step string

// The steps.
const (
	Auth      Step = "AUTH"
	Sender    Step = "MAIL"
	Recipient Step = "RCPT"
	Data      Step = "DATA"
)

// Refuse makes the server reply to a step with a status such as "550 5.1.1" or "550", and accept all other steps.
func (s *Server) Refuse(step Step, status string) {
	reply := &smtp.SMTPError{EnhancedCode: smtp.NoEnhancedCode}
	fmt.Sscanf(status, "%d %d.%d.%d", &reply.Code, &reply.EnhancedCode[0], &reply.EnhancedCode[1], &reply.EnhancedCode[2])
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refusals = map[Step]*smtp.SMTPError{step: reply}
}

// Accept ends the refusals.
func (s *Server) Accept() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refusals = nil
}

// SignIns returns the initial responses of all AUTH XOAUTH2 commands.
func (s *Server) SignIns() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.signIns)
}

// Start runs a server until the test ends.
func Start(t testing.TB) *Server {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &Server{}
	server := smtp.NewServer(smtp.BackendFunc(func(c *smtp.Conn) (smtp.Session, error) {
		s.Connections.Add(1)
		return &session{server: s, hello: c.Hostname()}, nil
	}))
	server.AllowInsecureAuth = true
	go server.Serve(listener)
	t.Cleanup(func() { server.Close() })
	s.Settings = notify.SMTPConfig{Server: "smtp://" + listener.Addr().String(), From: "Garage <desk@garage.example>"}
	if s.Config, err = s.Settings.Parse(); err != nil {
		t.Fatal(err)
	}
	return s
}

// Matching returns the received messages whose recipient or body contains the given text.
func (s *Server) Matching(text string) []Message {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.messages), func(m Message) bool {
		return !strings.Contains(m.To, text) && !strings.Contains(m.Body, text)
	})
}

// Wait waits until a message contains the given text, and returns the latest such message.
func (s *Server) Wait(t testing.TB, text string) Message {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		if found := s.Matching(text); len(found) > 0 {
			return found[len(found)-1]
		}
	}
	t.Fatalf("no mail contains %q: %v", text, s.Matching(""))
	return Message{}
}

type session struct {
	server    *Server
	hello, to string
}

func (s *session) reply(step Step) error {
	s.server.mu.Lock()
	defer s.server.mu.Unlock()
	refusal := s.server.refusals[step]
	if refusal == nil {
		return nil
	}
	s.server.Refusals.Add(1)
	return &smtp.SMTPError{Code: refusal.Code, EnhancedCode: refusal.EnhancedCode, Message: "refused " + s.to}
}

func (s *session) Mail(string, *smtp.MailOptions) error { return s.reply(Sender) }
func (*session) Reset()                                 {}
func (*session) Logout() error                          { return nil }
func (*session) AuthMechanisms() []string               { return []string{"XOAUTH2"} }
func (s *session) Auth(string) (sasl.Server, error)     { return s, nil }

// Next implements sasl.Server.
func (s *session) Next(response []byte) (challenge []byte, done bool, err error) {
	s.server.mu.Lock()
	s.server.signIns = append(s.server.signIns, string(response))
	s.server.mu.Unlock()
	return nil, true, s.reply(Auth)
}

func (s *session) Rcpt(to string, _ *smtp.RcptOptions) error {
	s.to = to
	return s.reply(Recipient)
}

func (s *session) Data(r io.Reader) error {
	if err := s.reply(Data); err != nil {
		return err
	}
	message, err := mail.ReadMessage(r)
	if err != nil {
		return err
	}
	body, err := io.ReadAll(quotedprintable.NewReader(message.Body))
	s.server.mu.Lock()
	defer s.server.mu.Unlock()
	s.server.messages = append(s.server.messages, Message{Hello: s.hello, To: s.to, Header: message.Header, Body: string(body)})
	return err
}
