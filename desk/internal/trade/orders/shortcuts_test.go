package orders

import (
	"slices"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

func TestPinsArePersonalAndFollowPermissions(t *testing.T) {
	s := Service{DB: storetest.Open(t)}
	storetest.Update(t, s.DB, func(tx *store.Tx) error { return tx.Exec(`INSERT INTO accounts (id) VALUES (1), (2)`) })
	user := authz.Principal{Account: 1, Role: authz.ClientCustomer}
	if err := s.Pin(t.Context(), user, []string{"cart", "invoices", "/elsewhere"}); err != nil {
		t.Fatal(err)
	}
	for account, want := range map[int64]int{1: 1, 2: 0} {
		user.Account = account
		list, err := s.Shortcuts(t.Context(), user)
		if pinned := slices.DeleteFunc(list, func(s Shortcut) bool { return !s.Pinned }); err != nil || len(pinned) != want {
			t.Errorf("account %d has %v, %v", account, pinned, err)
		}
	}
}
