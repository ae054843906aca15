package segments

import (
	"errors"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

// addLeases gives every customer a lease.
func (f *fixture) addLeases() {
	f.exec(`INSERT INTO facts (kind, source, source_id, customer, fields)
		SELECT 'finance', 'test', id, id, '{"product": "Lease"}' FROM customers`)
}

func TestMemberPages(t *testing.T) {
	f := newFixture(t, 2*store.PageSize)
	f.rangeSize = store.PageSize - 1
	f.addLeases()
	id := f.create(authz.Finance, consent.Marketing, "finance.product is lease")
	first, err := f.Members(t.Context(), admin, id, "")
	f.must(err)
	second, err := f.Members(t.Context(), admin, id, first.Next)
	f.must(err)
	if len(first.Items) != store.PageSize || len(second.Items) != store.PageSize || second.Next != "" ||
		second.Items[0].Customer != store.PageSize+1 {
		t.Errorf("the pages are %v and %v", first, second)
	}
	for _, cursor := range []string{"-1", "x", "9223372036854775808"} {
		if _, err := f.Members(t.Context(), admin, id, cursor); !errors.Is(err, store.ErrCursor) {
			t.Errorf("cursor %q: %v", cursor, err)
		}
	}
}

type writerFunc func([]byte)

func (w writerFunc) Write(data []byte) (int, error) {
	w(data)
	return len(data), nil
}

func TestWithdrawalAffectsAnExportInProgress(t *testing.T) {
	f := newFixture(t, 6)
	f.addLeases()
	write, err := f.Export(t.Context(), admin, f.create(authz.Finance, consent.Marketing, "finance.product is lease"))
	f.must(err)
	var out string
	f.must(write(writerFunc(func(data []byte) {
		if out += string(data); strings.HasSuffix(out, "3,,,\n") {
			f.withdraw(5, consent.Marketing)
		}
	})))
	if want := "customer,name,email,phone\n1,,,\n2,,,\n3,,,\n4,,,\n6,,,\n"; out != want {
		t.Errorf("exported %q", out)
	}
	if n := storetest.Value[int](t, f.db, `SELECT count(*) FROM audit_events WHERE action = 'segment.downloaded'`); n != 1 {
		t.Errorf("%d downloads were audited", n)
	}
}
