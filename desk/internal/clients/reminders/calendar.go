package reminders

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"net/url"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/verify"
)

// Calendar serves each user's dates as an iCalendar feed at a secret address.
type Calendar struct {
	DB    *store.DB
	Model *readmodel.Model
	URL   *url.URL // public address of the portal

	// Appointments lists a client's service bookings and the dates on which vehicles should be ready for collection.
	Appointments func(tx *store.Tx, client int64) ([]Entry, error)
}

// Entry is an all-day event.
type Entry struct {
	Vehicle string
	Topic   string // identifies the entry among those of the vehicle
	Day     string // in the form 2026-01-02
	Summary i18n.Message
}

func tokenHash(token string) string { return verify.Hex(sha256.Sum256([]byte(token))) }

// Enable returns a new address for the user's feed. Any earlier address stops working.
func (c *Calendar) Enable(ctx context.Context, by authz.Principal) (link string, err error) {
	if err := by.Require(authz.UsePortal); err != nil {
		return "", err
	}
	token := rand.Text()
	return c.URL.String() + "/calendar.ics?token=" + token, c.DB.Update(ctx, func(tx *store.Tx) error {
		return tx.Exec(`INSERT INTO calendar_feeds (account, token_hash) VALUES (?, ?)
			ON CONFLICT (account) DO UPDATE SET token_hash = excluded.token_hash`, by.Account, tokenHash(token))
	})
}

// Disable revokes the address of the user's feed.
func (c *Calendar) Disable(ctx context.Context, by authz.Principal) error {
	return c.DB.Update(ctx, func(tx *store.Tx) error {
		return tx.Exec(`DELETE FROM calendar_feeds WHERE account = ?`, by.Account)
	})
}

// Enabled reports whether the user's feed has an address.
func (c *Calendar) Enabled(ctx context.Context, by authz.Principal) (bool, error) {
	return store.Read(ctx, c.DB, func(tx *store.Tx) (bool, error) {
		return store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM calendar_feeds WHERE account = ?)`, by.Account)
	})
}

// Feed returns the calendar with the given token, or store.ErrNotFound.
func (c *Calendar) Feed(ctx context.Context, token, hostName string) ([]byte, error) {
	var customer int64
	var language i18n.Language
	err := c.DB.View(ctx, func(tx *store.Tx) error {
		return tx.Get(`SELECT client, language FROM calendar_feeds JOIN accounts ON id = account
			WHERE token_hash = ? AND closed = 0`, tokenHash(token)).Scan(&customer, &language)
	})
	if err != nil {
		return nil, err
	}
	c.Model.CatchUp(ctx) // so that the feed omits a vehicle that has just been sold
	entries, err := store.Read(ctx, c.DB, func(tx *store.Tx) ([]Entry, error) {
		due, err := store.All(tx, scanEntry, `SELECT vin, value FROM client_vehicles, json_each(dates)
			WHERE customer = ? AND type = 'object' ORDER BY vin`, customer)
		if err != nil {
			return nil, err
		}
		appointments, err := c.Appointments(tx, customer)
		return append(due, appointments...), err
	})
	if err != nil {
		return nil, err
	}
	return c.encode(hostName, entries, i18n.NewPrinter(language, time.UTC), c.DB.Now()), nil
}

func scanEntry(row store.Row) (entry Entry, err error) {
	var stored date
	err = row.Scan(&entry.Vehicle, store.JSON(&stored))
	entry.Topic, entry.Day, entry.Summary = string(stored.Kind)+" "+stored.Topic, stored.Day, stored.Kind.Label()
	if stored.Estimated {
		entry.Summary = i18n.M("calendar.estimated")
	}
	if stored.Distance > 0 {
		entry.Summary = i18n.Value([]i18n.Message{entry.Summary, i18n.Distance(stored.Distance, stored.Unit)})
	}
	return entry, err
}

func (c *Calendar) encode(name string, entries []Entry, printer *i18n.Printer, now time.Time) []byte {
	calendar := ics.NewCalendarFor("milepost")
	calendar.SetXWRCalName(name)
	calendar.SetXPublishedTTL("PT6H")
	for _, entry := range entries {
		day, err := time.Parse(time.DateOnly, entry.Day)
		if err != nil {
			// Skip an entry without a valid date, such as an undated order or an estimate beyond the year 9999.
			continue
		}
		event := calendar.AddEvent(tokenHash(entry.Vehicle + entry.Topic)[:32] + "@" + c.URL.Hostname())
		event.SetDtStampTime(now)
		event.SetAllDayStartAt(day)
		event.SetAllDayEndAt(day.AddDate(0, 0, 1))
		event.SetSummary(printer.T("notify.subject", "kind", entry.Summary, "vehicle", entry.Vehicle))
		event.SetURL(c.URL.String() + vehicles.Path(entry.Vehicle))
	}
	return []byte(calendar.Serialize(ics.WithNewLineWindows))
}
