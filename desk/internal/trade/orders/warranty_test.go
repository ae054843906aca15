package orders

import (
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
)

func TestWarrantyLimitAppliesToTheListValueOfTheWholeClaim(t *testing.T) {
	f := newFixture(t)
	d := draftOf("pad1", 1) // listed at 50.00, and 45.00 for this buyer
	d.Warranty, d.Items[0].VIN = true, clio
	f.refused(f.try(rival, d), i18n.M("parts.error.no_member"))
	f.must(f.SetMember(f.ctx, supplier, 2, "taxis.example"))
	f.refused(f.try(rival, d), i18n.M("parts.warranty.help"))

	first, second := f.order(buyer, d), f.order(buyer, d)
	junior := supplier
	junior.Limit = &scalar.Amount{Hundredths: 95_00, Currency: "EUR"}
	f.must(f.apply(junior, first, Approve))
	f.refused(f.apply(junior, second, Approve), i18n.M("authz.limit.exceeded", "amount", "100.00 EUR"))
	f.must(f.apply(buyer, first, Cancel))
	f.must(f.SetMember(f.ctx, supplier, 1, "other.example"))
	f.refused(f.apply(junior, second, Approve), i18n.M("parts.error.claim_lapsed"))
	f.must(f.SetMember(f.ctx, supplier, 1, "vans.example"))
	f.must(f.apply(junior, second, Approve))
	seen, err := f.ClaimOrders(f.ctx, rival, "claim")
	f.equal("0 <nil>", len(seen), err)
}

func TestSpecialPartIsHeldForItsRequester(t *testing.T) {
	f := newFixture(t)
	id, err := f.Requests().Open(f.ctx, buyer, "a", RequestDraft{Description: "Filter", Quantity: 3}, nil)
	f.must(err)
	f.receive("Local", "oil1", 1)
	f.must(f.Requests().Advance(f.ctx, supplier, "b", id, Step{Stage: Available, Part: "oil1"}))
	other := f.order(rival, draftOf("oil1", 5))
	f.receive("Local", "oil1", 2)
	f.equal("0 2", f.reload(other).Lines[0].Reserved(), f.order(buyer, draftOf("oil1", 2)).Lines[0].Reserved())
	f.must(f.Requests().Advance(f.ctx, buyer, "c", id, Step{Stage: Withdrawn}))
	f.equal("1 3", f.reload(other).Lines[0].Reserved(), f.count(`SELECT sum(reserved) FROM stock_levels`))
}
