package nodetest

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	mathrand "math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// PhotoAttachment returns an attachments field with one photo.
func PhotoAttachment() []jcs.Field {
	return []jcs.Field{{Name: "attachments", Value: jcs.Array(jcs.Make(
		jcs.Field{Name: "bytes", Value: jcs.Number(9)}, jcs.Field{Name: "digest", Value: jcs.Text("47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=")},
		jcs.Field{Name: "kind", Value: jcs.Text("photo")}, jcs.Field{Name: "media_type", Value: jcs.Text("image/jpeg")},
		jcs.Field{Name: "salted", Value: jcs.Boolean(false)}))}}
}

// CaseRecord returns a signed case record with an attachment.
func (c *Harness) CaseRecord(member, typ, vin string, fields ...jcs.Field) []byte {
	c.T.Helper()
	d := c.Draft(vin)
	d.Author, d.Type, d.Body = member, typ, jcs.Make(fields...)
	d.More = PhotoAttachment()
	signer, err := c.Signer(member)
	Must(c.T, err)
	return c.Sign(d, signer)
}

// CorrectionRequest returns a signed request to correct a reading.
func (c *Harness) CorrectionRequest(member, vin string, reading []byte, value int64) []byte {
	c.T.Helper()
	return c.CaseRecord(member, rectype.CorrectionRequested, vin,
		jcs.Field{Name: "claim", Value: jcs.Make(jcs.Field{Name: "value", Value: jcs.Number(value)})}, jcs.Field{Name: "field", Value: jcs.Text("value")},
		jcs.Field{Name: "for", Value: jcs.Text("owner")}, jcs.Field{Name: "noticed_by", Value: jcs.Text("owner")},
		jcs.Field{Name: "reason", Value: jcs.Text("digit_typo")}, jcs.Field{Name: "target", Value: jcs.Text(leafOf(c.T, reading))})
}

func (c *Harness) CaseStep(member, typ, vin string, opened, last []byte) []byte {
	c.T.Helper()
	return c.CaseRecord(member, typ, vin, jcs.Field{Name: "case", Value: jcs.Text(leafOf(c.T, opened))}, jcs.Field{Name: "prev", Value: jcs.Text(leafOf(c.T, last))})
}

func leafOf(t testing.TB, note []byte) string {
	t.Helper()
	r, err := record.Open(note)
	Must(t, err)
	return hex.EncodeToString(r.Hash[:])
}

// JSONBody parses a record body from a format string.
func JSONBody(t testing.TB, format string, args ...any) jcs.Value {
	t.Helper()
	body, err := jcs.Read(fmt.Appendf(nil, format, args...))
	Must(t, err)
	return body
}

// Enter submits a member's record, waits until every node serves it, and returns its leaf hash.
func (c *Harness) Enter(member, typ, subject string, body jcs.Value) string {
	c.T.Helper()
	d := c.Draft("")
	d.Author, d.Type, d.Subjects, d.Body = member, typ, []string{subject}, body
	signer, err := c.Signer(member)
	Must(c.T, err)
	answer := c.AckAs("leeds", member, c.Sign(d, signer))
	c.WaitPublished(answer)
	return answer.Records[0].LeafHash
}

// VIN returns a European VIN, which needs no check digit.
func VIN(i int) string { return fmt.Sprintf("VF1AAAA%010d", i) }

func NewVIN() string { return VIN(mathrand.IntN(1_000_000_000)) }

// Draft returns an unsigned reading of 50,000 km, dated an hour ago.
func (c *Harness) Draft(vin string) record.Draft {
	id, err := record.NewUUIDv7(time.Now(), rand.Reader)
	Must(c.T, err)
	return record.Draft{
		Author: Dealer, Origin: c.Origin, ID: id, Type: rectype.OdometerReading, Subjects: []string{record.VehicleSubject(vin)},
		Captured: record.FormatUTC(time.Now()), EventTime: record.FormatUTC(time.Now().Add(-time.Hour)), Precision: "second",
		Body: Odometer(50_000),
	}
}

func Odometer(km int64) jcs.Value {
	return jcs.Make(
		jcs.Field{Name: "precision", Value: jcs.Text("exact")}, jcs.Field{Name: "purpose", Value: jcs.Text("service_in")},
		jcs.Field{Name: "result", Value: jcs.Text("read")}, jcs.Field{Name: "source", Value: jcs.Text("visual")},
		jcs.Field{Name: "unit", Value: jcs.Text("KMT")}, jcs.Field{Name: "value", Value: jcs.Number(km)})
}

func CreatedBody() jcs.Value {
	return jcs.Make(jcs.Field{Name: "imported", Value: jcs.Boolean(false)}, jcs.Field{Name: "make", Value: jcs.Text("Example")}, jcs.Field{Name: "model", Value: jcs.Text("One")})
}

func (c *Harness) Sign(d record.Draft, signers ...certs.Signer) []byte {
	c.T.Helper()
	text, err := d.Text()
	Must(c.T, err)
	if len(signers) == 0 {
		signers = []certs.Signer{c.DealerSigner}
	}
	note, err := record.Sign(text, signers...)
	Must(c.T, err)
	return note
}

// Reading returns a signed odometer reading.
func (c *Harness) Reading(vin string, km int64) []byte {
	c.T.Helper()
	d := c.Draft(vin)
	d.Body = Odometer(km)
	return c.Sign(d)
}

// Readings returns signed readings for n different vehicles.
func (c *Harness) Readings(n int) [][]byte {
	c.T.Helper()
	notes := make([][]byte, n)
	for i := range notes {
		notes[i] = c.Reading(NewVIN(), int64(10_000+i))
	}
	return notes
}

// ForgeSignature flips a bit in a note's first signature.
func ForgeSignature(note []byte) []byte {
	n, err := certs.ParseNote(note, record.MaxBytes, 64)
	if err != nil {
		panic(err)
	}
	n.Sigs[0].Bytes[10] ^= 1
	return n.Bytes()
}

// Visits returns n service visits of nearly 60,000 bytes each, which refer to an existing reading.
func (c *Harness) Visits(vin, reading string, n int) [][]byte {
	c.T.Helper()
	long := strings.Repeat("x", 110)
	var lines []jcs.Value
	for range 110 {
		lines = append(lines, jcs.Make(
			jcs.Field{Name: "cause", Value: jcs.Text(long)}, jcs.Field{Name: "complaint", Value: jcs.Text(long)}, jcs.Field{Name: "correction", Value: jcs.Text(long)},
			jcs.Field{Name: "pay", Value: jcs.Text("customer")}, jcs.Field{Name: "work_type", Value: jcs.Text("repair")}))
	}
	notes := make([][]byte, n)
	for i := range notes {
		d := c.Draft(vin)
		d.Type = rectype.ServiceVisit
		d.Body = jcs.Make(
			jcs.Field{Name: "lines", Value: jcs.Array(lines...)}, jcs.Field{Name: "odometer_work", Value: jcs.Boolean(false)},
			jcs.Field{Name: "order_no", Value: jcs.Text("A-1")}, jcs.Field{Name: "reading_in", Value: jcs.Text(reading)},
			jcs.Field{Name: "service_type", Value: jcs.Text("repair")})
		if notes[i] = c.Sign(d); len(notes[i]) < 45_000 {
			c.T.Fatalf("the large record has %d bytes", len(notes[i]))
		}
	}
	return notes
}
