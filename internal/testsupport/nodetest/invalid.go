package nodetest

import (
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// Request is an invalid API request and its expected refusal.
type Request struct {
	What    string
	Method  string // GET if empty
	Path    string
	Content string // content type
	Body    []byte
	// As selects the client's TLS key. It is a member's name, "node" for a peer, "stranger" for an unknown key, or
	// "" for no key.
	As     string
	Status int
	Code   string
}

// signedText signs arbitrary text without validating it.
func (c *Harness) signedText(text string, signers ...certs.Signer) []byte {
	c.T.Helper()
	if len(signers) == 0 {
		signers = []certs.Signer{c.DealerSigner}
	}
	n := certs.Note{Text: text}
	for _, s := range signers {
		sig, err := s.Sign([]byte(text))
		Must(c.T, err)
		n.Sigs = append(n.Sigs, sig)
	}
	return n.Bytes()
}

// altered returns a correctly signed reading in which a substring has been replaced.
func (c *Harness) altered(old, new string) []byte {
	c.T.Helper()
	text, err := c.Draft(VIN(1)).Text()
	Must(c.T, err)
	if !strings.Contains(text, old) {
		c.T.Fatalf("the record does not contain %q", old)
	}
	return c.signedText(strings.Replace(text, old, new, 1))
}

// BadRecords returns submissions that every node must refuse.
func (c *Harness) BadRecords() []Request {
	future := c.Draft(VIN(1))
	future.EventTime = record.FormatUTC(time.Now().Add(11 * time.Minute))
	captured := c.Draft(VIN(1))
	captured.Captured = record.FormatUTC(time.Now().Add(25 * time.Hour))
	origin := c.Draft(VIN(1))
	origin.Origin = "milepost.example/demo/0123456789abcdef0123456789abcdef01234567"
	second, err := c.Signer(OtherDealer)
	Must(c.T, err)
	insurer, err := c.Signer("insurer.example/mutual")
	Must(c.T, err)
	created := c.Draft(VIN(1))
	created.Author, created.Type, created.Body = "insurer.example/mutual", rectype.VehicleCreated, CreatedBody()
	text, err := c.Draft(VIN(1)).Text()
	Must(c.T, err)
	var out []Request
	for _, b := range []struct {
		what string
		note []byte
		code string
	}{
		{"a VIN with the letter I", c.altered("vehicle/"+VIN(1), "vehicle/VF1AAAAI000000001"), "subject"},
		{"a VIN of 16 characters", c.altered("vehicle/"+VIN(1), "vehicle/VF1AAAA000000001"), "subject"},
		{"a VIN in lower case", c.altered("vehicle/"+VIN(1), "vehicle/vf1aaaa0000000001"), "subject"},
		{"not a signed note", []byte("hello"), "note_form"},
		{"nothing", nil, "note_form"},
		{"signed text that is not a record", c.signedText("hello\n"), "record_form"},
		{"another version", c.altered("record@v1", "record@v2"), "record_form"},
		{"JSON that is not canonical", c.altered(`{"author"`, `{ "author"`), "json_form"},
		{"an unknown field", c.altered(`"type":`, `"surprise":1,"type":`), "field"},
		{"an unknown field in the body", c.altered(`"unit":"KMT"`, `"surprise":1,"unit":"KMT"`), "field"},
		{"a number given as a string", c.altered("50000", `"50000"`), "field"},
		{"a negative odometer", c.altered("50000", "-50000"), "field"},
		{"an unknown type", c.altered(rectype.OdometerReading, "odometer.reading/9"), "unknown_type"},
		{"an event in the future", c.Sign(future), "future"},
		{"signed tomorrow", c.Sign(captured), "future"},
		{"another log's record", c.Sign(origin), "origin"},
		{"two signatures", c.signedText(text, c.DealerSigner, second), "signatures"},
		{"signed by somebody else", c.signedText(text, second), "author"},
		{"an invalid signature", ForgeSignature(c.Reading(VIN(1), 5)), "signature"},
		{"an insurer that records a vehicle's manufacture", c.Sign(created, insurer), "not_allowed"},
		{"over 60,000 bytes", c.altered(`"source":"visual"`, `"source":"`+strings.Repeat("v", 60_000)+`"`), "too_large"},
	} {
		status := 422
		switch b.code {
		case "too_large":
			status = 413
		case "json_form":
			status = 400
		}
		out = append(out, Request{b.what, "POST", "/v1/records", "text/plain; charset=utf-8", b.note, Dealer, status, b.code})
	}
	return out
}
