package orders

import (
	"context"
	"fmt"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/clientaccounts"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/internal/scalar"
)

// Claim is a warranty claim that requests parts.
type Claim struct {
	ID    string
	Open  bool
	Parts []ClaimedPart
}

// ClaimedPart is a part that a claim names.
type ClaimedPart struct {
	Number     string `json:"number"`
	Hundredths int64  `json:"hundredths"`       // quantity
	OnLog      bool   `json:"on_log,omitempty"` // it comes from a part order on the log, not from a line of the claim
}

// maxClaimOrders limits the orders under one claim, so that a review can show them all.
const maxClaimOrders = 50

var errNoClaim = form.Errors{"warranty": i18n.M("parts.warranty.help")}

// claimsOf returns the claims under which a client may order for a vehicle.
func (s *Service) claimsOf(ctx context.Context, by authz.Principal, client int64, vin string) ([]Claim, error) {
	member, err := store.Read(ctx, s.DB, func(tx *store.Tx) (string, error) {
		return store.Value[string](tx, `SELECT coalesce(max(member), '') FROM clients WHERE customer = ?`, client)
	})
	if err != nil {
		return nil, err
	}
	if client != 0 && member == "" {
		return nil, form.Errors{"warranty": i18n.M("parts.error.no_member")}
	}
	return s.Vehicles.Claims(ctx, by, vin, member)
}

// chooseClaim returns the buyer's newest open claim that names one of the items, or else its newest open claim.
func (s *Service) chooseClaim(ctx context.Context, by authz.Principal, items []Item) (Claim, error) {
	claims, err := s.claimsOf(ctx, by, by.Client, items[0].VIN)
	if claims = slices.DeleteFunc(claims, func(c Claim) bool { return !c.Open }); err != nil {
		return Claim{}, err
	}
	if len(claims) == 0 {
		return Claim{}, errNoClaim
	}
	isOrdered := func(p ClaimedPart) bool {
		return slices.ContainsFunc(items, func(item Item) bool { return parts.Key(item.Number) == parts.Key(p.Number) })
	}
	return claims[max(0, slices.IndexFunc(claims, func(c Claim) bool { return slices.ContainsFunc(c.Parts, isOrdered) }))], nil
}

// checkClaim refuses the approval of a warranty order whose claim has been refused or withdrawn, or is not the buyer's.
func (s *Service) checkClaim(ctx context.Context, by authz.Principal, id int64) error {
	o, err := s.Get(ctx, by, id)
	if err != nil || !o.Warranty || o.Allows(by, Approve) != nil {
		return err
	}
	claims, err := s.claimsOf(ctx, by, o.Client, o.Lines[0].VIN)
	if err == nil && !slices.ContainsFunc(claims, func(c Claim) bool { return c.ID == o.Claim }) {
		return form.Errors{"": i18n.M("parts.error.claim_lapsed")}
	}
	return err
}

// SetMember records which member of the log a corporate client is. An empty name removes the link.
func (s *Service) SetMember(ctx context.Context, by authz.Principal, client int64, member string) error {
	return s.update(ctx, by, parts.PriceParts, func(op operation) error {
		if err := clientaccounts.SetMember(op.tx, client, member); err != nil {
			return err
		}
		return op.auditTerms(fmt.Sprint("customer/", client))
	})
}

// ClaimOrder is a warranty order with the list value of its parts that are not cancelled.
type ClaimOrder struct {
	*Order
	ListValue scalar.Amount // zero if unknown
}

func claimOrders(tx *store.Tx, claim string) ([]ClaimOrder, error) {
	placed, err := store.All(tx, scanOrder, selectOrder+`warranty AND detail ->> 'claim' = ? ORDER BY id`, claim)
	if err != nil {
		return nil, err
	}
	var valued []ClaimOrder
	for _, o := range placed {
		value, err := o.listValue(tx)
		if err != nil {
			return nil, err
		}
		valued = append(valued, ClaimOrder{o, value})
	}
	return valued, nil
}

// listValue uses the catalogue version that the order was placed from.
func (o *Order) listValue(tx *store.Tx) (scalar.Amount, error) {
	version, err := store.Value[int64](tx,
		`SELECT coalesce(max(version), 0) FROM catalogue_versions WHERE digest = ? AND at <= ?`, o.Catalogue, o.Events[0].At)
	if err != nil || version == 0 {
		return scalar.Amount{}, err
	}
	var total int64
	for _, l := range o.Lines {
		offer, err := parts.Version{Number: version}.Offer(tx, 0, l.Number)
		if err != nil {
			return scalar.Amount{}, err
		}
		total += (l.Quantity - l.Cancelled) * offer.Price
	}
	return o.Amount(total), nil
}

// ClaimOrders returns the orders under a claim that the user may see, oldest first.
func (s *Service) ClaimOrders(ctx context.Context, by authz.Principal, claim string) ([]ClaimOrder, error) {
	return parts.Read(ctx, s.DB, by, parts.ViewParts, func(tx *store.Tx) ([]ClaimOrder, error) {
		all, err := claimOrders(tx, claim)
		return slices.DeleteFunc(all, func(o ClaimOrder) bool { return by.Client != 0 && o.Client != by.Client }), err
	})
}

// approvalValue returns the amount to which an approver's limit applies. For a warranty order it is the list value,
// together with that of the claim's approved orders, so that splitting an order does not avoid the limit.
func (op operation) approvalValue(o *Order) (total scalar.Amount, known bool, err error) {
	if !o.Warranty {
		return o.Total(), true, nil
	}
	all, err := claimOrders(op.tx, o.Claim)
	total, known = o.Amount(0), true
	for _, other := range all {
		if other.ID == o.ID || !other.State.Undecided() {
			total.Hundredths, known = total.Hundredths+other.ListValue.Hundredths, known && other.ListValue.Currency != ""
		}
	}
	return total, known, err
}

// Coverage compares the quantity of a part in a claim with the quantity in all its orders. Both are in hundredths.
type Coverage struct {
	Number                  string
	Claimed, OnLog, Ordered int64
}

// Cover compares the parts of a warranty order's claim with the given orders under that claim.
func (o *Order) Cover(all []ClaimOrder) (covered []Coverage) {
	find := func(number string) *Coverage {
		i := slices.IndexFunc(covered, func(c Coverage) bool { return parts.Key(c.Number) == parts.Key(number) })
		if i < 0 {
			i, covered = len(covered), append(covered, Coverage{Number: number})
		}
		return &covered[i]
	}
	for _, order := range all {
		for _, l := range order.Lines {
			if l.Cancelled < l.Quantity {
				find(l.Number).Ordered += 100 * (l.Quantity - l.Cancelled)
			}
		}
	}
	for _, part := range o.Claimed {
		if part.OnLog {
			find(part.Number).OnLog += part.Hundredths
		} else {
			find(part.Number).Claimed += part.Hundredths
		}
	}
	return covered
}
