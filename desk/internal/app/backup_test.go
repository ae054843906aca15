package app

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

var backupSeed = [32]byte{1}

func openCopy(t *testing.T, dir string) *store.DB {
	t.Helper()
	db, err := store.Open(t.Context(), store.Config{Path: filepath.Join(dir, store.FileName), Seed: backupSeed})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return db
}

func TestBackupOfABusyDesk(t *testing.T) {
	data, backup, restored := t.TempDir(), t.TempDir(), t.TempDir()
	db := openCopy(t, data)
	storetest.Update(t, db, func(tx *store.Tx) error {
		return errors.Join(
			auth.ImportAccount(tx, "dealer.example", auth.FullAccount{Principal: authz.Principal{Account: 1}}),
			auth.ImportSession(tx, "token", 1, tx.Now(), tx.Now()),
			auth.ImportInvitation(tx, "code", auth.Invitation{}),
			tx.Exec(`INSERT INTO api_tokens (account, name, hash, scopes, expires_at) VALUES (1, 'ERP', x'01', '[]', 0)`),
		)
	})

	// Every transaction adds a row to each of two tables, so a consistent copy has equally many in both.
	ctx, stop := context.WithCancel(t.Context())
	var writer sync.WaitGroup
	writer.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			err := db.Update(t.Context(), func(tx *store.Tx) error {
				key := strconv.Itoa(i)
				return errors.Join(
					tx.SetSetting(key, "test"),
					tx.Exec(`INSERT INTO jobs (kind, key, created_at) VALUES ('test', ?, 0)`, key),
				)
			})
			if err != nil {
				t.Errorf("write during the backup: %v", err)
			}
		}
	})
	err := Backup(t.Context(), data, backup, backupSeed)
	stop()
	writer.Wait()
	if err != nil {
		t.Fatal(err)
	}

	err = Restore(t.Context(), restored, backup, [32]byte{2})
	if left, _ := os.ReadDir(restored); fault.Code(err) != "desk_key" || len(left) > 0 {
		t.Errorf("restore with the wrong key: %v, leaving %v", err, left)
	}
	if err := Restore(t.Context(), restored, backup, backupSeed); err != nil {
		t.Fatal(err)
	}
	db = openCopy(t, restored)
	count := func(rows string) int { return storetest.Value[int](t, db, `SELECT count(*) FROM `+rows) }
	for table, want := range map[string]int{
		"accounts": 1, "sessions": 0, "invitations": 0, "api_tokens": 0, "jobs": count(`settings WHERE value = 'test'`),
	} {
		if got := count(table); got != want {
			t.Errorf("%s has %d rows, want %d", table, got, want)
		}
	}
}
