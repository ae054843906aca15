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
	"github.com/milepost-log/milepost/desk/internal/platform/notify/smtptest"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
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
