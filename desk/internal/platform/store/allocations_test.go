package store

import (
	"errors"
	"log/slog"
	"maps"
	"path/filepath"
	"testing"
	"testing/fstest"
	"time"
)

// The accounts are in states that the previous release produced, including its faulty ones.
const accountsBeforeAllocations = `PRAGMA foreign_keys = off;
	INSERT INTO invoices (id, customer, credits, outstanding, key, series, sequence, number, source, receipt, content)
	SELECT *, column1, '', column1, column1, '', 0, '{}' FROM (VALUES
		(1, 1, NULL, 0), (2, 1, NULL, 120), (3, 1, 2, 0),
		(4, 2, NULL, 0), (5, 2, NULL, 0), (6, 2, NULL, 70),
		(7, 3, NULL, 0),
		(8, 4, NULL, 0));
	INSERT INTO account_entries (id, customer, kind, invoice, amount, day, reference, receipt, balance)
	SELECT *, '', '', 0, 0 FROM (VALUES
		(1, 1, 'invoice', 1, 120), (2, 1, 'invoice', 2, 120), (3, 1, 'payment', 2, -120), (4, 1, 'credit', 3, -120),
		(5, 1, 'payment', 2, 120),
		(6, 2, 'invoice', 4, 100), (7, 2, 'invoice', 5, 100), (8, 2, 'invoice', 6, 100), (9, 2, 'payment', 5, -150),
		(10, 2, 'payment', NULL, -80),
		(11, 3, 'invoice', 7, 100), (12, 3, 'payment', 7, -130),
		(13, 4, 'invoice', 8, 100), (14, 4, 'payment', NULL, -100), (15, 4, 'payment', NULL, 40))`

func TestExistingPaymentsAreAllocated(t *testing.T) {
	t.Parallel()
	cfg := Config{Path: filepath.Join(t.TempDir(), FileName), Now: time.Now, Log: slog.New(slog.DiscardHandler)}
	old := &DB{cfg: cfg}
	must(t, old.deriveKeys())
	must(t, createPrivate(cfg.Path))
	earlier := withMigration(t, "").(fstest.MapFS)
	maps.DeleteFunc(earlier, func(name string, _ *fstest.MapFile) bool { return name >= "00020" })
	must(t, old.migrateWith(t.Context(), earlier))
	writer, err := old.connect(1, false)
	must(t, err)
	_, err = writer.Exec(accountsBeforeAllocations)
	must(t, errors.Join(err, writer.Close()))

	db, err := Open(t.Context(), cfg)
	must(t, err)
	defer db.Close()
	for query, want := range map[string]string{
		`SELECT group_concat(outstanding, ' ' ORDER BY id) FROM invoices`:                                            "0 120 0 0 0 70 0 0",
		`SELECT group_concat(id || ':' || unallocated, ' ' ORDER BY id) FROM account_entries WHERE unallocated <> 0`: "12:30 15:-40",
		`SELECT group_concat(payment || '>' || coalesce(invoice, 'r' || refund) || ':' || amount, ' ' ORDER BY payment, id)
			FROM allocations`: "3>1:120 4>r5:120 9>5:100 9>4:50 10>4:50 10>6:30 12>7:100 14>8:100",
	} {
		if got, err := Read(t.Context(), db, func(tx *Tx) (string, error) { return Value[string](tx, query) }); got != want {
			t.Errorf("got %q (%v), want %q", got, err, want)
		}
	}
}
