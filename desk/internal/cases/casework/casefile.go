package casework

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/intake"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// caseFile is a case with its records, as one user sees it during one request.
type caseFile struct {
	*cases.Status
	history *readmodel.History
	records []*record.Record // in log order
	values  disclosed

	money    claimMoney     // only for a warranty claim
	related  []RelatedClaim // likewise
	accepted bool           // the member has chosen not to appeal

	user     authz.Principal
	printer  *i18n.Printer
	draft    input
	host     string
	currency string
	now      time.Time
}

func (s *Service) loadCase(ctx context.Context, r Request, draft url.Values) (*workspace, error) {
	s.cfg.Model.Invalidate(r.VIN) // another member may have changed the case since it was cached
	history, status, err := s.findCase(ctx, r.VIN, r.Case)
	if err != nil {
		return nil, err
	}
	c := &caseFile{
		Status: status, history: history, records: recordsOf(history, r.Case),
		user: r.By, printer: r.Printer, draft: input{intake.Form{Values: draft}},
		host: s.cfg.Log.Name(), currency: s.currency(ctx), now: s.cfg.DB.Now(),
	}
	if r.By.Can(authz.ViewPrices) {
		if c.values, err = s.fetchValues(ctx, c.records); err != nil {
			return nil, err
		}
	}
	c.accepted, err = store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (bool, error) {
		return readmodel.DecisionAccepted(tx, c.Case)
	})
	if err != nil {
		return nil, err
	}
	w := &workspace{history: history, subject: c.Subject, detail: c.describe()}
	if c.Kind == "warranty" {
		if err := s.loadClaim(ctx, c, w); err != nil {
			return nil, err
		}
	}
	if w.detail.Entries, err = s.correspondence(ctx, c); err != nil {
		return nil, err
	}
	known := history.Response.Known
	position := position{
		status: c.Status, makers: known.Makers, calendars: known.Calendars, now: c.now, accepted: c.accepted,
	}
	position.parties = s.cfg.Model.Parties(ctx, c.Status, known.Makers, position.now.UnixMilli())
	turn := position.turn(r.By, s.actor(ctx, r.By))
	w.main, w.others = c.offer(turn)
	w.detail.Next = s.nextStep(ctx, position, turn)
	w.detail.Accepted = c.accepted && slices.ContainsFunc(turn.Also, c.isOpenAppeal)
	if c.Kind == "dispute" {
		c.hear(w.detail, turn)
	}
	return w, nil
}

// loadClaim adds the money and the vehicle's other claims.
func (s *Service) loadClaim(ctx context.Context, c *caseFile, w *workspace) (err error) {
	c.money = moneyOf(c.records, c.values)
	c.currency = cmp.Or(c.money.Claimed.Amount.Currency, c.currency)
	if c.related, err = s.relatedClaims(ctx, c.user, c.history, c.Case); err != nil {
		return err
	}
	if c.State != "withdrawn" {
		markDuplicates(c.related, c.By.Member, c.opening())
	}
	w.related = c.related
	w.detail.Claim, err = s.describeClaim(ctx, c)
	return err
}

func recordsOf(history *readmodel.History, caseID string) (records []*record.Record) {
	seen := map[[32]byte]bool{} // a record can be in several of the vehicle's histories
	for _, result := range history.Results {
		r := result.Record
		if r != nil && !seen[r.Hash] && (verify.Hex(r.Hash) == caseID || r.Body.Get("case").Str == caseID) {
			seen[r.Hash] = true
			records = append(records, r)
		}
	}
	return records
}

// parallelFetches limits the concurrent requests to the log for one page.
const parallelFetches = 4

func (s *Service) fetchValues(ctx context.Context, records []*record.Record) (disclosed, error) {
	var values []documents.Document
	for _, r := range records {
		values = append(values, documents.Of(r)...)
	}
	values = slices.DeleteFunc(values, func(d documents.Document) bool { return d.Field == "" })

	openings := make([]record.Opening, len(values))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelFetches)
	for i := range values {
		group.Go(func() error {
			opening, err := logclient.Call(ctx, s.cfg.Log, func(ctx context.Context, node *client.Client) (record.Opening, error) {
				return documents.FetchValue(ctx, node, &values[i])
			})
			if logclient.IsUnavailable(err) || err != nil && ctx.Err() != nil {
				return err
			}
			if err == nil {
				// An error is not fatal. It means that the amount is erased, not uploaded yet, or not disclosed to
				// this member.
				openings[i] = opening
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	opened := disclosed{}
	for _, opening := range openings {
		opened[opening.Commitment] = opening.Value
	}
	return opened, nil
}

// opening returns the body of the record that opened the case. It is empty if that record is withheld.
func (c *caseFile) opening() jcs.Value { return c.bodyOf(c.Case) }

func (c *caseFile) bodyOf(leaf string) jcs.Value {
	if result := c.history.Find(leaf); result != nil {
		return result.Record.Body
	}
	return jcs.Make()
}

// unitOf returns the unit of the reading with the given leaf hash.
func (c *caseFile) unitOf(leaf string) string { return cmp.Or(c.bodyOf(leaf).Get("unit").Str, "KMT") }

// entry builds an unsigned record that continues the case.
func (c *caseFile) entry(recordType string, fields ...jcs.Field) submit.Entry {
	return submit.Entry{Type: recordType, Body: jcs.Make(append(fields, text("case", c.Case), text("prev", c.Last))...)}
}

// actionBuilders maps each record type that can continue a case to the function that builds its action. A builder
// receives the possible steps of that type, and returns nil if its action does not apply.
var actionBuilders = map[string]func(*caseFile, []cases.Possible) *action{
	rectype.WarrantyStatus:           (*caseFile).decideClaim,
	rectype.WarrantyAssessed:         (*caseFile).assessClaim,
	rectype.WarrantyAppealed:         (*caseFile).appeal,
	rectype.WarrantyAppealDecided:    (*caseFile).decideClaimAppeal,
	rectype.WarrantyJobReport:        (*caseFile).reportRepair,
	rectype.WarrantyPaymentRequested: (*caseFile).requestPayment,
	rectype.WarrantyPaid:             (*caseFile).recordPayment,
	rectype.CorrectionDecided:        (*caseFile).decideCorrection,
	rectype.RecordReattributed:       (*caseFile).reattribute,
	rectype.DisputeAnswered:          (*caseFile).answerDispute,
	rectype.DisputeDecided:           (*caseFile).decideDispute,
	rectype.DisputeAppealed:          (*caseFile).appeal,
	rectype.DisputeAppealDecided:     (*caseFile).decideDispute,
	rectype.PartOrder:                (*caseFile).updatePart,
	rectype.PartReturn:               (*caseFile).updatePart,
	rectype.CaseMessage:              (*caseFile).sendMessage,
	rectype.CaseEvidence:             (*caseFile).sendEvidence,
	rectype.CaseWithdrawn:            (*caseFile).withdraw,
}

// offer returns the actions available to the user. The first result is the action that the case is waiting for, or
// nil. The second result lists the optional actions.
func (c *caseFile) offer(turn cases.Turn) (main *action, others []*action) {
	steps := slices.Concat(turn.Next, turn.Also)
	ofType := func(recordType string) []cases.Possible {
		return slices.DeleteFunc(slices.Clone(steps), func(p cases.Possible) bool { return p.Type != recordType })
	}
	offered := map[string]bool{}
	for i, step := range steps {
		awaited := i < len(turn.Next)
		// A message can carry files, which makes a separate form for optional evidence redundant.
		redundant := !awaited && step.Type == rectype.CaseEvidence && len(ofType(rectype.CaseMessage)) > 0
		if offered[step.Type] || redundant || actionBuilders[step.Type] == nil {
			continue
		}
		offered[step.Type] = true
		switch a := actionBuilders[step.Type](c, ofType(step.Type)); {
		case a != nil && awaited && main == nil:
			main = a
		case a != nil:
			others = append(others, a)
		}
		if awaited && step.Type == rectype.WarrantyStatus {
			others = append(others, c.alternativesToDecision()...)
		}
	}
	if slices.ContainsFunc(steps, c.isOpenAppeal) && !c.accepted {
		others = slices.Insert(others, 0, c.acceptDecision())
	}
	return main, append(others, c.partRequests()...)
}
