package billing

import (
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
)

func FuzzReadPayments(f *testing.F) {
	f.Add([]byte("date,amount,reference,invoice\n2026-05-04,12.50,T1,INV-2026-00001\n"))
	f.Add([]byte("date;amount;reference\n\"4.5.2026;1\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if rows, _, err := readPayments(data); err != nil && (fault.Code(err) != "field" || rows != nil) {
			t.Errorf("got %d rows and the error %v", len(rows), err)
		}
	})
}
