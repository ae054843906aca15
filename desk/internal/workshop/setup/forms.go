package setup

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/workshop/diary"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/scalar"
)

// MaxRates limits the labour rates, and also the VAT rates.
const MaxRates = 12

const maxName = 40

var validPrefix = regexp.MustCompile(`^[A-Za-z0-9/.-]{0,12}$`)

// SaveRates replaces the rates with the fields name0, rate0, vat0 and so on, and the prefix of order numbers. Invalid
// input is reported as form.Errors.
func (s *Service) SaveRates(ctx context.Context, by authz.Principal, revision int64, currency string, values url.Values) error {
	return s.update(ctx, by, revision, func(settings *Settings) error {
		problems := form.Errors{}
		settings.Labour, settings.VAT, settings.Prefix = nil, nil, work.SingleLine(values.Get("prefix"))
		if !validPrefix.MatchString(settings.Prefix) {
			problems["prefix"] = i18n.M("workshop.error.prefix")
		}
		for row := range MaxRates {
			get := func(name string) string { return work.SingleLine(values.Get(work.JobField(name, row))) }
			if rate, ok := work.ParsePercent(get("vat")); !ok {
				problems[work.JobField("vat", row)] = i18n.M("repair.error.vat")
			} else if get("vat") != "" && !slices.Contains(settings.VAT, work.FormatQuantity(rate)) {
				settings.VAT = append(settings.VAT, work.FormatQuantity(rate))
			}
			price, ok := scalar.ParseAmount(get("rate"), currency)
			switch {
			case get("name")+get("rate") == "":
			case !ok || price.Currency != currency || len(work.Sheet{Rate: get("rate"), Currency: currency}.Invalid()) > 0:
				problems[work.JobField("rate", row)] = i18n.M("form.invalid_amount")
			case !form.IsText(get("name"), maxName):
				problems[work.JobField("name", row)] = i18n.M("form.too_long", "limit", maxName)
			default:
				settings.Labour = append(settings.Labour, LabourRate{get("name"), work.FormatQuantity(price.Hundredths)})
			}
		}
		return problems.Err()
	})
}

// SaveCalendar replaces the calendar with the fields hours0 (Sunday) to hours6, capacity, and from0, to0 and so on for
// the holidays. Invalid input is reported as form.Errors.
func (s *Service) SaveCalendar(ctx context.Context, by authz.Principal, revision int64, values url.Values) error {
	return s.update(ctx, by, revision, func(settings *Settings) error {
		problems, calendar := form.Errors{}, diary.Calendar{}
		for day := time.Sunday; day <= time.Saturday; day++ {
			field, ok := work.JobField("hours", int(day)), false
			if calendar.Hours[day], ok = diary.ParseHours(values.Get(field)); !ok {
				problems[field] = i18n.M("workshop.error.hours")
			}
		}
		capacity, err := strconv.Atoi(cmp.Or(work.SingleLine(values.Get("capacity")), "0"))
		if calendar.Capacity = capacity; err != nil || capacity < 0 || capacity > diary.MaxCapacity {
			problems["capacity"] = i18n.M("workshop.error.capacity", "limit", diary.MaxCapacity)
		}
		for row := range diary.MaxHolidays {
			first, last := values.Get(work.JobField("from", row)), values.Get(work.JobField("to", row))
			if holiday, ok := diary.ParseHoliday(first, last); ok {
				calendar.Holidays = append(calendar.Holidays, holiday)
			} else if first+last != "" {
				problems[work.JobField("from", row)] = i18n.M("workshop.error.holiday")
			}
		}
		slices.SortFunc(calendar.Holidays, func(a, b diary.Period) int { return cmp.Compare(a.From, b.From) })
		settings.Calendar = calendar
		return problems.Err()
	})
}

// SavePackages replaces the service packages. Invalid input is reported as form.Errors.
func (s *Service) SavePackages(ctx context.Context, by authz.Principal, revision int64, packages work.Sheet) error {
	return s.update(ctx, by, revision, func(settings *Settings) error {
		problems := packages.Invalid()
		maps.Copy(problems, packages.InvalidText(nil))
		settings.Packages = nil
		packages.NumberJobs()
		for row, job := range packages.Jobs {
			if slices.ContainsFunc(settings.Packages, func(p work.Job) bool { return search.Same(p.Work, job.Work) }) {
				problems[work.JobField("work", row)] = i18n.M("workshop.error.package_name")
			}
			if job.Lines = job.FilledLines(); !job.Empty() {
				settings.Packages = append(settings.Packages, job)
			}
		}
		return problems.Err()
	})
}
