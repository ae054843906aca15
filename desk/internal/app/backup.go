package app

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/app/legacy"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/backupdir"
)

const backupFormat = "milepost/desk-backup@v1"

// Backup writes a consistent snapshot of the desk in dataDir to the new directory backupDir, and verifies it. It needs
// the seed of the member's desk key to open the encrypted database.
func Backup(ctx context.Context, dataDir, backupDir string, seed [32]byte) error {
	source := store.Config{Path: filepath.Join(dataDir, store.FileName), Seed: seed, ReadOnly: true}
	if legacy.Detect(source.Path) {
		return fault.New("data_dir", dataDir, "the desk has not been migrated from the previous version yet").
			WithHint("stop the desk and copy the whole directory instead")
	}
	return backupdir.Create(backupDir, backupFormat, func(dir string) error {
		copied := store.Config{Path: filepath.Join(dir, store.FileName), Seed: seed, ReadOnly: true}
		if err := withDB(ctx, source, func(db *store.DB) error { return db.Backup(ctx, copied.Path) }); err != nil {
			return err
		}
		return withDB(ctx, copied, func(db *store.DB) error { return db.Check(ctx) })
	})
}

// Restore creates dataDir, which must be absent or empty, from a backup.
func Restore(ctx context.Context, dataDir, backupDir string, seed [32]byte) error {
	return backupdir.Restore(backupDir, dataDir, backupFormat, func(dir string) error {
		return withDB(ctx, store.Config{Path: filepath.Join(dir, store.FileName), Seed: seed}, func(db *store.DB) error {
			return db.Update(ctx, func(tx *store.Tx) error {
				if err := auth.RevokeTokens(tx); err != nil {
					return err
				}
				return audit.Record(tx, audit.Event{Action: "backup.restored"})
			})
		})
	})
}

// withDB opens an existing database and passes it to use.
func withDB(ctx context.Context, cfg store.Config, use func(*store.DB) error) error {
	if _, err := os.Stat(cfg.Path); err != nil {
		return fault.New("file", cfg.Path, "cannot find the desk's database").Because(errors.Unwrap(err))
	}
	db, err := store.Open(ctx, cfg)
	if err != nil {
		return err
	}
	return errors.Join(use(db), db.Close())
}
