package store

import (
	"cmp"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/gofrs/flock"
	"github.com/ncruces/go-sqlite3"
	"github.com/ncruces/go-sqlite3/driver"
	_ "github.com/ncruces/go-sqlite3/vfs/xts" // registers the encrypting file layer
	"golang.org/x/crypto/xts"

	"github.com/milepost-log/milepost/certs/fault"
)

// FileName is the name of the database in the desk's data directory.
const FileName = "desk.db"

// maxReaders limits concurrent read transactions. Each connection has its own page cache.
const maxReaders = 8

// busyTimeout is how long a statement waits for another connection's lock.
const busyTimeout = 5 * time.Second

// Config locates and unlocks a database.
type Config struct {
	Path string
	Seed [32]byte         // seed of the member's desk key
	Now  func() time.Time // defaults to time.Now
	Log  *slog.Logger     // receives the progress of migrations; optional

	// ReadOnly opens an existing database without migrating it, for example to back up a running desk.
	ReadOnly bool

	// Disposable commits without waiting for the disk, so a power cut can destroy the database. Only the demo sets it.
	Disposable bool

	// Schema stops the migrations at that version, so that a test can add an earlier release's rows. 0 means the latest.
	Schema int64
}

// DB is an open database. It is safe for concurrent use.
type DB struct {
	cfg     Config
	fileKey []byte
	sealer  cipher.AEAD
	writer  *sql.DB // has a single connection, which serialises write transactions
	readers *sql.DB
	// The statements that have been compiled for the writer and for the readers.
	writes, reads statementCache
	purger        purger

	commitMu   sync.Mutex
	nextCommit chan struct{} // closed and replaced after each commit
}

// Lock reserves a data directory for this process until unlock is called. Error code: desk_busy.
func Lock(dir string) (unlock func() error, err error) {
	lock := flock.New(filepath.Join(dir, "desk.lock"))
	locked, err := lock.TryLock()
	if err != nil {
		return nil, fault.New("file", lock.Path(), "cannot lock the data directory").Because(err)
	}
	if !locked {
		return nil, fault.New("desk_busy", dir, "another desk is using this data directory").
			WithHint("one desk serves all of a member's staff: stop the other desk, or choose a directory with --data")
	}
	return lock.Unlock, nil
}

// Open opens or creates a database and updates its schema. Error codes: file, desk_key, desk_schema.
func Open(ctx context.Context, cfg Config) (*DB, error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Log = cmp.Or(cfg.Log, slog.New(slog.DiscardHandler))
	db := &DB{cfg: cfg, nextCommit: make(chan struct{})}
	db.purger.db = db
	if err := db.deriveKeys(); err != nil {
		return nil, fmt.Errorf("derive the database keys: %w", err)
	}
	if !cfg.ReadOnly {
		if err := createPrivate(cfg.Path); err != nil && !errors.Is(err, os.ErrExist) {
			return nil, err
		}
	}
	err := db.checkKey()
	if err != nil {
		return nil, err
	}
	if db.writer, err = db.connect(1, cfg.ReadOnly); err != nil {
		return nil, err
	}
	if db.readers, err = db.connect(maxReaders, true); err != nil {
		db.writer.Close()
		return nil, err
	}
	if err := db.migrate(ctx); err != nil {
		db.Close()
		return nil, db.classify(err)
	}
	if !cfg.ReadOnly {
		db.purger.request() // the previous process may have crashed between an erasure and its purge
	}
	return db, nil
}

// Close closes the database after all transactions have ended.
func (db *DB) Close() error {
	db.purger.close()
	return errors.Join(db.readers.Close(), db.writer.Close())
}

// Now returns the time on the desk's clock.
func (db *DB) Now() time.Time { return db.cfg.Now() }

func (db *DB) deriveKeys() error {
	const xtsKeySize, gcmKeySize = 64, 32
	keys, err := hkdf.Key(sha256.New, db.cfg.Seed[:], nil, "milepost/desk.db@v2", xtsKeySize+gcmKeySize)
	if err != nil {
		return err
	}
	block, err := aes.NewCipher(keys[xtsKeySize:])
	if err != nil {
		return err
	}
	db.fileKey = keys[:xtsKeySize]
	db.sealer, err = cipher.NewGCMWithRandomNonce(block)
	return err
}

// checkKey decrypts the file header without involving SQLite. Given a wrong key, SQLite would discard the
// write-ahead log as corrupt, which would lose the last transactions committed before a crash.
func (db *DB) checkKey() error {
	const signature = "SQLite format 3\x00"
	f, err := os.Open(db.cfg.Path)
	if err != nil {
		return fault.New("file", db.cfg.Path, "cannot open the database").Because(err)
	}
	defer f.Close()
	header := make([]byte, len(signature))
	if _, err := io.ReadFull(f, header); err == io.EOF {
		return nil // a new database
	} else if err != nil {
		return fault.New("desk_storage", db.cfg.Path, "cannot read the database").Because(err)
	}
	fileCipher, err := xts.NewCipher(aes.NewCipher, db.fileKey)
	if err != nil {
		return err
	}
	if fileCipher.Decrypt(header, header, 0); string(header) != signature {
		return WrongKey(db.cfg.Path)
	}
	return nil
}

// createPrivate creates an empty file that only its owner can read. SQLite would make it world-readable.
func createPrivate(path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return fault.New("file", path, "cannot create the database").Because(err)
	}
	return f.Close()
}

// uri names an existing encrypted database file. Its journals inherit the file's permissions.
func uri(path string) string {
	escaped := strings.ReplaceAll(url.QueryEscape(filepath.ToSlash(filepath.Clean(path))), "+", "%20")
	return "file:" + escaped + "?vfs=xts&mode=rw&modeof=" + escaped
}

// settings returns the statements that prepare a new connection.
func (db *DB) settings(readOnly bool) string {
	settings := fmt.Sprintf(`PRAGMA hexkey = '%x'; PRAGMA busy_timeout = %d;`, db.fileKey, busyTimeout.Milliseconds())
	if readOnly {
		// Every page that misses the cache must be decrypted again. The default cache is only 2 MB.
		return settings + `PRAGMA query_only = on; PRAGMA cache_size = -8192;`
	}
	synchronous := "full"
	if db.cfg.Disposable {
		synchronous = "off"
	}
	return settings + `PRAGMA journal_mode = wal; PRAGMA synchronous = ` + synchronous + `; PRAGMA foreign_keys = on;
		PRAGMA secure_delete = on; PRAGMA journal_size_limit = 16777216; PRAGMA cache_size = -16384;`
}

func (db *DB) connect(connections int, readOnly bool) (*sql.DB, error) {
	settings := db.settings(readOnly) + `PRAGMA temp_store = memory;`
	pool, err := driver.Open(uri(db.cfg.Path), func(conn *sqlite3.Conn) error { return conn.Exec(settings) })
	if err != nil {
		return nil, db.classify(err)
	}
	pool.SetMaxOpenConns(connections)
	pool.SetMaxIdleConns(connections)
	return pool, nil
}

// classify adds a stable error code to those SQLite errors that an operator can fix.
func (db *DB) classify(err error) error {
	switch {
	case errors.Is(err, sqlite3.FULL):
		return fault.New("desk_storage", db.cfg.Path, "the disk is full, so the change was not saved").Because(err)
	case errors.Is(err, sqlite3.CORRUPT), errors.Is(err, sqlite3.NOTADB), errors.Is(err, sqlite3.IOERR):
		return fault.New("desk_storage", db.cfg.Path, "cannot read or write the database").Because(err)
	case errors.Is(err, sqlite3.CANTOPEN):
		return fault.New("file", db.cfg.Path, "cannot open the database").Because(err)
	}
	return err
}

// WrongKey returns the error for a database that the desk key does not decrypt.
func WrongKey(path string) error {
	return fault.New("desk_key", path, "cannot decrypt the database with this desk key").
		WithHint("restore desk.db and the member's desk key from the same backup")
}

// Backup writes a consistent, encrypted copy of the database to a new file. Other transactions continue meanwhile.
func (db *DB) Backup(ctx context.Context, path string) error {
	if err := createPrivate(path); err != nil {
		return err
	}
	err := withConn(ctx, db.readers, func(conn *sqlite3.Conn) error {
		return conn.Backup("main", fmt.Sprintf("%s&hexkey=%x", uri(path), db.fileKey))
	})
	if err != nil {
		os.Remove(path)
		return fault.New("file", path, "cannot write the backup").Because(err)
	}
	return nil
}

// Check reads the whole database and reports structural damage. Error code: desk_storage.
func (db *DB) Check(ctx context.Context) error {
	return db.View(ctx, func(tx *Tx) error {
		result, err := Value[string](tx, `PRAGMA integrity_check(1)`)
		if err == nil && result != "ok" {
			return fault.New("desk_storage", db.cfg.Path, "the database is damaged: "+result)
		}
		return err
	})
}

func withConn(ctx context.Context, pool *sql.DB, use func(*sqlite3.Conn) error) error {
	conn, err := pool.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	return conn.Raw(func(raw any) error { return use(raw.(driver.Conn).Raw()) })
}
