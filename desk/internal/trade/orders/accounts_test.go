package orders

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/trade/billing"
	"github.com/milepost-log/milepost/internal/scalar"
)

// supply is the model of one shipment: the quantities that left, came back and are billed on each of its two lines.
type supply struct {
	order                     *Order
	index                     int
	shipped, received, billed [2]int64
}

// trader applies random actions to one client's account. It predicts the result without the services' bookkeeping.
type trader struct {
	fixture
	random   *rand.Rand
	supplies []*supply
	paid     int64
}

var tradedParts = [2]string{"OIL-1", "PAD-1"}

func (s *trader) key() string { return drafts.NewID(s.DB.Now()) }

func (s *trader) ship() error {
	d := draftOf(tradedParts[0], 6)
	d.Items = append(d.Items, Item{Number: tradedParts[1], Quantity: 6})
	o := s.order(buyer, d)
	for index := range 1 + s.random.IntN(2) {
		quantities := [2]int64{1 + s.random.Int64N(3), 1 + s.random.Int64N(3)}
		s.must(s.apply(supplier, o, Ship, quantities[:]...))
		s.supplies = append(s.supplies, &supply{order: o, index: index, shipped: quantities, billed: quantities})
	}
	return nil
}

func (s *trader) pick() (*supply, billing.Detail) {
	p := s.supplies[s.random.IntN(len(s.supplies))]
	invoice, err := s.Billing.Document(s.ctx, supplier, s.reload(p.order).Shipments[p.index].Invoice)
	s.must(err)
	return p, invoice
}

func (s *trader) giveBack() error {
	p, _ := s.pick()
	line := s.random.IntN(2)
	id, err := s.Requests().Open(s.ctx, buyer, s.key(),
		RequestDraft{Order: p.order.ID, Shipment: p.index, Line: line, Quantity: 1, Reason: "not_needed", Description: "Spare"}, nil)
	if p.received[line] == p.shipped[line] {
		return cmp.Or(err, errors.New("more came back than was shipped"))
	}
	s.must(cmp.Or(err, s.Requests().Advance(s.ctx, supplier, s.key(), id, Step{Stage: Credited})))
	p.received[line]++
	p.billed[line] = min(p.billed[line], p.shipped[line]-p.received[line])
	return nil
}

func (s *trader) credit() error {
	p, invoice := s.pick()
	line := s.random.IntN(len(invoice.Lines))
	_, err := s.Billing.CreditByHand(s.ctx, supplier,
		billing.CreditDraft{Key: s.key(), Invoice: invoice.ID, Reason: "Goodwill", Quantities: map[int]int64{line: 1}})
	if i := slices.Index(tradedParts[:], invoice.Lines[line].Item); err == nil && i >= 0 {
		p.billed[i]--
	}
	return err
}

func (s *trader) reissue() error {
	p, _ := s.pick()
	o := s.reload(p.order)
	_, err := s.Change(s.ctx, supplier, s.key(), o.ID, Change{Action: Reinvoice, Revision: o.Revision, Shipment: int64(p.index + 1)})
	if err == nil {
		p.billed = [2]int64{p.shipped[0] - p.received[0], p.shipped[1] - p.received[1]}
	}
	return err
}

func (s *trader) pay(sign int64) error {
	amount := scalar.Amount{Hundredths: sign * (1 + s.random.Int64N(200_00)), Currency: "EUR"}
	payment := billing.Payment{Customer: "1", Date: "2027-03-05", Amount: amount.String()}
	if _, invoice := s.pick(); s.random.IntN(3) > 0 {
		payment.Invoice = invoice.Number
	}
	err := s.Billing.RecordPayment(s.ctx, supplier, s.key(), payment)
	if err == nil {
		s.paid += amount.Hundredths
	}
	return err
}

func (s *trader) somePayment() int64 {
	return s.count(`SELECT coalesce(max(id), 0) FROM account_entries WHERE kind = 'payment' AND amount < 0 AND id <= ?`,
		1+s.random.Int64N(s.count(`SELECT max(id) FROM account_entries`)))
}

func (s *trader) reverse() error {
	payment, _ := s.Billing.Payment(s.ctx, supplier, s.somePayment())
	err := s.Billing.ReversePayment(s.ctx, supplier, payment.ID)
	if err == nil {
		s.paid -= payment.Retained
	}
	return err
}

func (s *trader) reallocate() error {
	_, invoice := s.pick()
	return s.Billing.Reallocate(s.ctx, supplier, s.somePayment(), invoice.Number)
}

func (s *trader) check() {
	var wantBilled, billed [2]int64
	var stock, uninvoiced, total, open int64
	for _, p := range s.supplies {
		wantBilled = [2]int64{wantBilled[0] + p.billed[0], wantBilled[1] + p.billed[1]}
		stock += p.received[0] + p.received[1] - p.shipped[0] - p.shipped[1]
	}
	for _, o := range s.allOrders(buyer) {
		uninvoiced += o.Lines[0].Outstanding()*o.Lines[0].Price + o.Lines[1].Outstanding()*o.Lines[1].Price
		documents, err := s.Invoices(s.ctx, supplier, o.ID)
		s.must(err)
		vat, left, fees := map[int64]int64{}, map[int64]int64{}, int64(0)
		for _, d := range documents {
			sign, invoice := int64(1), cmp.Or(d.Credits, d.ID)
			if d.Credits != 0 {
				sign = -1
			}
			for _, l := range d.Lines {
				if i := slices.Index(tradedParts[:], l.Item); i >= 0 {
					billed[i] += sign * l.Quantity
				} else {
					fees += sign
				}
			}
			vat[invoice] += sign * d.VAT
			left[invoice] += sign * (d.Net + d.VAT)
			total, open = total+sign*d.Total().Hundredths, open+d.Outstanding
		}
		for _, d := range documents {
			if vat[d.ID] < 0 || left[d.ID] == 0 && vat[d.ID] != 0 || d.Outstanding > left[d.ID] || fees > 1 {
				s.t.Errorf("%s: VAT %d, uncredited %d, outstanding %d, fees %d", d.Number, vat[d.ID], left[d.ID], d.Outstanding, fees)
			}
		}
	}
	balance := total - s.paid
	s.equal(fmt.Sprint(wantBilled, balance, max(balance, 0), max(-balance, 0), 2000+stock, uninvoiced, s.paid),
		billed, s.account(1).Balance.Hundredths, open, s.count(`SELECT sum(unallocated) FROM account_entries`),
		s.count(`SELECT sum(on_hand) FROM stock_levels`), s.count(`SELECT coalesce(sum(net), 0) FROM billing_reservations`),
		s.count(`SELECT coalesce(sum(amount), 0) FROM allocations WHERE refund IS NULL`)+max(-balance, 0))
}

func TestEachSuppliedQuantityIsBilledOnce(t *testing.T) {
	t.Parallel()
	succeeded := map[string]int{}
	for seed := range uint64(6) {
		now := friday
		f := attach(t, storetest.OpenWithClock(t, func() time.Time { return now })).populate()
		s := &trader{fixture: f, random: rand.New(rand.NewPCG(seed, 43))}
		s.receive("Local", tradedParts[0], 1000)
		s.receive("Local", tradedParts[1], 1000)
		actions := map[string]func() error{
			"ship": s.ship, "return": s.giveBack, "credit": s.credit, "reissue": s.reissue, "reverse": s.reverse,
			"reallocate": s.reallocate, "pay": func() error { return s.pay(1) }, "refund": func() error { return s.pay(-1) },
		}
		weighted := strings.Fields("ship return return return credit credit reissue reissue pay pay pay pay refund reverse reallocate")
		history := []string{"ship"}
		for range 50 {
			name := history[len(history)-1]
			if err := actions[name](); err == nil {
				succeeded[name]++
			} else if code := fault.Code(err); code != "field" && code != "not_found" {
				t.Errorf("%s: %v", name, err)
			}
			if s.check(); t.Failed() {
				t.Fatalf("seed %d fails after %v", seed, history)
			}
			history, now = append(history, weighted[s.random.IntN(len(weighted))]), now.Add(11*24*time.Hour)
		}
	}
	if len(succeeded) != 8 {
		t.Errorf("only these actions ever succeeded: %v", succeeded)
	}
}

func TestReissuedInvoiceHasTheCurrentAddressAndTheDayOfSupply(t *testing.T) {
	now := friday
	f := attach(t, storetest.OpenWithClock(t, func() time.Time { return now })).populate()
	f.receive("Local", "oil1", 1)
	o := f.order(buyer, draftOf("oil1", 1))
	f.must(f.apply(supplier, o, Ship, 1))
	terms := f.account(1).Terms
	terms.Street, now = "9 quai Nouveau", now.AddDate(0, 0, 7)
	f.must(f.Billing.SaveTerms(f.ctx, supplier, 1, terms))
	f.refused(f.apply(manager, o, Reinvoice), i18n.Raw("forbidden"))
	f.must(f.apply(supplier, o, Reinvoice))
	invoice, err := f.Billing.Document(f.ctx, manager, o.Shipments[0].Invoice)
	f.must(err)
	f.equal("9 quai Nouveau 2027-03-05 2027-03-12 21.59 EUR", invoice.Buyer.Street, invoice.Delivered, invoice.Date, f.account(1).Balance)
}
