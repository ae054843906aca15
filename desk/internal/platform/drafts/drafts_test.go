package drafts

import (
	"net/url"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

func TestDraftBelongsToOneAccountAndPage(t *testing.T) {
	storetest.Update(t, storetest.Open(t), func(tx *store.Tx) error {
		id := NewID(tx.Now())
		if err := Save(tx, Draft{FormID: id, Account: 1, Path: "/a", Values: url.Values{"say": {"mine"}}}); err != nil {
			return err
		}
		for _, other := range []Draft{
			{FormID: id, Account: 2, Path: "/a"}, {FormID: id, Account: 1, Path: "/b"}, {FormID: "x", Account: 1},
		} {
			if err := Save(tx, other); err != ErrInvalidForm {
				t.Errorf("saving %+v: %v", other, err)
			}
		}
		if _, err := Get(tx, 2, id); err != store.ErrNotFound {
			t.Errorf("reading another account's draft: %v", err)
		}
		if page, err := List(tx, authz.Principal{Account: 2}, ""); err != nil || len(page.Items) > 0 {
			t.Errorf("another account lists %v (%v)", page, err)
		}
		draft, err := Get(tx, 1, id)
		if draft.Values.Get("say") != "mine" {
			t.Errorf("the draft became %+v", draft)
		}
		return err
	})
}
