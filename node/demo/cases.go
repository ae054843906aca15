package demo

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"time"

	"github.com/milepost-log/milepost/node/demo/sample"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// withMaker is the example cluster plus a manufacturer and an arbitrator, neither of which runs a node.
const withMaker = `central_support = "maker.example"
` + embed.Example + `
[[member]]
name = "maker.example"
legal_name = "Example Motors (example)"
kind = ["MFR"]
country = "FR"
zone = "Europe/Paris"
admins = ["chief", "deputy"]
wmi = ["VF1"]

[[member]]
name = "arbitration.example"
legal_name = "Motor Arbitration (example)"
kind = ["ARB"]
country = "BE"
zone = "Europe/Brussels"
admins = ["chief", "deputy"]
`

// openCases gives the garage a recall and a warranty claim for one car, and a buyer's dispute about another.
func (d *demo) openCases(ctx context.Context) error {
	series, err := sample.All()
	if err != nil {
		return err
	}
	const maker = "maker.example"
	recalled, disputed := record.VehicleSubject(string(series[0].VIN)), record.VehicleSubject(string(series[1].VIN))
	recall, err := d.enter(ctx, maker, "recall.published/1", "", `{"affected": 1, "campaign": "26V-014", "component": "brake booster", "consequence": "longer braking distance",
		"defect": "the diaphragm may tear", "remedy": "replace the booster", "safety": true}`)
	if err != nil {
		return err
	}
	today := time.Now()
	for _, r := range []struct {
		author, typ, vehicle, body string
		papers                     []paper
	}{
		{maker, "recall.affects/1", recalled, fmt.Sprintf(`{"case": %q}`, recall), nil},
		{maker, "warranty.cover/1", recalled, fmt.Sprintf(`{"coverage": "powertrain", "starts": %q, "ends": %q, "parts_groups": ["engine", "gearbox"], "transferable": true}`,
			today.AddDate(-1, 0, 0).Format(time.DateOnly), today.AddDate(2, 0, 0).Format(time.DateOnly)), nil},
		{d.garage, "warranty.claim/1", recalled, fmt.Sprintf(`{"failure_date": %q, "for": "owner", "order_no": "W-2041", "parts_requested": false, "reading_ref": %q, "version": 1,
			"lines": [{"complaint": "loses coolant", "correction": "pump replaced", "pay": "warranty", "work_type": "cooling"}]}`,
			today.AddDate(0, 0, -2).Format(time.DateOnly), d.newest[series[0].VIN]), []paper{letter("application", "The pump failed within the warranty."), photo()}},
		{"dealer.example/turin", "dispute.opened/1", disputed, fmt.Sprintf(`{"arbitrator": "arbitration.example", "claim": "reading_wrong", "for": "buyer",
			"remedy": "that the reading before the sale does not count", "targets": [%q]}`, d.newest[series[1].VIN]), []paper{letter("claim", "The dashboard showed less on the day of the sale.")}},
	} {
		if _, err := d.enter(ctx, r.author, r.typ, r.vehicle, r.body, r.papers...); err != nil {
			return fmt.Errorf("%s: %w", r.typ, err)
		}
	}
	return nil
}

// paper is an attachment of a record.
type paper struct {
	kind string
	data []byte
}

func letter(kind, text string) paper { return paper{kind, []byte(text + "\n")} }

// photo returns a placeholder image.
func photo() paper {
	picture := image.NewGray(image.Rect(0, 0, 320, 240))
	for i := range picture.Pix {
		picture.Pix[i] = byte(i / 320)
	}
	var b bytes.Buffer
	png.Encode(&b, picture) // writing to memory cannot fail
	return paper{"photo", b.Bytes()}
}

// enter signs and submits a record as a member, and uploads its attachments.
func (d *demo) enter(ctx context.Context, author, typ, vehicle, body string, papers ...paper) (hash string, err error) {
	signer, err := d.cluster.Signer(author)
	if err != nil {
		return "", err
	}
	v, err := jcs.Read([]byte(body))
	if err != nil {
		return "", err
	}
	subjects, err := record.Lookup(typ).SubjectsOf(v, author, vehicle, record.CampaignSubject("26V-014"))
	if err != nil {
		return "", err
	}
	now := time.Now()
	id, err := record.NewUUIDv7(now, rand.Reader)
	if err != nil {
		return "", err
	}
	text, err := record.Draft{Author: author, Body: v, Captured: record.FormatUTC(now), EventTime: record.FormatUTC(now), ID: id,
		Origin: d.cluster.Nodes["lyon"].Origin(), Precision: "second", Subjects: subjects, Type: typ}.Text()
	if err != nil {
		return "", err
	}
	keys, sums := make([]record.CommitmentKey, len(papers)), make([]string, len(papers))
	for i, p := range papers {
		if keys[i], err = record.NewCommitmentKey(rand.Reader); err != nil {
			return "", err
		}
		sum := keys[i].Hash(id, record.AttachmentField)
		sum.Write(p.data)
		digest := sum.Sum(nil)
		sums[i] = hex.EncodeToString(digest)
		text, err = record.Attach(text, record.Attachment{Bytes: int64(len(p.data)), Digest: record.FormatDigest(digest), Kind: p.kind, MediaType: http.DetectContentType(p.data), Salted: true})
		if err != nil {
			return "", err
		}
	}
	note, err := record.Sign(text, signer)
	if err != nil {
		return "", err
	}
	c, err := d.cluster.Client("lyon", author)
	if err != nil {
		return "", err
	}
	defer c.Close()
	if hash, err = send(ctx, c, [][]byte{note}); err != nil {
		return "", err
	}
	for i, p := range papers {
		if _, err := c.PutDocument(ctx, hash, sums[i], keys[i], int64(len(p.data)), bytes.NewReader(p.data), 0); err != nil {
			return "", err
		}
	}
	return hash, nil
}
