package store

import (
	"bytes"
	"flag"
	"io/fs"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/milepost-log/milepost/certs/fault"
)

var factCount = flag.Int("facts", 2000, "number of facts in the database that TestUpgradeAtScale upgrades")

// withMigration returns the real migrations followed by one more.
func withMigration(t *testing.T, statement string) fs.FS {
	files := fstest.MapFS{"09000_test.sql": {Data: []byte("-- +goose Up\n" + statement + ";\n")}}
	names, err := fs.Glob(migrations, "migrations/*.sql")
	must(t, err)
	for _, name := range names {
		data, err := migrations.ReadFile(name)
		must(t, err)
		files[filepath.Base(name)] = &fstest.MapFile{Data: data}
	}
	return files
}

func TestMigrationLargerThanMemory(t *testing.T) {
	t.Parallel()
	const memory = 40 << 20
	db, output := openTemp(t), new(bytes.Buffer)
	db.cfg.Log = slog.New(slog.NewTextHandler(output, nil))
	ctx := sqlite3.WithMaxMemory(t.Context(), memory)

	err := db.migrateWith(ctx, withMigration(t, `CREATE TABLE large AS SELECT randomblob(50000000) AS content`))
	if fault.Code(err) != "desk_storage" || !strings.Contains(err.Error(), "out of memory") {
		t.Fatalf("a value that exceeds the memory: %v", err)
	}
	// The sort handles 48 MB. Creating the table shows that the failed migration was rolled back.
	must(t, db.migrateWith(ctx, withMigration(t, `CREATE TABLE large AS
		WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 12000)
		SELECT sum(length(content)) FROM (SELECT zeroblob(4000) || i AS content FROM n ORDER BY -i LIMIT -1)`)))
	if !strings.Contains(output.String(), "schema=9000") {
		t.Errorf("no progress was reported: %s", output)
	}
}

// The documented scale takes a minute or more: go test -run UpgradeAtScale -args -facts 1800000
func TestUpgradeAtScale(t *testing.T) {
	cfg := Config{Path: filepath.Join(t.TempDir(), FileName), Now: time.Now, Log: slog.New(slog.NewTextHandler(t.Output(), nil))}
	old := &DB{cfg: cfg}
	must(t, old.deriveKeys())
	must(t, createPrivate(cfg.Path))
	schema15 := withMigration(t, "").(fstest.MapFS)
	for name := range schema15 {
		if name >= "00016" {
			delete(schema15, name)
		}
	}
	must(t, old.migrateWith(t.Context(), schema15))
	writer, err := old.connect(1, false)
	must(t, err)
	_, err = writer.Exec(`PRAGMA foreign_keys = off`)
	must(t, err)
	_, err = writer.Exec(`WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)
		INSERT INTO facts (kind, source, source_id, customer, fields)
		SELECT 'purchase', 'erp', printf('%08d', i), i / 6, json_object('text', hex(randomblob(60))) FROM n`, *factCount)
	must(t, err)
	must(t, writer.Close())

	db, err := Open(t.Context(), cfg)
	must(t, err)
	defer db.Close()
	count, err := Read(t.Context(), db, func(tx *Tx) (int, error) { return Value[int](tx, `SELECT count(*) FROM facts`) })
	if err != nil || count != *factCount {
		t.Errorf("%d facts after the upgrade (%v)", count, err)
	}
}
