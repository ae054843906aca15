package app

import (
	"context"
	"path/filepath"

	"github.com/milepost-log/milepost/desk/internal/platform/status"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Problems reads the failures of outside services from a desk's database, even while the desk runs.
func Problems(ctx context.Context, dataDir string, seed [32]byte) (problems []error, err error) {
	cfg := store.Config{Path: filepath.Join(dataDir, store.FileName), Seed: seed, ReadOnly: true}
	err = withDB(ctx, cfg, func(db *store.DB) error {
		services, err := store.Read(ctx, db, status.ReadOutside)
		problems = services.Problems()
		return err
	})
	return problems, err
}
