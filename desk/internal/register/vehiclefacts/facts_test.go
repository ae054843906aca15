package vehiclefacts

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/buyer"
)

var today = time.Date(2026, 6, 1, 12, 0, 0, 0, time.UTC)

// van has covered 100 km a day, and is now at 50,000 km.
func van(services ...answers.OpenService) *Facts {
	readings := []forecast.Reading{{At: today.AddDate(0, 0, -100), KM: 40_000}, {At: today, KM: 50_000}}
	return &Facts{VIN: "V", Services: services, Readings: readings}
}

func TestDueSoon(t *testing.T) {
	for _, test := range []struct {
		service    answers.OpenService
		want, from string // the alert's day, estimated and overdue flags; the first day of the alert
	}{
		{answers.OpenService{Day: "2026-07-02"}, "", "2026-06-02"},
		{answers.OpenService{Day: "2026-07-01"}, "2026-07-01 false false", "2026-06-01"},
		{answers.OpenService{Day: "2026-05-31"}, "2026-05-31 false true", "2026-05-01"},
		{answers.OpenService{Day: "2026-05-31", LastDay: "2026-06-01"}, "2026-05-31 false false", "2026-05-01"},
		{answers.OpenService{Day: "2027-01-01", Expected: "2026-06-11"}, "2026-06-11 true false", "2026-05-12"},
		{answers.OpenService{Day: "2027-01-01", State: answers.Overdue}, " false true", "2026-06-01"},
	} {
		test.service.LastDay = cmp.Or(test.service.LastDay, test.service.Day)
		facts, got := van(answers.OpenService{Day: "2030-01-01", LastDay: "2030-01-01"}, test.service), ""
		for _, alert := range facts.DueSoon(today) {
			got += fmt.Sprint(alert.Day, " ", alert.Estimated, alert.Overdue)
		}
		if from := dayOf(facts.firstAlert(today)); got != test.want || from != test.from {
			t.Errorf("%+v: %q from %s, want %q from %s", test.service, got, from, test.want, test.from)
		}
	}
}

func TestWrongMileageWithholdsThePace(t *testing.T) {
	facts := van()
	before := facts.Dates("", 51_000, today).Likely
	if facts.Verdict = buyer.No; before != "2026-06-11" || facts.Dates("", 51_000, today).Likely != "" {
		t.Errorf("the estimate was %q, and must be withheld once the mileage is known to be wrong", before)
	}
}

func TestFactsOfAnEarlierVersionAreUsedAndReadAgain(t *testing.T) {
	db, facts := storetest.Open(t), new(Store)
	storetest.Update(t, db, func(tx *store.Tx) error {
		_, err := readmodel.Retain(tx, "V", today)
		return errors.Join(err, tx.Exec(`INSERT INTO vehicle_facts (vin, refresh_at, facts) VALUES ('V', ?, ?)`,
			tx.Now().Add(otherRefresh),
			`{"vin":"V","due":[{"kind":"service","km":1,"reached":true},{"kind":"inspection","day":"2030-01-01"}]}`))
	})
	f := storetest.Read(t, db, func(tx *store.Tx) (*Facts, error) { return facts.Get(tx, "V") })
	if f.NextService(today).State != answers.Overdue || f.NextInspection(today).Day != "2030-01-01" {
		t.Errorf("services %+v, inspection %+v", f.Services, f.Due)
	}
	for _, want := range []int{1, 0} { // only the first call after the upgrade expires the facts
		storetest.Update(t, db, expireOutdated)
		if got := storetest.Value[int](t, db, `SELECT count(*) FROM vehicle_facts WHERE refresh_at = 0`); got != want {
			t.Errorf("%d histories are due to be read, want %d", got, want)
		}
		storetest.Update(t, db, func(tx *store.Tx) error { return tx.Exec(`UPDATE vehicle_facts SET refresh_at = 1`) })
	}
}

func TestCacheFollowsRollbackAndLossOfAccess(t *testing.T) {
	db, facts := storetest.Open(t), new(Store)
	model := func() string {
		return storetest.Read(t, db, func(tx *store.Tx) (*Facts, error) { return facts.Get(tx, "V") }).Model
	}
	storetest.Update(t, db, func(tx *store.Tx) error {
		_, err := readmodel.Retain(tx, "V", today)
		return errors.Join(err, facts.Save(tx, &Facts{VIN: "V", Model: "committed"}, today))
	})
	err := db.Update(t.Context(), func(tx *store.Tx) error {
		return errors.Join(facts.Save(tx, &Facts{VIN: "V", Model: "abandoned"}, today), io.ErrShortWrite)
	})
	if got := model(); got != "committed" {
		t.Errorf("after a rollback (%v), the model is %q", err, got)
	}
	if storetest.Update(t, db, readmodel.Reset); model() != "" {
		t.Error("the facts outlive the read model")
	}
}

func TestFindingsChangeWithTheDate(t *testing.T) {
	facts := &Facts{Due: []Due{{Kind: Inspection, Day: dayOf(today)}}}
	if facts.Today(today).Due[0].Overdue || !facts.Today(today.AddDate(0, 0, 1)).Due[0].Overdue {
		t.Error("an inspection must become overdue on the day after it expires")
	}
}
