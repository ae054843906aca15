package helpdesk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/verify/cases"
)

var (
	agent = authz.Principal{Account: 1, Role: authz.Support}
	buyer = authz.Principal{Account: 2, Role: authz.ClientCustomer, Client: 1}
)

func newService(t *testing.T, now *time.Time) *Service {
	db := storetest.OpenWithClock(t, func() time.Time { return *now })
	storetest.Update(t, db, func(tx *store.Tx) error {
		return tx.Exec(`INSERT INTO customers (name, phone, email) VALUES ('Vans', '', '')`)
	})
	calendar := &cases.Calendar{Zone: "UTC", Weekend: []int64{6, 7}, DaysOff: []string{"2026-05-11"}}
	return &Service{
		DB:          db,
		Notify:      func(*store.Tx, notify.Event) error { return nil },
		WorkingDays: func(context.Context) *cases.Calendar { return calendar },
	}
}

func TestTicketDeadlines(t *testing.T) {
	now := time.Date(2026, 5, 8, 9, 0, 0, 0, time.UTC) // the Friday before a holiday
	s := newService(t, &now)
	var ticket Ticket
	for i, step := range []struct {
		by       authz.Principal
		priority Priority
		state    State
		due      string
	}{
		{buyer, Normal, Open, "Thu 23:59"},
		{buyer, Urgent, Open, "Fri 14:00"},
		{buyer, Urgent, Open, "Fri 14:00"},
		{agent, High, Answered, ""},
		{agent, High, Closed, ""},
		{buyer, High, Open, "Tue 23:59"},
	} {
		var err error
		ticket, err = s.Post(t.Context(), step.by, Post{
			FormID: drafts.NewID(now), Ticket: ticket.ID, Subject: "Late", Body: "Any news?", Priority: step.priority,
			Close: step.state == Closed,
		})
		due := ""
		if ticket.Overdue(now.AddDate(0, 1, 0)) {
			due = ticket.Due.UTC().Format("Mon 15:04")
		}
		if err != nil || ticket.State != step.state || due != step.due {
			t.Fatalf("step %d: %+v, %v", i, ticket, err)
		}
		now = now.Add(time.Hour)
	}
}

func TestDailyLimit(t *testing.T) {
	now := time.Now()
	s := newService(t, &now)
	open := func() error {
		_, err := s.Post(t.Context(), buyer, Post{FormID: drafts.NewID(now), Subject: "A", Body: "B", Priority: Normal})
		return err
	}
	for i := range dailyMessages + 1 {
		if err := open(); (err != nil) != (i == dailyMessages) {
			t.Fatalf("message %d: %v", i+1, err)
		}
	}
	now = now.Add(25 * time.Hour)
	if err := open(); err != nil {
		t.Error(err)
	}
}

func TestArticleSearch(t *testing.T) {
	now := time.Now()
	s, id := newService(t, &now), drafts.NewID(now)
	for _, save := range []struct {
		by      authz.Principal
		article Article
		want    error
	}{
		{agent, Article{id, 0, "?", "!"}, nil},
		{agent, Article{id, 1, "Depot", "Closed on Sundays"}, nil},
		{agent, Article{id, 2, "Dépôt hours", "Open on Saturdays"}, nil},
		{agent, Article{id, 2, "Depot", "Stale"}, store.ErrConflict},
		{buyer, Article{id, 3, "Depot", "Forged"}, authz.ErrForbidden},
	} {
		if err := s.SaveArticle(t.Context(), save.by, save.article); !errors.Is(err, save.want) {
			t.Fatalf("%+v: %v", save.article, err)
		}
	}
	for query, want := range map[string]int{
		"saturday DEPOT": 1, "depot sunday": 0, "spending": 1, `%"'`: 1 + len(builtIn),
	} {
		page, err := s.Articles(t.Context(), buyer, i18n.NewPrinter(i18n.English, nil), query, "")
		if err != nil || len(page.Items) != want {
			t.Errorf("%q found %v, %v", query, page.Items, err)
		}
	}
}

func TestEverySortOrderHasAnIndex(t *testing.T) {
	db := storetest.Open(t)
	for column, expression := range sortOrders {
		plan, err := store.Read(t.Context(), db, func(tx *store.Tx) ([]json.RawMessage, error) {
			return store.Objects(tx, `EXPLAIN QUERY PLAN SELECT subject FROM tickets ORDER BY `+expression+`, id LIMIT 50`)
		})
		if steps := fmt.Sprintf("%s", plan); err != nil || strings.Contains(steps, "TEMP B-TREE") {
			t.Errorf("sorting by %s has the plan %s (%v)", column, steps, err)
		}
	}
}
