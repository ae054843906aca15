package store

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/milepost-log/milepost/certs/fault"
)

var (
	// ErrNotFound reports that a query for one row found none.
	ErrNotFound error = fault.New("not_found", "", "the requested item does not exist")

	// ErrConflict reports that a row changed after the user loaded the form.
	ErrConflict error = fault.New("desk_conflict", "", "the item was changed in another tab or by another user")
)

// Tx is a transaction. It belongs to the goroutine that runs the View or Update callback.
type Tx struct {
	ctx         context.Context
	db          *DB
	sql         *sql.Tx
	now         time.Time
	afterCommit []func()
	statements  map[string]*sql.Stmt // keyed by query text; package sql closes them with the transaction
	iterating   []string             // the queries whose rows All is reading
	cache       *statementCache      // of the connection's pool
	trace       Tracer               // may be nil
	aborted     error                // set once SQLite may have rolled the transaction back
}

// Tracer receives each statement with its arguments.
type Tracer func(query string, args []any)

type tracerKey struct{}

// WithTracer returns a context whose transactions report their statements, so that tests can inspect them.
func WithTracer(ctx context.Context, trace Tracer) context.Context {
	return context.WithValue(ctx, tracerKey{}, trace)
}

// View runs the given function in a read-only transaction.
func (db *DB) View(ctx context.Context, read func(*Tx) error) error {
	return db.classify(db.transact(ctx, db.readers, &db.reads, &sql.TxOptions{ReadOnly: true}, read))
}

// Update runs the given function in a write transaction. It commits the transaction durably unless the function
// returns an error.
func (db *DB) Update(ctx context.Context, write func(*Tx) error) error {
	err := db.transact(ctx, db.writer, &db.writes, nil, write)
	if err == nil {
		db.commitMu.Lock()
		defer db.commitMu.Unlock()
		close(db.nextCommit)
		db.nextCommit = make(chan struct{})
	}
	return db.classify(err)
}

// NextCommit returns a channel that is closed when Update next succeeds. To wait for a row without polling, call it
// before looking for the row.
func (db *DB) NextCommit() <-chan struct{} {
	db.commitMu.Lock()
	defer db.commitMu.Unlock()
	return db.nextCommit
}

// Read is like DB.View for a callback that returns a value.
func Read[T any](ctx context.Context, db *DB, read func(*Tx) (T, error)) (result T, err error) {
	err = db.View(ctx, func(tx *Tx) error {
		result, err = read(tx)
		return err
	})
	return result, err
}

func (db *DB) transact(
	ctx context.Context, pool *sql.DB, cache *statementCache, options *sql.TxOptions, run func(*Tx) error,
) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	// Ignore cancellation once the transaction begins, so that closing a browser tab cannot abort a save.
	ctx = context.WithoutCancel(ctx)
	inner, err := pool.BeginTx(ctx, options)
	if err != nil {
		return err
	}
	defer inner.Rollback()
	tx := &Tx{ctx: ctx, db: db, sql: inner, now: db.Now(), statements: map[string]*sql.Stmt{}, cache: cache}
	tx.trace, _ = ctx.Value(tracerKey{}).(Tracer)
	if err := run(tx); err != nil || tx.aborted != nil {
		return cmp.Or(tx.aborted, err)
	}
	if err := inner.Commit(); err != nil {
		return err
	}
	for _, callback := range tx.afterCommit {
		callback()
	}
	for query := range tx.statements {
		cache.retain(ctx, pool, query)
	}
	return nil
}

// observe returns err unchanged. Some errors make SQLite roll back automatically, and after such an error observe
// marks the transaction as aborted. Without this mark, later statements would run outside the transaction and commit
// individually.
func (tx *Tx) observe(err error) error {
	for _, code := range []error{sqlite3.FULL, sqlite3.IOERR, sqlite3.NOMEM, sqlite3.BUSY, sqlite3.INTERRUPT} {
		if errors.Is(err, code) {
			tx.aborted = err
		}
	}
	return err
}

// Now returns the time at which the transaction began.
func (tx *Tx) Now() time.Time { return tx.now }

// AfterCommit registers a callback that runs only if the transaction commits.
func (tx *Tx) AfterCommit(callback func()) { tx.afterCommit = append(tx.afterCommit, callback) }

// Purge marks the transaction as an erasure: after the commit, earlier row versions are removed from disk.
func (tx *Tx) Purge() { tx.AfterCommit(tx.db.purger.request) }

// prepare returns the compiled form of a query, which is valid for the rest of the transaction.
func (tx *Tx) prepare(query string) (statement *sql.Stmt, err error) {
	if tx.aborted != nil {
		return nil, tx.aborted
	}
	if slices.Contains(tx.iterating, query) { // a statement has only one cursor
		statement, err = tx.sql.PrepareContext(tx.ctx, query)
		return statement, tx.observe(err)
	}
	if statement := tx.statements[query]; statement != nil {
		return statement, nil
	}
	if retained := tx.cache.get(query); retained != nil {
		tx.statements[query] = tx.sql.StmtContext(tx.ctx, retained)
	} else {
		tx.statements[query], err = tx.sql.PrepareContext(tx.ctx, query)
	}
	return tx.statements[query], tx.observe(err)
}

// Exec runs an SQL statement. If there are no arguments, query may contain several statements.
func (tx *Tx) Exec(query string, args ...any) error {
	if len(args) == 0 && tx.aborted == nil { // the query may contain several statements, which cannot be prepared
		_, err := tx.sql.ExecContext(tx.ctx, query, tx.bind(query, nil)...)
		return tx.observe(err)
	}
	_, err := tx.ExecCount(query, args...)
	return err
}

// ExecCount runs a statement and returns the number of rows that it changed.
func (tx *Tx) ExecCount(query string, args ...any) (int64, error) {
	statement, err := tx.prepare(query)
	if err != nil {
		return 0, err
	}
	result, err := statement.ExecContext(tx.ctx, tx.bind(query, args)...)
	if err != nil {
		return 0, tx.observe(err)
	}
	return result.RowsAffected()
}

// Get runs a query for one row. If there is none, Row.Scan returns ErrNotFound.
func (tx *Tx) Get(query string, args ...any) Row {
	return Row{scan: func(targets ...any) error {
		statement, err := tx.prepare(query)
		if err != nil {
			return err
		}
		err = tx.observe(statement.QueryRowContext(tx.ctx, tx.bind(query, args)...).Scan(targets...))
		if errors.Is(err, sql.ErrNoRows) {
			return ErrNotFound
		}
		return err
	}}
}

// Setting returns a named value, or "" if it is not set.
func (tx *Tx) Setting(name string) (string, error) {
	return Value[string](tx, `SELECT coalesce((SELECT value FROM settings WHERE name = ?), '')`, name)
}

// SetSetting stores a named value.
func (tx *Tx) SetSetting(name, value string) error {
	return tx.Exec(`INSERT INTO settings (name, value) VALUES (?, ?)
		ON CONFLICT (name) DO UPDATE SET value = excluded.value`, name, value)
}

// Seal encrypts and authenticates a secret. The label identifies the column and row, so that the ciphertext is
// invalid if copied elsewhere.
func (tx *Tx) Seal(label string, secret []byte) []byte {
	return tx.db.sealer.Seal(nil, nil, secret, []byte(label))
}

// Unseal reverses Seal. Error code: desk_storage.
func (tx *Tx) Unseal(label string, sealed []byte) ([]byte, error) {
	secret, err := tx.db.sealer.Open(nil, nil, sealed, []byte(label))
	if err != nil {
		return nil, fault.New("desk_storage", tx.db.cfg.Path, "the sealed value "+label+" is damaged")
	}
	return secret, nil
}
