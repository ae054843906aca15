package store

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/ncruces/go-sqlite3/driver"
	"github.com/pressly/goose/v3"

	"github.com/milepost-log/milepost/certs/fault"
)

//go:embed migrations/*.sql
var migrations embed.FS

// migrate applies the missing migrations, each in its own transaction.
func (db *DB) migrate(ctx context.Context) error {
	files, err := fs.Sub(migrations, "migrations")
	if err != nil {
		return err
	}
	return db.migrateWith(ctx, files)
}

func (db *DB) migrateWith(ctx context.Context, files fs.FS) error {
	connector, err := (&driver.SQLite{}).OpenConnector(uri(db.cfg.Path))
	if err != nil {
		return err
	}
	// A connection has at most 256 MB, so the sort behind a large index needs temporary files. They are encrypted.
	pool := sql.OpenDB(migrationConnector{connector, db.settings(db.cfg.ReadOnly) + `PRAGMA temp_store = file;`})
	defer pool.Close()
	pool.SetMaxOpenConns(1)
	provider, err := goose.NewProvider(goose.DialectSQLite3, pool, files, goose.WithDisableGlobalRegistry(true))
	if err != nil {
		return fmt.Errorf("load the migrations: %w", err)
	}
	current, supported, err := provider.GetVersions(ctx)
	if err != nil {
		return fmt.Errorf("read the schema version: %w", err)
	}
	if current > supported {
		problem := fmt.Sprintf("the database has schema %d, but this version supports up to %d", current, supported)
		return fault.New("desk_schema", db.cfg.Path, problem).
			WithHint("run the newer version of milepost, or restore a backup from before the upgrade")
	}
	if db.cfg.ReadOnly {
		return nil
	}
	for _, source := range provider.ListSources() {
		if source.Version <= current || db.cfg.Schema > 0 && source.Version > db.cfg.Schema {
			continue
		}
		stop := func() {}
		if current > 0 { // a new database has nothing to wait for
			stop = db.reportProgress(source.Version, supported)
		}
		_, err := provider.UpByOne(ctx)
		if stop(); err != nil {
			return fault.New("desk_storage", db.cfg.Path, fmt.Sprintf("cannot migrate to schema %d", source.Version)).
				Because(err).WithHint("no data was lost; check the free space here and in SQLITE_TMPDIR or /tmp")
		}
	}
	return nil
}

// reportProgress logs that a migration is running, until stop is called.
func (db *DB) reportProgress(schema, last int64) (stop func()) {
	const every = 10 * time.Second
	started, done := time.Now(), make(chan struct{})
	report := func() {
		db.cfg.Log.Info("migrating the desk's database", "schema", schema, "of", last,
			"elapsed", time.Since(started).Round(time.Second))
	}
	report()
	go func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(every):
				report()
			}
		}
	}()
	return func() { close(done) }
}

// migrationConnector opens connections of type migrationConn.
type migrationConnector struct {
	sqldriver.Connector
	settings string
}

func (c migrationConnector) Connect(ctx context.Context) (sqldriver.Conn, error) {
	opened, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	conn := opened.(driver.Conn)
	if err := conn.Raw().Exec(c.settings); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return migrationConn{conn}, nil
}

// migrationConn turns the panic with which the driver reports a lack of memory into an error. Package sql would
// otherwise retain a lock, and the rollback would wait for it forever.
type migrationConn struct{ driver.Conn }

func (c migrationConn) ExecContext(
	ctx context.Context, query string, args []sqldriver.NamedValue,
) (result sqldriver.Result, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("%v", cause)
		}
	}()
	return c.Conn.(sqldriver.ExecerContext).ExecContext(ctx, query, args)
}
