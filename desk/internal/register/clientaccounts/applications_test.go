package clientaccounts

import (
	"errors"
	"net/url"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
)

func companyApplication() form.Submission {
	return form.Submission{
		Values: url.Values{
			"id": {drafts.NewID(time.Now())}, "customer": {"Example Couriers"}, "email": {"office@couriers.example"},
			"tax_id": {"fr 12 345.678.901"}, "contract": {"C-1"}, "vins": {"VF1AAAA0000000001;\r\nvf1aaaa0000000002"},
			"first_name": {"Ada"}, "first_email": {"ada@couriers.example"},
			"second_name": {"Bo"}, "second_email": {"bo@couriers.example"},
		},
		Files: []form.Upload{
			{Field: "file:extract", Data: []byte("%PDF-1.4 extract")}, {Field: "file:contract", Data: []byte("%PDF-1.4")},
		},
	}
}

func TestApplicationsAreValidatedLimitedAndExpired(t *testing.T) {
	now := time.Now()
	s := &Service{DB: storetest.OpenWithClock(t, func() time.Time { return now })}
	apply := func(posted form.Submission) error { return s.Apply(t.Context(), Company, posted, i18n.English) }
	wantFiles := func(want int) {
		t.Helper()
		if got := storetest.Value[int](t, s.DB, `SELECT count(*) FROM attachments`); got != want {
			t.Errorf("%d files are stored, want %d", got, want)
		}
	}
	for field, value := range map[string]string{
		"email": "office", "tax_id": "none", "contract": " ", "vins": "VF1", "first_name": "",
		"second_email": "ADA@couriers.example", "file:contract": "<html>",
	} {
		posted := companyApplication()
		if posted.Values.Set(field, value); field == posted.Files[1].Field {
			posted.Files[1].Data = []byte(value)
		}
		if errs, _ := errors.AsType[form.Errors](apply(posted)); len(errs) != 1 || errs[field].IsZero() {
			t.Errorf("%s = %q gives the errors %v", field, value, errs)
		}
	}
	wantFiles(0)

	repeated := companyApplication()
	if err := errors.Join(apply(repeated), apply(repeated)); err != nil {
		t.Fatal(err)
	}
	storetest.Update(t, s.DB, func(tx *store.Tx) error { return tx.Exec(`UPDATE applications SET bytes = ?`, maxStoredBytes) })
	if err := apply(companyApplication()); !errors.Is(err, errTooManyApplications) {
		t.Errorf("an application beyond the limit gives %v", err)
	}
	for _, want := range []int{2, 0} {
		now = now.AddDate(0, 0, 16)
		if err := s.ExpireApplications(t.Context()); err != nil {
			t.Fatal(err)
		}
		wantFiles(want)
	}
}
