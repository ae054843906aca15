package vehiclefacts

import (
	"errors"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/internal/forecast"
	"github.com/milepost-log/milepost/verify/buyer"
)

var today = time.Date(2026, 6, 1, 12, 0, 0, 0, time.UTC)

// van has covered 100 km a day, and is now at 50,000 km.
func van(due ...Due) *Facts {
	readings := []forecast.Reading{{At: today.AddDate(0, 0, -100), KM: 40_000}, {At: today, KM: 50_000}}
	return &Facts{VIN: "V", Due: due, Readings: readings}
}

func TestDueSoon(t *testing.T) {
	for _, test := range []struct {
		due        Due
		want, from string // the alert's day, estimated and overdue flags; the first day of the alert
	}{
		{Due{Day: "2026-07-02"}, "", "2026-06-02"},
		{Due{Day: "2026-07-01"}, "2026-07-01 false false", "2026-06-01"},
		{Due{Day: "2026-05-31"}, "2026-05-31 false true", "2026-05-01"},
		{Due{Day: "2027-01-01", KM: 51_000}, "2026-06-11 true false", "2026-05-12"},
		{Due{Day: "2026-06-05", KM: 51_000}, "2026-06-05 false false", "2026-05-06"},
		{Due{Day: "2027-01-01", KM: 49_000, Reached: true}, " false true", "2026-06-01"},
	} {
		test.due.Kind = Service
		facts, got := van(Due{Kind: Service, Day: "2030-01-01"}, test.due), ""
		for _, alert := range facts.DueSoon(today) {
			got += fmt.Sprint(alert.Day, " ", alert.Estimated, alert.Overdue)
		}
		if from := dayOf(facts.firstAlert(today)); got != test.want || from != test.from {
			t.Errorf("%+v: %q from %s, want %q from %s", test.due, got, from, test.want, test.from)
		}
	}
}

func TestWrongMileageWithholdsThePace(t *testing.T) {
	facts := van(Due{Kind: Service, KM: 51_000})
	if facts.Verdict = buyer.No; len(facts.DueSoon(today)) > 0 {
		t.Error("a date was estimated from a mileage that is known to be wrong")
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
	facts := van(Due{Kind: Inspection, Day: dayOf(today)})
	if facts.Today(today).Due[0].Overdue || !facts.Today(today.AddDate(0, 0, 1)).Due[0].Overdue {
		t.Error("an inspection must become overdue on the day after it expires")
	}
}
