package store

import (
	"context"
	"embed"
	"fmt"
	"io/fs"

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
	provider, err := goose.NewProvider(goose.DialectSQLite3, db.writer, files, goose.WithDisableGlobalRegistry(true))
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
	if _, err := provider.Up(ctx); err != nil {
		return fmt.Errorf("migrate the database: %w", err)
	}
	return nil
}
