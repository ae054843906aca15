package readmodel_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/access"
)

// follower is a model without a desk. Nothing happens until the test calls sync.
type follower struct {
	*readmodel.Model
	t  *testing.T
	db *store.DB
}

func follow(t *testing.T, log *desktest.Log, member string, db *store.DB) follower {
	t.Helper()
	if db == nil {
		db = storetest.OpenWithClock(t, log.Now)
	}
	connection, err := logclient.Open(logclient.Config{Cluster: log.Config(), Member: member, Now: log.Now})
	desktest.Must(t, err)
	t.Cleanup(connection.Close)
	return follower{readmodel.New(readmodel.Config{DB: db, Log: connection}), t, db}
}

// want synchronises the model and compares its vehicles, each written as "last digit of the VIN=mileage".
func (f follower) want(vehicles string) {
	f.t.Helper()
	desktest.Eventually(f.t, func() error { return f.Sync(f.t.Context()) })
	got := storetest.Value[string](f.t, f.db,
		`SELECT coalesce(group_concat(substr(vin, -1) || '=' || reading_value, ' ' ORDER BY vin), '') FROM vehicles`)
	if got != vehicles {
		f.t.Errorf("the model has %q, want %q", got, vehicles)
	}
}

func TestOnlyCurrentCustomersVehiclesAreRead(t *testing.T) {
	t.Parallel()
	log, vin := desktest.StartLog(t), desktest.VIN(1)
	f := follow(t, log, desktest.Lyon, nil)
	log.Reading(desktest.Lyon, vin, 1000, 90)
	log.Reading(desktest.Turin, vin, 2000, 60)
	log.Reading(desktest.Turin, desktest.VIN(2), 500, 60)
	f.want("1=1000") // from the member's own record

	storetest.Update(t, f.db, func(tx *store.Tx) error {
		_, err := readmodel.Retain(tx, vin, tx.Now())
		return err
	})
	f.want("1=2000")
	log.Reading(desktest.Turin, vin, 3000, 30)
	f.want("1=3000")

	log.Enter(desktest.Turin, "ownership.changed/1", vin, `{"kind":"sale"}`)
	f.want("1=3000")
	log.Reading(desktest.Turin, vin, 4000, 0)
	f.want("1=3000")
}

func TestVehicleIsDroppedWhenTheRightEnds(t *testing.T) {
	t.Parallel()
	log := desktest.StartLog(t)
	f := follow(t, log, desktest.Turin, nil)
	var grants []string
	for n := 1; n <= 2; n++ {
		log.Reading(desktest.Lyon, desktest.VIN(n), 1000, 1)
		forBuyer := access.Readers[0]
		grants = append(grants, log.Enter(desktest.Lyon, "access.granted/1", desktest.VIN(n), fmt.Sprintf(
			`{"basis":%q,"purpose":%q,"documents_checked":["registration"],"expires":%q,"grantee":{"member":%q},
			"types":["odometer.reading/1"]}`,
			forBuyer.Basis, forBuyer.Purpose, record.FormatUTC(log.Now().Add(time.Hour)), desktest.Turin)))
	}
	f.want("1=0 2=0")
	log.Enter(desktest.Lyon, "access.revoked/1", desktest.VIN(1), fmt.Sprintf(`{"grant":%q}`, grants[0]))
	f.want("2=0")
	log.Advance(61 * time.Minute)
	f.want("")
	if terms := storetest.Value[int](t, f.db, `SELECT count(*) FROM vehicle_terms`); terms != 0 {
		t.Errorf("%d search terms remain", terms)
	}
}

func TestRowsAndCursorCommitTogether(t *testing.T) {
	t.Parallel()
	log := desktest.StartLog(t)
	f := follow(t, log, desktest.Lyon, nil)
	log.Reading(desktest.Lyon, desktest.VIN(1), 1000, 1)
	log.Reading(desktest.Lyon, desktest.VIN(2), 2000, 1)
	storetest.Update(t, f.db, func(tx *store.Tx) error {
		return tx.Exec(`CREATE TRIGGER failure BEFORE INSERT ON vehicles WHEN new.vin LIKE '%2'
			BEGIN SELECT raise(ABORT, 'injected failure'); END`)
	})
	err := f.Sync(t.Context())
	if rows := storetest.Value[int](t, f.db, `SELECT count(*) FROM vehicles`); err == nil || rows != 0 || !f.Behind() {
		t.Fatalf("a failed page left %d rows, error %v, behind %v", rows, err, f.Behind())
	}
	storetest.Update(t, f.db, func(tx *store.Tx) error { return tx.Exec(`DROP TRIGGER failure`) })
	f.want("1=1000 2=2000")
}

func TestRebuild(t *testing.T) {
	t.Parallel()
	log := desktest.StartLog(t)
	f := follow(t, log, desktest.Lyon, nil)
	log.Reading(desktest.Lyon, desktest.VIN(1), 1000, 1)
	f.want("1=1000")
	storetest.Update(t, f.db, readmodel.Reset)
	f.want("1=1000")

	// A recovered log has a new origin. Vehicles with desk data survive the change.
	storetest.Update(t, f.db, func(tx *store.Tx) error {
		return readmodel.NoteVisit(tx, readmodel.Visit{VIN: desktest.VIN(3)})
	})
	successor := desktest.StartLog(t)
	successor.Reading(desktest.Lyon, desktest.VIN(2), 2000, 1)
	follow(t, successor, desktest.Lyon, f.db).want("2=2000 3=0")
}
