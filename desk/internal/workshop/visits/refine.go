package visits

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/workshop/setup"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
)

// refine completes a merged edit from the workshop's settings and catalogue. It runs with all prices, whoever edits.
func (s *Service) refine(tx *store.Tx, by authz.Principal, edit Edit, v *Visit) error {
	settings, err := setup.Load(tx)
	if err != nil {
		return err
	}
	if edit.Tidy {
		v.removeBlanks(by)
	}
	added := edit.Add
	if edit.Package != "" {
		added, _ = settings.Package(edit.Package) // a package that was deleted meanwhile adds nothing
	}
	if edit.OfferAgain != "" {
		if added, err = declinedJob(tx, v, edit.OfferAgain); err != nil {
			return err
		}
	}
	// The ID depends on the request, so that repeating it adds nothing.
	if added.ID = "a" + digest(edit.Editor+"/"+added.Work); !added.Empty() && v.Job(added.ID) == nil {
		if v.Jobs = append(v.Jobs, added); len(v.Jobs) > work.MaxJobs {
			return errFull
		}
	}
	if edit.final && by.Can(authz.ViewPrices) {
		return nil // a program's prices apply as posted
	}
	for i := range v.Jobs {
		if edit.Tidy || edit.Expand {
			err = errors.Join(err, s.expand(tx, settings, v, &v.Jobs[i], edit.Tidy))
		}
	}
	return errors.Join(err, s.fillRates(tx, &v.Sheet))
}

// removeBlanks deletes the jobs and lines that look empty to the user. An autosave must not do that, because the user
// may have cleared a text only to type it again.
func (v *Visit) removeBlanks(by authz.Principal) {
	seesPrices := by.Can(authz.ViewPrices)
	for i := range v.Jobs {
		v.Jobs[i].Lines = slices.DeleteFunc(v.Jobs[i].Lines, func(line work.Line) bool {
			return line.Empty() || !seesPrices && line.Number+line.Name+line.Quantity == ""
		})
	}
	v.Jobs = slices.DeleteFunc(v.Jobs, func(job work.Job) bool { return job.Empty() || !seesPrices && job.Blank() })
}

// expand replaces the bare name of a service package with its content, and completes the job's parts from the
// catalogue.
func (s *Service) expand(tx *store.Tx, settings setup.Settings, v *Visit, job *work.Job, tidy bool) error {
	bare := *job
	if bare.Work = ""; tidy && bare.Empty() && job.Decision.Verdict == "" && !job.PriceErased {
		if found, ok := settings.Package(job.Work); ok {
			found.ID, found.Pay = job.ID, job.Pay
			*job = found
		}
	}
	for i, line := range job.Lines {
		if s.Stock == nil || line.Number == "" || line.Price != "" && line.Name != "" || job.PriceErased {
			continue
		}
		part, err := s.Stock.Find(tx, line.Number, v.Customer)
		if errors.Is(err, store.ErrNotFound) {
			continue
		}
		if err != nil {
			return err
		}
		if line.Number, line.Unit = part.Number, part.Unit; line.Name == "" {
			line.Name, line.ListedName = part.Name, part.Name
		}
		if line.Price == "" {
			line.Price = strings.TrimSuffix(part.Price.String(), " "+v.Currency)
			line.ListedPrice = line.Price
		}
		job.Lines[i] = line
	}
	return nil
}

// fillRates gives a sheet the default rates that it lacks. They then stay with the order.
func (s *Service) fillRates(tx *store.Tx, sheet *work.Sheet) error {
	rates, err := s.rates(tx)
	if len(rates.Labour) > 0 {
		sheet.Rate = cmp.Or(sheet.Rate, rates.Labour[0].Price)
	}
	if len(rates.VAT) > 0 && !sheet.Gross {
		sheet.VAT = cmp.Or(sheet.VAT, rates.VAT[0])
	}
	return err
}

// rates returns the workshop's settings, with the standard VAT rate first.
func (s *Service) rates(tx *store.Tx) (setup.Settings, error) {
	settings, err := setup.Load(tx)
	if err != nil || s.StandardVAT == nil {
		return settings, err
	}
	standard, err := s.StandardVAT(tx)
	if rate := work.FormatQuantity(standard); standard > 0 {
		settings.VAT = append([]string{rate}, slices.DeleteFunc(settings.VAT,
			func(other string) bool { return other == rate })...)
	}
	return settings, err
}

// Settings returns the rates and packages that an order can use. Users who cannot see prices get only the packages'
// names.
func (s *Service) Settings(ctx context.Context, by authz.Principal) (setup.Settings, error) {
	if err := by.Require(authz.EnterVisits); err != nil {
		return setup.Settings{}, err
	}
	settings, err := store.Read(ctx, s.DB, s.rates)
	if !by.Can(authz.ViewPrices) {
		settings.Labour, settings.VAT = nil, nil
		for i, p := range settings.Packages {
			settings.Packages[i] = work.Job{ID: p.ID, Work: p.Work}
		}
	}
	return settings, err
}
