package app_test

import (
	"archive/zip"
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/notify/smtptest"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
)

// sqliteFixture is a desk written by release 65cc584, with schema 16. See testdata/65cc584/generate.py for its
// contents. Its log has no data, and is never started.
type sqliteFixture struct {
	Password, TOTP string
	Invoices       map[string]string // numbers, by the path of the invoice's page
	Written        time.Time

	dir string // the desk's data directory
	log *desktest.Log
}

func unpackSQLiteFixture(t *testing.T) *sqliteFixture {
	root := t.TempDir()
	archive, err := zip.OpenReader("testdata/65cc584/desk.zip")
	desktest.Must(t, err)
	defer archive.Close()
	desktest.Must(t, os.CopyFS(root, archive))
	keys, err := fs.Glob(archive, "keys/*")
	desktest.Must(t, err)
	for _, key := range keys {
		desktest.Must(t, os.Chmod(filepath.Join(root, key), 0o600))
	}
	f := &sqliteFixture{dir: filepath.Join(root, "desk")}
	manifest, err := fs.ReadFile(archive, "manifest.json")
	desktest.Must(t, err)
	desktest.Must(t, json.Unmarshal(manifest, f))
	config, err := cluster.LoadCluster(filepath.Join(root, "cluster.toml"))
	desktest.Must(t, err)
	for i := range config.Nodes {
		config.Nodes[i].Address, err = embed.FreeAddress()
		desktest.Must(t, err)
	}
	f.log = desktest.OpenLog(t, config)
	f.log.Advance(time.Until(f.Written.Add(time.Hour)))
	return f
}

// rowCounts returns the number of rows in each table, without migrating the database.
func (f *sqliteFixture) rowCounts(t *testing.T) map[string]int {
	key, err := keyfile.ReadKeyFile(f.log.Config().KeyPath(desktest.Lyon, keyfile.UseDesk), nil)
	desktest.Must(t, err)
	db, err := store.Open(t.Context(), store.Config{Path: filepath.Join(f.dir, store.FileName), Seed: key.Seed, ReadOnly: true})
	desktest.Must(t, err)
	defer db.Close()
	desktest.Must(t, db.Check(t.Context()))
	if broken := storetest.Value[int](t, db, `SELECT count(*) FROM pragma_foreign_key_check`); broken > 0 {
		t.Errorf("%d rows violate a foreign key", broken)
	}
	counts := map[string]int{}
	for _, table := range storetest.Read(t, db, func(tx *store.Tx) ([]string, error) {
		return store.All(tx, store.Column[string], `SELECT name FROM sqlite_schema WHERE type = 'table'`)
	}) {
		counts[table] = storetest.Value[int](t, db, `SELECT count(*) FROM `+table)
	}
	return counts
}

func TestUpgradeFromSchema16(t *testing.T) {
	t.Parallel()
	f := unpackSQLiteFixture(t)
	before := f.rowCounts(t)
	for _, table := range []string{"accounts", "customers", "visits", "invoices", "records", "facts", "mails"} {
		if before[table] == 0 {
			t.Errorf("the fixture has no %s", table)
		}
	}
	opened, err := app.Open(t.Context(), app.Config{
		Cluster: f.log.Config(), Member: desktest.Lyon, Dir: f.dir, URL: "http://localhost", Now: f.log.Now,
	})
	desktest.Must(t, err)
	desktest.Must(t, opened.Close())
	after := f.rowCounts(t)
	for table, rows := range before {
		if table == "jobs" {
			rows -= before["mails"] // mail has its own queue
		}
		if table == "settings" {
			rows-- // the two default rates become one setting
		}
		if after[table] < rows {
			t.Errorf("%s had %d rows before the upgrade, and has %d", table, rows, after[table])
		}
	}

	inbox := smtptest.Start(t)
	d := f.log.Desk(desktest.Lyon, func(cfg *app.Config) { cfg.Dir, cfg.SMTP = f.dir, inbox.Config })
	code, err := totp.GenerateCode(f.TOTP, f.log.Now())
	desktest.Must(t, err)
	ada := d.Visitor()
	ada.Post("/signin", desktest.Set(nil, "email", "ada@lyon.example", "password", f.Password, "code", code))
	ada.Get("/customers").Shows("Robin Exemple")
	for path, number := range f.Invoices {
		ada.Get(path).Shows(number)
	}
	inbox.Wait(t, "robin@owner.example")
}

// addReleasedOrders adds open orders in the form in which release 65cc584 stored them. It also attributes an
// invoice to the first closed order.
func (f *sqliteFixture) addReleasedOrders(t *testing.T) {
	key, err := keyfile.ReadKeyFile(f.log.Config().KeyPath(desktest.Lyon, keyfile.UseDesk), nil)
	desktest.Must(t, err)
	db, err := store.Open(t.Context(), store.Config{Path: filepath.Join(f.dir, store.FileName), Seed: key.Seed, Schema: 16})
	desktest.Must(t, err)
	defer db.Close()
	const (
		brakes   = `"currency":"EUR","rate":"80","vat":"20","lines":[{"work":"Brakes","price":"180","hours":"1,5","pay":"customer"}`
		approved = `{"approved":true,"gross":{"hundredths":36000,"currency":"EUR"},"revision":2}`
	)
	for id, order := range map[string]struct{ stage, input, decision string }{
		"approved": {"in_progress", brakes + `]`, approved},
		"exceeded": {"in_progress", brakes + `,{},{"work":"Tyres","price":"100"}]`, approved},
		"declined": {"diagnosing", brakes + `]`, `{"gross":{"hundredths":36000,"currency":"EUR"},"revision":2}`},
		"gross":    {"diagnosing", `"currency":"EUR","vat":"0","lines":[{"work":"Belt","price":"300","hours":"4"}]`, `{}`},
		"draft":    {"", brakes + `]`, `{}`},
	} {
		storetest.Update(t, db, func(tx *store.Tx) error {
			return tx.Exec(`INSERT INTO visits VALUES (?, 3, '', iif(?2 = '', 'draft', 'open'), 1, 1, '', 'V', '', 0, NULL, ?3, ?2, '', ?4,
				0, NULL, NULL, NULL, NULL)`, id, order.stage, "{"+order.input+"}", order.decision)
		})
	}
	storetest.Update(t, db, func(tx *store.Tx) error {
		return tx.Exec(`UPDATE invoices SET source = (SELECT 'visit/' || min(id) FROM visits WHERE work_id IS NOT NULL) WHERE id = 1`)
	})
}

func TestUpgradeRetainsTheTotalsOfOrders(t *testing.T) {
	t.Parallel()
	f := unpackSQLiteFixture(t)
	f.addReleasedOrders(t)
	d := f.log.Desk(desktest.Lyon, func(cfg *app.Config) { cfg.Dir = f.dir })
	admin := authz.Principal{Role: authz.Administrator}
	for id, want := range map[string]struct {
		gross             int64
		undecided, events int
	}{
		"approved": {360_00, 0, 1}, "exceeded": {480_00, 2, 1}, "declined": {360_00, 1, 1}, "gross": {300_00, 1, 0},
		"draft": {360_00, 1, 0},
	} {
		order, err := d.Visits.Get(t.Context(), admin, id)
		desktest.Must(t, err)
		trail, err := d.Visits.Trail(t.Context(), admin, order)
		desktest.Must(t, err)
		if bill := order.Bill(); bill.Gross.Hundredths != want.gross || bill.Incomplete ||
			len(order.Estimate().Jobs) != want.undecided || len(trail) != want.events || want.events > 0 &&
			trail[0].Amount.Hundredths != 360_00 {
			t.Errorf("%s: the bill is %+v, and the trail %+v", id, bill, trail)
		}
	}

	closed := storetest.Read(t, d.DB, func(tx *store.Tx) ([]string, error) {
		return store.All(tx, store.Column[string], `SELECT id FROM visits WHERE work_id IS NOT NULL ORDER BY id`)
	})
	if len(closed) < 2 {
		t.Fatalf("the fixture has %d closed orders", len(closed))
	}
	for i, id := range closed {
		repair, err := d.Billing.PreviewRepair(t.Context(), admin, id)
		desktest.Must(t, err)
		order := repair.Order
		logged := storetest.Value[int64](t, d.DB, `SELECT coalesce(sum(replace(replace(value, '.', ''), ' EUR', '')), 0)
			FROM amounts WHERE leaf = ?`, order.Work().Leaf)
		if got := order.Total().Net.Hundredths; got != logged || (order.Invoicing() == visits.Invoiced) != (i == 0) {
			t.Errorf("order %s has %d and is %q, but its record has %d", order.Order, got, order.Invoicing(), logged)
		}
		if i == 0 && order.Customer != repair.Issued[0].Customer {
			t.Errorf("the invoiced order belongs to customer %d", order.Customer)
		}
	}
}
