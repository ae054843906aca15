// Package smtptest runs an SMTP server on loopback that stores the mail it receives and forwards none.
package smtptest

import (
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

	"github.com/emersion/go-smtp"

	"github.com/milepost-log/milepost/desk/internal/platform/notify"
)

// Message is a received mail.
type Message struct {
	To     string
	Header mail.Header
	Body   string // message text, with its transfer encoding removed
}

// Link returns the first URL in the body.
func (m Message) Link() string { return regexp.MustCompile(`http\S+`).FindString(m.Body) }

// Server is a running mail server.
type Server struct {
	Config *notify.SMTP // configuration for sending mail to this server

	RefuseWith atomic.Int64 // SMTP status code for rejecting recipients; 0 accepts them
	Refusals   atomic.Int64

	mu       sync.Mutex
	messages []Message
}

// Start runs a server until the test ends.
func Start(t testing.TB) *Server {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &Server{}
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return &session{server: s}, nil }))
	go server.Serve(listener)
	t.Cleanup(func() { server.Close() })
	if s.Config, err = notify.ParseSMTP("smtp://"+listener.Addr().String(), "", "Garage <desk@garage.example>"); err != nil {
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
	server *Server
	to     string
}

func (*session) Mail(string, *smtp.MailOptions) error { return nil }
func (*session) Reset()                               {}
func (*session) Logout() error                        { return nil }

func (s *session) Rcpt(to string, _ *smtp.RcptOptions) error {
	if status := s.server.RefuseWith.Load(); status != 0 {
		s.server.Refusals.Add(1)
		return &smtp.SMTPError{Code: int(status), Message: "cannot deliver to " + to}
	}
	s.to = to
	return nil
}

func (s *session) Data(r io.Reader) error {
	message, err := mail.ReadMessage(r)
	if err != nil {
		return err
	}
	body, err := io.ReadAll(quotedprintable.NewReader(message.Body))
	s.server.mu.Lock()
	defer s.server.mu.Unlock()
	s.server.messages = append(s.server.messages, Message{To: s.to, Header: message.Header, Body: string(body)})
	return err
}
