package handovers

import (
	"cmp"
	"context"
	"io"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/export"
)

// Row maps each of Delivery.Columns to its value, which may be empty.
type Row map[string]string

// contactColumn selects a contact detail, provided that the legal basis covers its channel at the time ?1.
func contactColumn(channel string) string {
	return `iif(?3 = 'contract' OR coalesce((SELECT iif(?3 = 'consent', expires_at > ?1, granted) FROM consents
		WHERE customer = c.id AND purpose = f.purpose AND channel = '` + channel + `'), ?3 = 'interest'),
		coalesce(c.` + channel + `, ''), '')`
}

// rows returns a page of the rows that the recipient may see now. No other function reads the values of a delivery.
func (b batch) rows(tx *store.Tx, after string, limit int) (store.Page[Row], error) {
	if !tx.Now().Before(b.Expires) {
		return store.Page[Row]{}, nil
	}
	query := store.Query{
		Select: "fields, coalesce(c.id, 0), coalesce(c.name, ''), " + contactColumn("email") + ", " + contactColumn("phone"),
		From:   "received_facts f LEFT JOIN customers c ON c.id = f.customer",
		Where:  "usable_until > ?1 AND delivery = ?2", Args: []any{tx.Now(), b.ID, b.Basis},
		Key: []string{"row_id"}, After: after, Limit: limit,
	}
	if b.Aggregate {
		query.Select, query.From, query.Key = "totals, 0, '', '', ''", "delivery_rows", []string{"id"}
		query.Where, query.Args = "released AND delivery = ?", []any{b.ID}
	}
	if b.last != 0 {
		query.Where += " AND " + query.Key[0] + " BETWEEN ? AND ?"
		query.Args = append(query.Args, b.first, b.last)
	}
	columns := b.Columns()
	return store.List(tx, func(row store.Row) (Row, error) {
		var customer, name, email, phone string
		all, permitted := Row{}, Row{}
		err := row.Scan(store.JSON(&all), &customer, &name, &email, &phone)
		all["customer"], all["name"], all["email"], all["phone"] = customer, name, email, phone
		for _, column := range columns {
			permitted[column] = all[column]
		}
		return permitted, err
	}, query)
}

// addressedTo returns the condition that limits a list to the user's function.
func addressedTo(by authz.Principal) (where string, args []any) {
	if by.Can(authz.ManageFlows) {
		return "true", nil
	}
	return "recipient = ?", []any{by.Role.Function()}
}

// Inbox returns a page of the deliveries to the user's function, newest first. Administrators see all deliveries.
func (s *Service) Inbox(ctx context.Context, by authz.Principal, after string) (store.Page[Delivery], error) {
	if err := by.Require(authz.UseFunction); err != nil {
		return store.Page[Delivery]{}, err
	}
	query := store.Query{Select: deliveryColumns, From: "deliveries d", Key: []string{"id"}, Descending: true, After: after}
	query.Where, query.Args = addressedTo(by)
	return store.Read(ctx, s.db, func(tx *store.Tx) (store.Page[Delivery], error) {
		return store.List(tx, scanDelivery, query)
	})
}

func loadReceived(tx *store.Tx, by authz.Principal, id int64) (Delivery, error) {
	d, err := loadDelivery(tx, id)
	if err == nil && !by.ActsFor(d.To) {
		return Delivery{}, store.ErrNotFound
	}
	return d, err
}

// Open returns a delivery with a page of its rows, or store.ErrNotFound unless the user acts for its recipient.
func (s *Service) Open(
	ctx context.Context, by authz.Principal, id int64, after string,
) (d Delivery, rows store.Page[Row], err error) {
	err = s.db.View(ctx, func(tx *store.Tx) (err error) {
		if d, err = loadReceived(tx, by, id); err == nil {
			rows, err = batch{Delivery: d}.rows(tx, after, store.PageSize)
		}
		return err
	})
	return d, rows, err
}

// HasFile reports whether the recipient may download the delivery.
func (d Delivery) HasFile() bool { return d.Method == File && d.State != Preparing }

// Export audits a download, and returns a function that streams the delivery as CSV. That function holds one batch in
// memory, and no transaction while it writes.
func (s *Service) Export(ctx context.Context, by authz.Principal, id int64) (write func(io.Writer) error, err error) {
	var d Delivery
	err = s.db.Update(ctx, func(tx *store.Tx) (err error) {
		if d, err = loadReceived(tx, by, id); err != nil || !d.HasFile() {
			return cmp.Or(err, store.ErrNotFound)
		}
		return audit.Record(tx, audit.Event{Account: by.Account, Action: "handover.downloaded", Subject: d.subject()})
	})
	if err != nil {
		return nil, err
	}
	return func(out io.Writer) error { return s.writeCSV(ctx, d, out) }, nil
}

func (s *Service) writeCSV(ctx context.Context, d Delivery, out io.Writer) error {
	for after := ""; ; {
		page, err := store.Read(ctx, s.db, func(tx *store.Tx) (store.Page[Row], error) {
			return batch{Delivery: d}.rows(tx, after, batchSize)
		})
		if err != nil {
			return err
		}
		table := export.Table{Columns: d.Columns()}
		for _, row := range page.Items {
			cells := make([]export.Cell, len(table.Columns))
			for i, column := range table.Columns {
				cells[i] = export.Text(row[column])
			}
			table.Rows = append(table.Rows, cells)
		}
		if err := table.WriteCSV(out, after == ""); err != nil || page.Next == "" {
			return err
		}
		after = page.Next
	}
}
