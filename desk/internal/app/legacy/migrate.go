package legacy

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/bbolt"
	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/outbox"
)

const (
	attachmentsDir = "papers"
	outboxDir      = "outbox"

	// cleanupSetting is the name of a setting that marks the old directories as not yet deleted. The migration
	// stores the setting, and the cleanup removes it.
	cleanupSetting = "legacy.cleanup"
)

// Open is like store.Open, but first migrates a database of the previous format. The caller holds store.Lock.
func Open(ctx context.Context, cfg store.Config, member string) (*store.DB, error) {
	if Detect(cfg.Path) {
		if err := migrate(ctx, cfg, member); err != nil {
			return nil, err
		}
	}
	db, err := store.Open(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if err := db.Update(ctx, func(tx *store.Tx) error { return cleanUp(tx, filepath.Dir(cfg.Path)) }); err != nil {
		db.Close()
		return nil, err
	}
	return db, nil
}

// Detect reports whether the file at path is a readable database of the previous format.
func Detect(path string) bool {
	const magicOffset, magic, version = 16, 0xED0CDAED, 2 // in bbolt's first meta page
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	var header [2]uint32
	err = binary.Read(io.NewSectionReader(f, magicOffset, 8), binary.NativeEndian, &header)
	return err == nil && header == [2]uint32{magic, version}
}

func migrate(ctx context.Context, cfg store.Config, member string) error {
	path, dir := cfg.Path, filepath.Dir(cfg.Path)
	cfg.Path += ".new"
	// These files may remain from an interrupted migration, or from before an old backup was restored.
	stale := []string{cfg.Path, cfg.Path + "-journal", cfg.Path + "-wal", cfg.Path + "-shm", path + "-wal", path + "-shm"}
	if err := remove(stale...); err != nil {
		return err
	}
	if err := convert(ctx, path, cfg, member); err != nil {
		return errors.Join(err, remove(stale...))
	}
	// Closing the database normally merges and removes the write-ahead log. On a full disk that fails silently, so
	// check that the file is gone.
	if _, err := os.Stat(cfg.Path + "-wal"); err == nil {
		return errors.Join(fault.New("desk_storage", dir, "cannot complete the migrated database"), remove(stale...))
	}
	if err := os.Rename(cfg.Path, path); err != nil {
		return fault.New("file", path, "cannot replace the database").Because(err)
	}
	return durable.SyncDir(dir)
}

// converter copies the old data into one transaction of the new database.
type converter struct {
	source source
	tx     *store.Tx
	dir    string
	member string
	outbox *outbox.Queue // nil if the directory has none

	firstSeen   map[int64]time.Time // time of each account's first audit event
	lastClosure time.Time           // when an account was last closed
}

func convert(ctx context.Context, oldPath string, target store.Config, member string) error {
	sealer, err := newSealer(target.Seed)
	if err != nil {
		return err
	}
	old, err := bbolt.Open(oldPath, 0o600, &bbolt.Options{ReadOnly: true, Timeout: time.Second})
	if errors.Is(err, bolterrors.ErrTimeout) {
		return fault.New("desk_busy", oldPath, "the previous version of the desk is still running").
			WithHint("stop it, then start this version")
	}
	if err != nil {
		return fault.New("file", oldPath, "cannot open the database").Because(err)
	}
	defer old.Close()
	db, err := store.Open(ctx, target)
	if err != nil {
		return err
	}
	err = old.View(func(oldTx *bbolt.Tx) error {
		return db.Update(ctx, func(tx *store.Tx) error {
			c := &converter{source: source{oldTx, sealer}, tx: tx, dir: filepath.Dir(oldPath), member: member}
			return c.run()
		})
	})
	return errors.Join(err, db.Close())
}

func (c *converter) run() error {
	c.firstSeen = map[int64]time.Time{}
	for _, step := range []func() error{
		each(c.source, "deeds", c.auditEvent),
		each(c.source, "accounts", c.account),
		each(c.source, "invites", c.invitation),
		each(c.source, "sessions", c.session),
		c.openOutbox,
		each(c.source, "visits", c.visit),
		each(c.source, "costs", c.prices),
		each(c.source, "forms", c.form),
		c.remainingOutbox,
		each(c.source, "papers", c.attachment),
		func() error { return attachments.ScheduleAllUploads(c.tx) },
	} {
		if err := step(); err != nil {
			return err
		}
	}
	return c.tx.SetSetting(cleanupSetting, "due")
}

func cleanUp(tx *store.Tx, dir string) error {
	if due, err := tx.Setting(cleanupSetting); due == "" || err != nil {
		return err
	}
	if err := remove(filepath.Join(dir, attachmentsDir), filepath.Join(dir, outboxDir)); err != nil {
		return err
	}
	if err := durable.SyncDir(dir); err != nil {
		return err
	}
	return tx.SetSetting(cleanupSetting, "")
}

func remove(paths ...string) error {
	for _, path := range paths {
		if err := os.RemoveAll(path); err != nil {
			return fault.New("file", path, "cannot delete the obsolete file").Because(err)
		}
	}
	return nil
}
