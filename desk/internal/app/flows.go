package app

import (
	"context"
	"errors"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/customerdata/segments"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/webhooks"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/node/client"
)

// Flows holds the components that pass data to business functions and other systems.
type Flows struct {
	Webhooks  *webhooks.Service
	Segments  *segments.Service
	Handovers *handovers.Service
	Consent   *consent.Service
}

func (d *Desk) buildFlows() {
	d.Webhooks = webhooks.New(webhooks.Config{DB: d.DB, Allow: d.cfg.WebhookAllow, Origin: d.URL.String(), Log: d.cfg.Log})
	d.Handovers = handovers.New(d.DB, d.Jobs, d.Webhooks)
	d.Segments = segments.New(d.DB, d.Jobs, d.Handovers)
	d.Consent = &consent.Service{DB: d.DB, OnWithdraw: handovers.Withdraw}
}

func publishVehicleChange(tx *store.Tx, vin string, change client.Change) error {
	return webhooks.VehicleChange{VIN: vin, Kind: change.Kind, LogIndex: change.Index}.Publish(tx)
}

// propagateErasure runs in the transaction that erases a customer, while the contact details still exist.
func (d *Desk) propagateErasure(tx *store.Tx, customer int64) error {
	if err := errors.Join(d.Orders.Erase(tx, customer), handovers.Erase(tx, customer)); err != nil {
		return err
	}
	retained, err := billing.Restrict(tx, customer)
	if err != nil || retained.Documents == 0 {
		return err
	}
	// A merged record has no portal accounts, and its address may be outdated.
	current, err := customers.Current(tx, customer)
	if err != nil {
		return err
	}
	return d.Notify.ConfirmErasure(tx, current.ID, retained.Explanation())
}

// runSchedules starts the work that depends on the date, until ctx is cancelled.
func (d *Desk) runSchedules(ctx context.Context) {
	for {
		err := errors.Join(d.DB.Update(ctx, d.Handovers.RunSchedule), d.DB.Update(ctx, billing.AnonymiseExpired))
		if err != nil && ctx.Err() == nil {
			d.cfg.Log.Warn("desk jobs are paused", "kind", "schedule", "err", err)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Minute):
		}
	}
}
