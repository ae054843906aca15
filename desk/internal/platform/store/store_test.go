package store

import (
	"bytes"
	"crypto/aes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/xts"

	"github.com/milepost-log/milepost/certs/fault"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openTemp(t *testing.T) *DB {
	t.Helper()
	db, err := Open(t.Context(), Config{Path: filepath.Join(t.TempDir(), "odd name?#%+.db"), Seed: [32]byte{1}})
	must(t, err)
	t.Cleanup(func() { db.Close() })
	return db
}

func exec(t *testing.T, db *DB, query string, args ...any) {
	t.Helper()
	must(t, db.Update(t.Context(), func(tx *Tx) error { return tx.Exec(query, args...) }))
}

func setting(t *testing.T, db *DB, name string) string {
	t.Helper()
	value, err := Read(t.Context(), db, func(tx *Tx) (string, error) { return tx.Setting(name) })
	must(t, err)
	return value
}

// onDisk returns the database and its write-ahead log, as stored and as decrypted with the key.
func onDisk(t *testing.T, db *DB) (stored, decrypted []byte) {
	t.Helper()
	const sector = 512
	cipher, err := xts.NewCipher(aes.NewCipher, db.fileKey)
	must(t, err)
	for _, suffix := range []string{"", "-wal"} {
		data, err := os.ReadFile(db.cfg.Path + suffix)
		must(t, err)
		stored = append(stored, data...)
		for i := 0; i+sector <= len(data); i += sector {
			cipher.Decrypt(data[i:i+sector], data[i:i+sector], uint64(i/sector))
		}
		decrypted = append(decrypted, data...)
	}
	return stored, decrypted
}

func TestErasedDataIsUnreadableEvenWithTheKey(t *testing.T) {
	db, name := openTemp(t), []byte("Odile Exemple")
	exec(t, db, `INSERT INTO settings VALUES ('customer', ?)`, string(name))
	if stored, decrypted := onDisk(t, db); bytes.Contains(stored, name) || !bytes.Contains(decrypted, name) {
		t.Fatal("the name must be readable with the key, and only with the key")
	}
	must(t, db.Update(t.Context(), func(tx *Tx) error {
		tx.Purge()
		return tx.Exec(`DELETE FROM settings`)
	}))
	if _, decrypted := onDisk(t, db); bytes.Contains(decrypted, name) {
		t.Error("the erased name is still on disk")
	}
}

func TestErasureDuringALongRead(t *testing.T) {
	t.Parallel()
	db, name := openTemp(t), []byte("Odile Exemple")
	exec(t, db, `INSERT INTO settings VALUES ('customer', ?)`, string(name))
	must(t, db.View(t.Context(), func(reader *Tx) error {
		_, err := reader.Setting("customer")
		must(t, db.Update(t.Context(), func(tx *Tx) error {
			tx.Purge()
			return tx.Exec(`DELETE FROM settings`)
		}))
		if _, decrypted := onDisk(t, db); !bytes.Contains(decrypted, name) {
			t.Error("the read did not prevent the purge")
		}
		return err
	}))
	// No further write is needed to complete the erasure.
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		if _, decrypted := onDisk(t, db); !bytes.Contains(decrypted, name) {
			return
		} else if time.Now().After(deadline) {
			t.Fatal("the erased name is still on disk")
		}
	}
}

func TestOpenRefusesWrongKeyAndNewerSchema(t *testing.T) {
	db := openTemp(t)
	exec(t, db, `INSERT INTO goose_db_version (version_id, is_applied) VALUES (9999, 1)`)
	must(t, db.Close())
	before, err := os.ReadFile(db.cfg.Path)
	must(t, err)
	for code, cfg := range map[string]Config{"desk_schema": db.cfg, "desk_key": {Path: db.cfg.Path}} {
		if _, err := Open(t.Context(), cfg); fault.Code(err) != code {
			t.Errorf("got %v, want code %s", err, code)
		}
	}
	if after, _ := os.ReadFile(db.cfg.Path); !bytes.Equal(before, after) {
		t.Error("a refused database was modified")
	}
}

// After a crash, the latest transactions exist only in the write-ahead log. SQLite discards a log that it cannot read.
func TestWrongKeyAfterCrashLosesNothing(t *testing.T) {
	db := openTemp(t)
	exec(t, db, `INSERT INTO settings VALUES ('a', 'saved')`)
	crashed := Config{Path: filepath.Join(t.TempDir(), FileName)}
	for _, suffix := range []string{"", "-wal"} {
		data, err := os.ReadFile(db.cfg.Path + suffix)
		must(t, err)
		must(t, os.WriteFile(crashed.Path+suffix, data, 0o600))
	}
	if _, err := Open(t.Context(), crashed); fault.Code(err) != "desk_key" {
		t.Fatalf("got %v, want code desk_key", err)
	}
	crashed.Seed = db.cfg.Seed
	reopened, err := Open(t.Context(), crashed)
	must(t, err)
	defer reopened.Close()
	if setting(t, reopened, "a") != "saved" {
		t.Error("the last transaction was lost")
	}
}

func TestFullDiskRollsBack(t *testing.T) {
	db := openTemp(t)
	exec(t, db, `PRAGMA max_page_count = 1`) // SQLite raises this to the current size
	err := db.Update(t.Context(), func(tx *Tx) error {
		tx.AfterCommit(func() { t.Error("the commit callback ran") })
		must(t, tx.SetSetting("small", "value"))
		return errors.Join(tx.SetSetting("large", strings.Repeat("x", 1<<20)), tx.SetSetting("small", "later"))
	})
	if fault.Code(err) != "desk_storage" || setting(t, db, "small") != "" {
		t.Errorf("error %v, stored %q", err, setting(t, db, "small"))
	}
	exec(t, db, `INSERT INTO settings VALUES ('still', 'writable')`)
}

func TestViewCannotWrite(t *testing.T) {
	if openTemp(t).View(t.Context(), func(tx *Tx) error { return tx.SetSetting("a", "b") }) == nil {
		t.Error("a read transaction wrote")
	}
}

func TestBackupOfRunningDatabase(t *testing.T) {
	db := openTemp(t)
	exec(t, db, `INSERT INTO settings VALUES ('a', 'committed')`)
	source, err := Open(t.Context(), Config{Path: db.cfg.Path, Seed: db.cfg.Seed, ReadOnly: true})
	must(t, err)
	defer source.Close()
	path := filepath.Join(t.TempDir(), "backup")
	must(t, db.Update(t.Context(), func(tx *Tx) error {
		return errors.Join(tx.SetSetting("a", "in progress"), source.Backup(t.Context(), path))
	}))
	if source.Backup(t.Context(), path) == nil {
		t.Error("an existing backup was overwritten")
	}
	restored, err := Open(t.Context(), Config{Path: path, Seed: db.cfg.Seed})
	must(t, err)
	defer restored.Close()
	must(t, restored.Check(t.Context()))
	if got := setting(t, restored, "a"); got != "committed" {
		t.Errorf("the backup contains %q", got)
	}
}

func TestLockIsExclusive(t *testing.T) {
	dir := t.TempDir()
	unlock, err := Lock(dir)
	must(t, err)
	defer unlock()
	if _, err := Lock(dir); fault.Code(err) != "desk_busy" {
		t.Errorf("second lock: %v", err)
	}
}

func TestColumnsRoundTrip(t *testing.T) {
	must(t, openTemp(t).View(t.Context(), func(tx *Tx) error {
		at, list := time.UnixMilli(1_700_000_000_123), []string{"a", "b"}
		var gotAt, gotZero time.Time
		var gotList []string
		must(t, tx.Get(`SELECT ?, ?, ?`, at, time.Time{}, JSON(&list)).Scan(&gotAt, &gotZero, JSON(&gotList)))
		if !gotAt.Equal(at) || !gotZero.IsZero() || !slices.Equal(gotList, list) {
			t.Errorf("got %v, %v, %v", gotAt, gotZero, gotList)
		}
		sealed := tx.Seal("seed/1", []byte("secret"))
		if secret, err := tx.Unseal("seed/1", sealed); string(secret) != "secret" {
			t.Errorf("unsealed %q, %v", secret, err)
		}
		if _, err := tx.Unseal("seed/2", sealed); err == nil {
			t.Error("a sealed value opened under another label")
		}
		return nil
	}))
}

func TestListReturnsEveryRowOnce(t *testing.T) {
	db := openTemp(t)
	exec(t, db, `CREATE TABLE items (rank INTEGER, name TEXT);
		INSERT INTO items VALUES (1, 'a'), (1, 'b'), (1, 'c'), (2, 'hidden'), (9, 'd'), (10, 'e'), (10, 'f')`)
	for descending, want := range map[bool]string{false: "ab cd ef", true: "fe dc ba"} {
		query := Query{Select: "name", From: "items", Where: "name <> ?", Args: []any{"hidden"},
			Key: []string{"rank", "name"}, Descending: descending, Limit: 2}
		var pages []string
		for more := true; more; more = query.After != "" {
			page, err := Read(t.Context(), db, func(tx *Tx) (Page[string], error) {
				return List(tx, Column[string], query)
			})
			must(t, err)
			pages, query.After = append(pages, strings.Join(page.Items, "")), page.Next
		}
		if got := strings.Join(pages, " "); got != want {
			t.Errorf("got pages %q, want %q", got, want)
		}
	}
}

func FuzzCursor(f *testing.F) {
	f.Add("WzEsImEiXQ")
	f.Add("W3t9LDFd")
	f.Fuzz(func(t *testing.T, cursor string) {
		if values, err := parseCursor(cursor, 2); err != ErrCursor && len(values) != 2 {
			t.Errorf("got %v, %v", values, err)
		}
	})
}
