package casework

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/verify/cases"
)

const (
	claimsPerBatch = 50
	listPatience   = time.Second // longest time that a list waits for the amounts of changed claims

	// An amount reaches the nodes after its record. The desk looks for a missing amount again after as much time as has
	// passed since the record, within these limits.
	minRecheck, maxRecheck = 2 * time.Second, 7 * 24 * time.Hour
)

// ReadClaims updates the stored figures of every claim that has changed or has an unknown amount. It stops without an
// error while the log is unavailable.
func (s *Service) ReadClaims(ctx context.Context) error {
	for {
		due, err := store.Read(ctx, s.cfg.DB, func(tx *store.Tx) ([]readmodel.DueClaim, error) {
			return readmodel.DueClaims(tx, claimsPerBatch)
		})
		if err != nil {
			return err
		}
		for _, claim := range due {
			if err := s.readClaim(ctx, claim); logclient.IsUnavailable(err) {
				return nil
			} else if err != nil {
				return err
			}
		}
		if len(due) < claimsPerBatch {
			return nil
		}
	}
}

func (s *Service) readClaim(ctx context.Context, claim readmodel.DueClaim) error {
	s.cfg.Model.Invalidate(claim.VIN)
	history, status, err := s.findCase(ctx, claim.VIN, claim.ID)
	switch {
	case ctx.Err() != nil || logclient.IsUnavailable(err):
		return errors.Join(ctx.Err(), err)
	case logclient.IsForbidden(err) || errors.Is(err, store.ErrNotFound):
		return s.cfg.DB.Update(ctx, claim.Forget)
	case err != nil: // one unreadable history must not hold up the other claims
		return errors.Join(err, s.cfg.DB.Update(ctx, claim.Forget))
	}
	records := recordsOf(history, claim.ID)
	values, err := s.fetchValues(ctx, records)
	if err != nil {
		return err
	}
	figures := moneyOf(records, values).Figures
	var again time.Duration
	if slices.Contains(figures.All(), unknown) {
		changed := status.Opened
		if last := history.Find(status.Last); last != nil {
			changed = last.Time
		}
		again = min(max(s.cfg.DB.Now().Sub(time.UnixMilli(changed)), minRecheck), maxRecheck)
	}
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error { return claim.Save(tx, status, figures, again) })
}

func (s *Service) findCase(ctx context.Context, vin, id string) (*readmodel.History, *cases.Status, error) {
	history, err := s.cfg.Model.CaseHistory(ctx, vin)
	if err != nil {
		return nil, nil, err
	}
	i := slices.IndexFunc(history.Meaning.Cases, func(c cases.Status) bool { return c.Case == id })
	if i < 0 || stages[history.Meaning.Cases[i].Kind].names == nil {
		return nil, nil, store.ErrNotFound
	}
	return history, &history.Meaning.Cases[i], nil
}

// catchUp waits briefly for the latest cases and amounts, so that a list reflects the user's last action.
func (s *Service) catchUp(ctx context.Context) {
	if s.cfg.Model.CatchUp(ctx); s.cfg.Model.Behind() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, listPatience)
	defer cancel()
	_ = s.ReadClaims(ctx) // the periodic task repeats this, and reports a failure
}

// Ledger is a list of claims with their totals.
type Ledger struct {
	Claims store.Page[readmodel.Claim]
	Totals []readmodel.ClaimTotal // of all pages
	Years  []int                  // from this year back to the first claim
	Behind bool                   // the figures may not yet reflect recent changes on the log
}

// Ledger lists the claims that were filed in a year, or the unsettled claims if the year is 0.
func (s *Service) Ledger(ctx context.Context, by authz.Principal, year int, after string) (l Ledger, err error) {
	if err := errors.Join(by.Require(authz.ViewCases), by.Require(authz.ViewPrices)); err != nil {
		return l, err
	}
	s.catchUp(ctx)
	var period readmodel.ClaimPeriod
	zone := s.cfg.Log.Zone(ctx)
	if year != 0 {
		period.From = time.Date(year, time.January, 1, 0, 0, 0, 0, zone)
		period.Before = period.From.AddDate(1, 0, 0)
	}
	err = s.cfg.DB.View(ctx, func(tx *store.Tx) (err error) {
		if l.Claims, err = readmodel.ListClaims(tx, by, period, after); err != nil {
			return err
		}
		if l.Totals, err = readmodel.ClaimTotals(tx, by, s.cfg.Log.Name(), period); err != nil {
			return err
		}
		first, err := readmodel.FirstClaim(tx)
		if err != nil {
			return err
		}
		for year := tx.Now().In(zone).Year(); year >= first.In(zone).Year(); year-- {
			l.Years = append(l.Years, year)
		}
		l.Behind, err = readmodel.ClaimsBehind(tx)
		return err
	})
	l.Behind = l.Behind || s.cfg.Model.Behind()
	return l, err
}

// Summary lists a claim's amounts in one line.
func Summary(f readmodel.Figures) (line i18n.Message) {
	for i, amount := range f.All() {
		if name := readmodel.FigureNames[i]; name != "outstanding" && amount != (figure{}) {
			line = i18n.Join(line, i18n.M("claim.summary."+name, "amount", amount.Text()))
		}
	}
	return line
}
