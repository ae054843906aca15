package orders

import (
	"context"
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
)

// replacements maps readmodel.Wear.Part to values of the catalogue's "wear" column.
var replacements = map[string]parts.Wear{
	"front pads": parts.FrontPads, "rear pads": parts.RearPads, "starter": parts.Battery, "traction": parts.TractionBattery,
}

// ObserveWear is a readmodel.Observer that updates the proposals for replacing a vehicle's worn parts.
func ObserveWear(_ context.Context, _ *client.Client, history *readmodel.History) func(*store.Tx) error {
	worn := []parts.Wear{} // a nil slice would be encoded as JSON null
	for _, wear := range readmodel.WearOf(history.RecordsOf(rectype.DiagnosticScan)) {
		if wear.Worn {
			worn = append(worn, replacements[wear.Part])
		}
	}
	return func(tx *store.Tx) error {
		return errors.Join(
			tx.Exec(`DELETE FROM worn_parts WHERE vin = ? AND wear NOT IN (SELECT value FROM json_each(?))`,
				history.VIN, store.JSON(&worn)),
			tx.Exec(`INSERT OR IGNORE INTO worn_parts (vin, wear)
				SELECT vin, value FROM vehicles, json_each(?) WHERE vin = ?`, store.JSON(&worn), history.VIN),
		)
	}
}

// Proposal suggests replacing a worn component for which no replacement has been ordered yet.
type Proposal struct {
	VIN, Vehicle string
	Wear         parts.Wear
}

// Proposals returns a page of proposals for the vehicles in the user's scope.
func (s *Service) Proposals(ctx context.Context, by authz.Principal, after string) (store.Page[Proposal], error) {
	visible, err := by.Scope(parts.ViewParts)
	if err != nil {
		return store.Page[Proposal]{}, err
	}
	condition, args := visible.SQL("vin")
	scan := func(row store.Row) (p Proposal, err error) {
		err = row.Scan(&p.VIN, &p.Vehicle, &p.Wear)
		return p, err
	}
	return store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[Proposal], error) {
		return store.List(tx, scan, store.Query{
			Select: "vin, name, wear", From: "worn_parts JOIN vehicles USING (vin)",
			Where: "order_id IS NULL AND has_customer AND " + condition, Args: args,
			Key: []string{"vin", "wear"}, After: after,
		})
	})
}

func (op operation) settleProposal(o *Order, vin string, wear parts.Wear) error {
	if own, err := op.ownVehicle(o, vin); err != nil || !own {
		return err
	}
	return op.tx.Exec(`UPDATE worn_parts SET order_id = ? WHERE vin = ? AND wear = ? AND order_id IS NULL`, o.ID, vin, wear)
}

// reopenProposals is called when an order is cancelled. It restores the proposals for the parts that were never
// shipped.
func (op operation) reopenProposals(o *Order) (err error) {
	for _, l := range o.Lines {
		if err == nil && l.Wear != "" && l.Shipped == 0 {
			err = op.tx.Exec(`UPDATE worn_parts SET order_id = NULL WHERE order_id = ? AND vin = ? AND wear = ?`,
				o.ID, l.VIN, l.Wear)
		}
	}
	return err
}
