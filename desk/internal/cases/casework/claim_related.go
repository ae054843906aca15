package casework

import (
	"context"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/record/jcs"
)

// sameFailure is the time within which two claims for the same work may concern one failure.
const sameFailure = 90 * 24 * time.Hour

// RelatedClaim is another claim for the same vehicle.
type RelatedClaim struct {
	readmodel.Claim
	Garage    string // legal name of the claimant
	Work      []i18n.Message
	Duplicate bool // it may be for the same repair

	body jcs.Value
}

// relatedClaims returns the vehicle's claims that the member may read, newest first, except the one with the given ID.
func (s *Service) relatedClaims(
	ctx context.Context, by authz.Principal, history *readmodel.History, except string,
) (related []RelatedClaim, err error) {
	for _, status := range slices.Backward(history.Meaning.Cases) {
		opening := history.Find(status.Case)
		if status.Kind != "warranty" || status.Case == except || opening == nil {
			continue
		}
		if len(related) == 0 && by.Can(authz.ViewPrices) {
			s.catchUp(ctx)
		}
		other := RelatedClaim{Garage: s.cfg.Log.Member(ctx, status.By.Member).LegalName, body: opening.Record.Body}
		other.ID, other.VIN, other.State, other.Opener = status.Case, history.VIN, status.State, status.By.Member
		other.Order, other.Opened = other.body.Get("order_no").Str, time.UnixMilli(status.Opened)
		for _, line := range other.body.Get("lines").List {
			other.Work = append(other.Work, describeWork(line))
		}
		if by.Can(authz.ViewPrices) {
			other.Figures, err = store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (readmodel.Figures, error) {
				return readmodel.FiguresOf(tx, other.ID)
			})
			if err != nil {
				return nil, err
			}
		}
		related = append(related, other)
	}
	return related, nil
}

// markDuplicates flags the claims that may be for the same repair as a member's claim with the given body. That is so if
// they share an order number or a recall, or if they share work and their failures are close in time.
func markDuplicates(related []RelatedClaim, member string, claim jcs.Value) {
	failed := func(body jcs.Value) time.Time {
		day, _ := time.Parse(time.DateOnly, body.Get("failure_date").Str)
		return day
	}
	for i := range related {
		other := &related[i]
		other.Duplicate = other.Opener == member && sameField(claim, other.body, "order_no")
		recent := failed(claim).Sub(failed(other.body)).Abs() <= sameFailure
		for _, a := range claim.Get("lines").List {
			for _, b := range other.body.Get("lines").List {
				other.Duplicate = other.Duplicate || sameField(a, b, "campaign") || recent && sameWork(a, b)
			}
		}
		other.Duplicate = other.Duplicate && other.State != "withdrawn"
	}
}

func sameWork(a, b jcs.Value) bool {
	return sameField(a, b, "correction") || sameField(a, b, "op_code") || sameField(a, b, "causal_part") ||
		slices.ContainsFunc(a.Get("parts").List, func(x jcs.Value) bool {
			return slices.ContainsFunc(b.Get("parts").List, func(y jcs.Value) bool { return sameField(x, y, "no") })
		})
}

// sameField ignores case, spaces and punctuation.
func sameField(a, b jcs.Value, name string) bool {
	value := a.Get(name).Str
	return value != "" && search.Normalise(value) == search.Normalise(b.Get(name).Str)
}

func (r RelatedClaim) isDuplicate() bool { return r.Duplicate }

func (r RelatedClaim) isApprovedDuplicate() bool {
	return r.Duplicate && slices.Contains([]string{"approved", "partly", "appealed", "reported", "payable", "paid"}, r.State)
}

// duplicateWarning names the duplicates. It returns the zero message if there are none.
func duplicateWarning(related []RelatedClaim) i18n.Message {
	var claims []i18n.Message
	for _, other := range related {
		if other.Duplicate {
			claims = append(claims, i18n.M("claim.duplicate.claim", "order", other.Order, "day", i18n.Date(other.Opened)))
		}
	}
	if len(claims) == 0 {
		return i18n.Message{}
	}
	return i18n.M("claim.duplicate", "claims", i18n.And(claims...))
}

func duplicateField(related []RelatedClaim) form.Field {
	return checkbox("duplicate", duplicateWarning(related), i18n.M("claim.duplicate.confirm"))
}
