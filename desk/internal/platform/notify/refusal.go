package notify

import (
	"errors"
	"fmt"
	"net/textproto"
	"regexp"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
)

// blame is the party that a failure points to.
type blame int

const (
	sender               blame = iota // the server, or the desk's account or settings: every mail would fail
	unclear                           // possibly only this message
	recipientTemporarily              // such as a full mailbox or greylisting
	recipientPermanently
)

// step is a part of an SMTP conversation.
type step string

const (
	stepSignIn    step = "connect and sign in"
	stepSender    step = "send from the desk's address"
	stepRecipient step = "send to the recipient"
	stepMessage   step = "send the message"
)

// refusal is a failure with its classification.
type refusal struct {
	error
	blame blame
	reply string // such as "550 5.1.1"; empty if the server did not reply
}

func (r *refusal) Unwrap() error { return r.error }

func refusalOf(err error) *refusal {
	if r, ok := errors.AsType[*refusal](err); ok {
		return r
	}
	return &refusal{error: err, blame: sender}
}

// The enhanced status codes of RFC 3463 and its successors.
var (
	enhancedStatus = regexp.MustCompile(`^#?([45]\.\d{1,3}\.\d{1,3})\b`)

	// badRecipient lists: no such mailbox or domain, bad syntax, moved, a domain without mail, and a disabled mailbox.
	badRecipient = []string{"5.1.1", "5.1.2", "5.1.3", "5.1.6", "5.1.10", "5.2.1"}
	// badSender lists: a sending quota, and an unacceptable sender's address.
	badSender = []string{"4.4.5", "5.4.5", "4.1.8", "5.1.7", "5.1.8"}
)

// classify determines who is to blame for an error. It omits the server's explanation once the server knows the
// recipient, because the explanation usually quotes the address.
func classify(at step, err error) error {
	response, replied := errors.AsType[*textproto.Error](err)
	if !replied {
		return outside.Unreachable("cannot "+string(at), err)
	}
	var status string
	if match := enhancedStatus.FindStringSubmatch(response.Msg); match != nil {
		status = match[1]
	}
	r := &refusal{blame: unclear, reply: strings.TrimSpace(fmt.Sprint(response.Code, " ", status))}
	what := fmt.Sprintf("cannot %s: the server replied %s", at, r.reply)
	if at == stepSignIn || at == stepSender {
		r.blame, what = sender, fmt.Sprintf("cannot %s: the server replied %d %.160q", at, response.Code, response.Msg)
	}
	r.error = fault.New("outside_refused", "", what)
	switch {
	case slices.Contains([]int{530, 534, 535, 538}, response.Code):
		r.blame, r.error = sender, fault.New("outside_credentials", "", what)
	case r.blame == sender || response.Code == 421 || slices.Contains(badSender, status):
		r.blame = sender
	case response.Code >= 500 && slices.Contains(badRecipient, status):
		r.blame = recipientPermanently
	case at == stepRecipient && (response.Code == 450 || strings.HasSuffix(status, ".2.2")):
		r.blame = recipientTemporarily
	}
	return r
}

// unusableAddress returns the refusal of an address that the desk cannot pass to the server.
func unusableAddress(why string) error {
	return &refusal{error: fault.New("outside_refused", "", why), blame: recipientPermanently}
}
