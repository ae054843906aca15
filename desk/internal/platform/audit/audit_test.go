package audit

import (
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

func TestListPagesFromNewestToOldest(t *testing.T) {
	storetest.Update(t, storetest.Open(t), func(tx *store.Tx) error {
		if Record(tx, Event{}) == nil {
			t.Error("an event without an action was recorded")
		}
		for account := range int64(store.PageSize + 1) {
			if err := Record(tx, Event{Account: account, Action: "visit.closed"}); err != nil {
				return err
			}
		}
		first, err := List(tx, "")
		if err != nil || first.Items[0].Account != store.PageSize || first.Items[0].At.IsZero() {
			t.Fatalf("first page: %+v, %v", first, err)
		}
		last, err := List(tx, first.Next)
		if len(last.Items) != 1 || last.Items[0].Account != 0 || last.Next != "" {
			t.Errorf("last page: %+v", last)
		}
		return err
	})
}
