package visits

import (
	"cmp"
	"errors"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Stock is the catalogue and stock from which orders take parts. Quantities are in hundredths, by part number.
type Stock interface {
	// Find returns a part at a customer's price, or store.ErrNotFound.
	Find(tx *store.Tx, number string, customer int64) (StockPart, error)
	// Supply makes the order hold as much of each needed part as is available, and releases the rest. Parts that are
	// fitted leave the stock; others are only reserved. Numbers that are not in the catalogue are ignored.
	Supply(tx *store.Tx, order string, needed map[string]int64, fitted bool) error
	// Covered reports, for each needed part that is in the catalogue, whether the order holds enough of it.
	Covered(tx *store.Tx, order string, needed map[string]int64) (map[string]bool, error)
}

// StockPart is an entry of the catalogue.
type StockPart struct {
	Number, Name string
	Unit         string        // see work.Line
	Price        scalar.Amount // of one unit, before VAT
}

// partsNeeded adds up the parts that the order takes from stock.
func (v *Visit) partsNeeded() map[string]int64 {
	needed := map[string]int64{}
	if v.Stage == "" || v.Stage == Cancelled {
		return needed
	}
	for _, job := range v.Done() {
		for _, line := range job.Lines {
			if line.Number != "" && !line.Delivered {
				needed[line.Number] += line.Count()
			}
		}
	}
	return needed
}

// DeliveredPart is a part that has been delivered for use in a repair order.
type DeliveredPart struct {
	StockPart         // Price is zero if the part is charged elsewhere
	Quantity100 int64 // quantity multiplied by 100
	Warranty    bool
}

// ErrNotEditable reports that a repair order is closed or has no room for another line.
var ErrNotEditable error = i18n.NewError("desk_conflict", i18n.M("repair.not_editable"))

// AddPart marks the order's line for a part as delivered. If there is no such line, it adds a job for the part, which
// staff review with the others before they close the order. It fails with ErrNotEditable.
func (s *Service) AddPart(tx *store.Tx, id string, part DeliveredPart) error {
	v, err := loadUnchecked(tx, id)
	if err != nil {
		return err
	}
	if v.State == Closed {
		return ErrNotEditable
	}
	before := v.Sheet.Clone()
	v.Revision, v.editor = v.Revision+1, ""
	if part.Price.IsZero() {
		part.Price = scalar.Amount{Currency: v.Currency}
	}
	for _, job := range v.Done() {
		part.Quantity100 = v.Job(job.ID).Deliver(part.Number, part.Quantity100, part.Price)
	}
	if part.Quantity100 > 0 {
		if len(v.Jobs) >= work.MaxJobs {
			return ErrNotEditable
		}
		job := work.Job{ID: "p" + strconv.FormatInt(v.Revision, 10), Work: work.SingleLine(cmp.Or(part.Name, part.Number))}
		if job.Pay = work.Customer; part.Warranty {
			job.Pay = "warranty"
		}
		job.Lines = []work.Line{{
			ID: work.PositionID(0), Number: work.SingleLine(part.Number), Name: work.SingleLine(part.Name), Unit: part.Unit,
			Quantity: work.FormatQuantity(part.Quantity100), Price: strings.TrimSpace(part.Price.String()), Delivered: true,
		}}
		v.Jobs = append(v.Jobs, job)
	}
	return errors.Join(s.put(tx, v), v.noteChanges(tx, 0, before))
}
