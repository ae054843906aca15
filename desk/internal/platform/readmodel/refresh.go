package readmodel

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/cases"
)

// snapshot is the current state of one vehicle, fetched from a node and ready to be stored.
type snapshot struct {
	rights      client.VehicleRights
	activity    activity
	hasCustomer bool     // whether the vehicle had a customer when it was fetched
	summary     *summary // nil if the history was not read
	cases       []indexedCase
	allCases    []cases.Status          // including those that ended recently
	derived     []func(*store.Tx) error // the observers' save functions
}

// changedRecords holds the log indices of the new records in each vehicle's main history, by VIN.
type changedRecords map[string][]uint64

// fetchSnapshots fetches the state of some vehicles. It holds only one history in memory at a time.
func (m *Model) fetchSnapshots(
	ctx context.Context, node *client.Client, vins []string, changed changedRecords,
) ([]snapshot, error) {
	if len(vins) == 0 {
		return nil, nil
	}
	rights, err := retry(ctx, func() ([]client.VehicleRights, error) { return node.Rights(ctx, vins...) })
	if err != nil {
		return nil, err
	}
	activities, err := fetchActivities(ctx, node, vins)
	if err != nil {
		return nil, err
	}
	withCustomer, err := store.Read(ctx, m.cfg.DB, func(tx *store.Tx) ([]string, error) {
		return store.All(tx, store.Column[string],
			`SELECT vin FROM vehicles WHERE vin IN (SELECT value FROM json_each(?))
			AND (has_customer OR vin IN (SELECT vin FROM client_vehicles))`, store.JSON(&vins))
	})
	if err != nil {
		return nil, err
	}
	snapshots := make([]snapshot, len(vins))
	for i, vin := range vins {
		s := &snapshots[i]
		s.rights, s.activity, s.hasCustomer = rights[i], activities[vin], slices.Contains(withCustomer, vin)
		if s.rights.Cases {
			if err := m.addCases(ctx, node, s); err != nil {
				return nil, err
			}
		}
		needed := len(s.cases) > 0 || s.hasCustomer || s.activity.corrected || s.activity.mayAffectRecall(changed[vin])
		if s.rights.History && needed {
			if err := m.addHistory(ctx, node, s); err != nil {
				return nil, err
			}
		}
	}
	return snapshots, nil
}

// retry repeats a request for a few seconds while the node is busy, so that hitting a rate limit does not make the
// whole batch fail.
func retry[T any](ctx context.Context, request func() (T, error)) (result T, err error) {
	err = client.Again(ctx, func() (err error) {
		result, err = request()
		return err
	})
	return result, err
}

func fetchActivities(ctx context.Context, node *client.Client, vins []string) (map[string]activity, error) {
	activities := map[string]activity{}
	for len(vins) > 0 {
		response, err := retry(ctx, func() (*client.OwnAnswer, error) { return node.Own(ctx, vins...) })
		if err != nil {
			return nil, err
		}
		for _, r := range response.Records {
			a := activities[r.Vehicle]
			if err := a.add(r); err != nil {
				what := fmt.Sprintf("the node sent a malformed record for index %d", r.Index)
				return nil, fault.New("unexpected", node.Address, what).Because(err)
			}
			activities[r.Vehicle] = a
		}
		vins = vins[response.Vehicles:]
	}
	return activities, nil
}

func (a *activity) add(r client.OwnRecord) error {
	body, err := jcs.Read(r.Body)
	if err != nil {
		return err
	}
	at, err := record.ParseTime(r.EventTime)
	if err != nil {
		return err
	}
	if at.After(a.at) {
		a.at = at
	}
	a.indices = append(a.indices, r.Index)
	switch {
	case r.Type == rectype.RecallAffects && a.recalled == 0:
		a.recalled = r.Index
	case r.Type == rectype.CorrectionWithdrawn || r.Type == rectype.CorrectionAmended:
		a.corrected = true
	case r.Type == rectype.VehicleCreated:
		a.name, a.modelYear = modelName(body), body.Get("model_year").Int
	case rectype.IsReading(r.Type) && body.Has("value") && !at.Before(a.reading.At):
		a.reading = Reading{Value: body.Get("value").Int, Unit: body.Get("unit").Str, At: at}
	}
	a.orders = append(a.orders, body.Get("order_no").Str, body.Get("test_no").Str)
	return nil
}

func (m *Model) addCases(ctx context.Context, node *client.Client, s *snapshot) error {
	response, err := retry(ctx, func() (*client.CasesAnswer, error) { return node.CasesAbout(ctx, s.rights.VIN) })
	if err != nil {
		return err
	}
	s.allCases = response.Cases
	for _, status := range response.Cases {
		s.activity.orders = append(s.activity.orders, status.Order)
	}
	// When a reading is moved to another vehicle, its case appears in both histories. List the case only under the
	// original vehicle.
	s.cases = slices.DeleteFunc(indexCases(response, m.cfg.Log.Host(ctx)), func(c indexedCase) bool {
		return c.VIN != s.rights.VIN
	})
	for i, c := range s.cases {
		s.cases[i].Parties = m.Parties(ctx, &c.Status, c.Makers, response.AsOf)
	}
	return nil
}

func (m *Model) addHistory(ctx context.Context, node *client.Client, s *snapshot) error {
	history, err := retry(ctx, func() (*History, error) { return m.fetchHistory(ctx, node, s.rights.VIN) })
	switch {
	case logclient.IsUnavailable(err):
		return err
	case err != nil: // one unreadable history must not stop the feed
		m.cfg.Logger.Warn("cannot read the history of a vehicle", "vehicle", s.rights.VIN, "err", err)
	case len(history.Results) > 0:
		s.summary = new(summarise(history))
		for i := range s.cases {
			s.cases[i].Assessment = history.Assess(s.cases[i].Status.Case)
		}
		for _, observe := range m.observers {
			s.derived = append(s.derived, observe(ctx, node, history))
		}
	}
	return nil
}

func saveSnapshots(tx *store.Tx, snapshots []snapshot) error {
	for _, s := range snapshots {
		if readable(s.rights) {
			if err := s.save(tx); err != nil {
				return err
			}
		}
		if err := applyRights(tx, s.rights, s.hasCustomer); err != nil {
			return err
		}
	}
	return nil
}

func (s *snapshot) save(tx *store.Tx) error {
	id, err := ensureVehicle(tx, s.rights.VIN)
	if err != nil {
		return err
	}
	if err := s.activity.save(tx, id); err != nil {
		return err
	}
	if s.summary != nil {
		if err := s.summary.save(tx, id); err != nil {
			return err
		}
	}
	if err := noteCases(tx, s.rights.VIN, s.allCases); err != nil {
		return err
	}
	if err := tx.Exec(`DELETE FROM cases WHERE vin = ?`, s.rights.VIN); err != nil {
		return err
	}
	for _, c := range s.cases {
		if err := c.insert(tx); err != nil {
			return err
		}
	}
	for _, save := range s.derived {
		if err := save(tx); err != nil {
			return err
		}
	}
	return nil
}

func readable(rights client.VehicleRights) bool { return rights.History || rights.Cases }

// applyRights drops a vehicle that the member may no longer read, and schedules the next check of the read rights. A
// vehicle with a new customer may still be waiting for its history to be fetched. That fetch stays scheduled unless
// the last argument reports that it has been done.
func applyRights(tx *store.Tx, rights client.VehicleRights, refreshed bool) error {
	if !readable(rights) {
		if err := dropVehicles(tx, "vin = ?", rights.VIN); err != nil {
			return err
		}
	}
	wait := rightsInterval
	if rights.Until != 0 {
		// Enforce a minimum delay, which prevents a busy loop if the node's clock is behind.
		wait = min(wait, max(time.Second, time.UnixMilli(rights.Until).Sub(tx.Now())))
	}
	return tx.Exec(`UPDATE vehicles SET check_at = ? WHERE vin = ? AND (check_at <> 0 OR ? OR NOT has_customer)`,
		tx.Now().Add(wait), rights.VIN, refreshed)
}
