package vehicles

import (
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

func TestMayOpen(t *testing.T) {
	const vin, pdf, photo = "VF1AAAA0000000001", "application/pdf", "image/jpeg"
	history := &readmodel.History{VIN: vin}
	add := func(recordType string, happenedOn, loggedOn int) *record.Record {
		march := func(day int) time.Time { return time.Date(2026, 3, day, 12, 0, 0, 0, time.UTC) }
		r := &record.Record{
			Type: recordType, Def: record.Lookup(recordType), Subjects: []string{history.Subject()},
			Hash: [32]byte{byte(len(history.Results))}, EventTime: march(happenedOn),
			Body: jcs.Make().With("kind", jcs.Text("sale")),
		}
		history.Results = append(history.Results, verify.Result{
			Record: r, Hash: r.Hash, Time: march(loggedOn).UnixMilli(),
		})
		return r
	}
	beforeSale, beforeSaleWasLogged := add("service.visit/1", 1, 1), add("service.visit/1", 11, 11)
	add("ownership.changed/1", 10, 12)
	sentLate := add("service.visit/1", 9, 13)
	visit, dispute := add("service.visit/1", 14, 14), add("dispute.opened/1", 15, 15)

	for _, test := range []struct {
		name               string
		record             *record.Record
		kind, mediaType    string
		workshop, customer bool
	}{
		{"photo", visit, "photo", photo, true, true},
		{"unclassified PDF", visit, "document", pdf, false, true},
		{"PDF labelled as a photo", visit, "photo", pdf, false, true},
		{"unknown kind", visit, "quotation", pdf, false, true},
		{"invoice as text", visit, "invoice", attachments.LetterType, false, false},
		{"previous owner's photo", beforeSale, "photo", photo, true, false},
		{"previous owner's visit, sent late", sentLate, "photo", photo, true, false},
		{"visit before a backdated sale", beforeSaleWasLogged, "photo", photo, true, false},
		{"letter in a case", dispute, "claim", attachments.LetterType, true, false},
		{"report in a case", dispute, "specialist_report", pdf, true, false},
		{"contract in a case", dispute, "contract", photo, false, false},
	} {
		file := record.Attachment{Kind: test.kind, MediaType: test.mediaType}
		for role, want := range map[authz.Role]bool{
			authz.Reception: true, authz.Workshop: test.workshop, authz.Customer: test.customer,
		} {
			if got := mayOpen(authz.Principal{Role: role}, history, test.record, file); got != want {
				t.Errorf("%s: role %s may open it: %v", test.name, role, got)
			}
		}
	}
}
