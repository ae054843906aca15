package segments

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/export"
)

// Member is a customer in a segment or campaign. A contact detail is empty unless the function may use it.
type Member struct {
	Customer           int64
	Name, Email, Phone string
}

// audience is a segment's current members, or the members of a campaign who are to be contacted.
type audience struct {
	Filter
	campaign int64 // 0 for a segment
}

// read returns the first members in a range.
func (a audience) read(tx *store.Tx, customers idRange, limit int64) ([]Member, error) {
	q := newQuery(tx, a.Filter, customers)
	var members string
	if a.campaign == 0 {
		members = q.members()
	} else {
		members = `SELECT customer FROM (` + q.campaignMembers(a.campaign) + `) WHERE NOT control`
	}
	statement := `SELECT c.id, ` + q.contactDetail("name") + `, ` + q.contactDetail("email") + `, ` +
		q.contactDetail("phone") + ` FROM customers c WHERE c.id IN (` + members + `) ORDER BY c.id LIMIT ` + q.bind(limit)
	return store.All(tx, func(row store.Row) (m Member, err error) {
		err = row.Scan(&m.Customer, &m.Name, &m.Email, &m.Phone)
		return m, err
	}, statement, q.args...)
}

// Members returns a page of a segment's current members, ordered by customer number.
func (s *Service) Members(ctx context.Context, by authz.Principal, id int64, after string) (store.Page[Member], error) {
	segment, err := s.Get(ctx, by, id)
	if err != nil {
		return store.Page[Member]{}, err
	}
	position, err := strconv.ParseUint(cmp.Or(after, "0"), 10, 63)
	if err != nil {
		return store.Page[Member]{}, store.ErrCursor
	}
	ranges, err := s.rangesAfter(ctx, int64(position))
	if err != nil {
		return store.Page[Member]{}, err
	}
	var members []Member
	for next := range slices.Chunk(ranges, maxWorkers) {
		found, err := readRanges(ctx, s.db, next, func(tx *store.Tx, customers idRange) ([]Member, error) {
			return audience{Filter: segment.Filter}.read(tx, customers, store.PageSize+1)
		})
		if err != nil {
			return store.Page[Member]{}, err
		}
		if members = append(members, slices.Concat(found...)...); len(members) > store.PageSize {
			cursor := strconv.FormatInt(members[store.PageSize-1].Customer, 10)
			return store.Page[Member]{Items: members[:store.PageSize], Next: cursor}, nil
		}
	}
	return store.Page[Member]{Items: members}, nil
}

// Export audits a download, and returns a function that streams a segment's members as CSV.
func (s *Service) Export(ctx context.Context, by authz.Principal, id int64) (write func(io.Writer) error, err error) {
	segment, err := s.Get(ctx, by, id)
	if err != nil {
		return nil, err
	}
	event := audit.Event{Account: by.Account, Action: "segment.downloaded", Subject: segmentSubject(id)}
	return s.export(ctx, audience{Filter: segment.Filter}, event)
}

func (s *Service) export(ctx context.Context, a audience, event audit.Event) (write func(io.Writer) error, err error) {
	if err := s.db.Update(ctx, func(tx *store.Tx) error { return audit.Record(tx, event) }); err != nil {
		return nil, err
	}
	return func(out io.Writer) error { return s.writeCSV(ctx, a, out) }, nil
}

// writeCSV holds one range in memory, and no transaction while it writes.
func (s *Service) writeCSV(ctx context.Context, a audience, out io.Writer) error {
	ranges, err := s.rangesAfter(ctx, 0)
	if err != nil {
		return err
	}
	table := export.Table{Columns: []string{"customer", "name", "email", "phone"}}
	if err := table.WriteCSV(out, true); err != nil {
		return err
	}
	for _, customers := range ranges {
		members, err := store.Read(ctx, s.db, func(tx *store.Tx) ([]Member, error) {
			return a.read(tx, customers, s.rangeSize)
		})
		if err != nil {
			return err
		}
		table.Rows = table.Rows[:0]
		for _, m := range members {
			table.Rows = append(table.Rows, []export.Cell{
				export.Int(m.Customer), export.Text(m.Name), export.Text(m.Email), export.Text(m.Phone),
			})
		}
		if err := table.WriteCSV(out, false); err != nil {
			return err
		}
	}
	return nil
}
