package receipts

import (
	"errors"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/internal/receipt"
)

func TestEveryEventJoinsOneBatchAndSurvivesErasureAsAHash(t *testing.T) {
	db := storetest.Open(t)
	plain := audit.Event{Action: "customer.added"}
	storetest.Update(t, db, func(tx *store.Tx) error {
		first := audit.Record(tx, plain)
		_, second := Record(tx, plain, 7, receipt.Fact{Name: "buyer", Value: "Odile"})
		return errors.Join(first, second,
			tx.Exec(`INSERT INTO customers (id, name, phone, email) VALUES (7, 'Odile', '', ''); DELETE FROM customers`),
			closeBatch(tx), closeBatch(tx), audit.Record(tx, plain), closeBatch(tx))
	})
	got := storetest.Value[string](t, db, `SELECT json_group_array(
		json_array(anchor, length(hash), length(salt), content <> '') ORDER BY event) FROM event_leaves`)
	if want := "[[1,32,32,1],[1,32,null,0],[2,32,32,1]]"; got != want {
		t.Errorf("the leaves are %s, want %s", got, want)
	}
}

func TestFleetReceiptsNeedAccessToInvoices(t *testing.T) {
	event := Event{Action: "fleet.approved", customer: 7}
	for role, want := range map[authz.Role]bool{authz.ClientCustomer: false, authz.ClientFinancier: true} {
		if got := event.visibleTo(authz.Principal{Account: 1, Role: role, Client: 7}); got != want {
			t.Errorf("visible to %s: %t, want %t", role, got, want)
		}
	}
}
