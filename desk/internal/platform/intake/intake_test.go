package intake

import (
	"net/url"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

func TestTabsNeverOverwriteEachOther(t *testing.T) {
	storetest.Update(t, storetest.Open(t), func(tx *store.Tx) error {
		page, id := Page{By: authz.Principal{Account: 1}, Path: "/form"}, drafts.NewID(tx.Now())
		open := func(id string) form.View {
			f, _, err := page.Resume(tx, id)
			if err != nil {
				t.Fatal(err)
			}
			return f.View(form.Spec{}, tx.Now())
		}
		save := func(tab form.View, text string) Form {
			f := page.Read(url.Values{"id": {id}, "draft": {tab.Editor}, "say": {text}})
			if err := f.Receive(tx, form.Submission{}); err != nil {
				t.Fatal(err)
			}
			return f
		}
		first := open(id)
		save(first, "one")
		second := open(id)
		save(second, "one") // An unchanged save is not an edit.
		if f := save(first, "one, two"); f.ID != id || len(f.Errors) > 0 {
			t.Errorf("a tab conflicts with itself: %v", f.Errors)
		}
		split := save(second, "one, three")
		if again := save(second, "one, three, four"); split.ID == id || again.ID != split.ID || split.Errors[""].IsZero() {
			t.Errorf("the stale tab saved to %s and %s with the errors %v", split.ID, again.ID, split.Errors)
		}
		for id, want := range map[string]string{id: "one, two", split.ID: "one, three, four"} {
			if got := open(id).Values.Get("say"); got != want {
				t.Errorf("the draft is %q, want %q", got, want)
			}
		}
		if save(open(id), "reloaded").ID != id || save(first, "late").ID == id {
			t.Error("a reloaded page does not take the draft over from the first tab")
		}
		return nil
	})
}
