package legacy

import (
	"net/url"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// These tests cover states that the released fixture, which package desk migrates, does not contain.

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// pricedRecord signs a record about a classic vehicle that commits to an amount.
func pricedRecord(t *testing.T, id string, price record.Opening) []byte {
	const member, recordType = "dealer.example", "service.visit/1"
	body, err := jcs.Read([]byte(record.Lookup(recordType).Example))
	must(t, err)
	line := body.Get("lines").List[0].With("cost", jcs.Text(price.Commitment))
	now := record.FormatUTC(time.Now())
	text, err := record.Draft{
		Author: member, Actor: "1", ID: id, Type: recordType, Subjects: []string{"vehicle/short/123456"},
		Body:     body.With("lines", jcs.Array(line)).With("opened_at", jcs.Value{}),
		Origin:   "milepost.example/test/0123456789012345678901234567890123456789",
		Captured: now, EventTime: now, Precision: "second",
	}.Text()
	must(t, err)
	signer, err := (&keyfile.Key{Use: keyfile.UseRecord, Name: member}).Signer()
	must(t, err)
	note, err := record.Sign(text, signer)
	must(t, err)
	return note
}

func TestUnacknowledgedFormIsQueuedWithItsDraftAndAmount(t *testing.T) {
	storetest.Update(t, storetest.Open(t), func(tx *store.Tx) error {
		id := drafts.NewID(tx.Now())
		price := record.NewOpening(record.CommitmentKey{1}, id, "cost", "480.50 EUR")
		must(t, (&converter{tx: tx}).form(id, caseForm{
			Account: 1, Path: "/cars/short/123456/open/claim", Values: url.Values{"say": {"It leaks"}},
			Notes: [][]byte{pricedRecord(t, id, price)}, Costs: []record.Opening{price},
		}))
		draft, err := drafts.Get(tx, 1, id)
		if err != nil || draft.Path != "/cars/short%2F123456/open/claim" || draft.Values.Get("say") != "It leaks" {
			t.Errorf("draft: %+v, %v", draft, err)
		}
		outcome, err := submit.OutcomeOf(tx, id)
		if err != nil || !outcome.Has(submit.Pending) || outcome.Records[0].Vehicle != "short/123456" {
			t.Fatalf("outcome: %+v, %v", outcome, err)
		}
		amounts, err := attachments.Amounts(tx, outcome.Records[0].Leaf)
		if len(amounts) != 1 || amounts[0].Value != price.Value || amounts[0].State != attachments.Signed {
			t.Errorf("amounts: %+v", amounts)
		}
		return err
	})
}

func TestInvitationThatAClosedAccountMayHaveIssuedIsDropped(t *testing.T) {
	db := storetest.Open(t)
	storetest.Update(t, db, func(tx *store.Tx) error {
		c := &converter{tx: tx, firstSeen: map[int64]time.Time{}}
		must(t, c.auditEvent("", auditEvent{At: tx.Now(), Account: 1, What: "closed account", About: "3 Leo Exemple"}))
		return c.invitation("hash", invitation{Ends: tx.Now().Add(time.Hour)})
	})
	if storetest.Value[int](t, db, `SELECT count(*) FROM invitations`) != 0 {
		t.Error("the invitation was migrated")
	}
	if got := storetest.Value[string](t, db, `SELECT subject || detail FROM audit_events`); got != "account/3" {
		t.Errorf("the audit event retains %q", got)
	}
}
