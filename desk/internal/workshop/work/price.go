package work

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
)

// These limits are in hundredths. They also prevent the calculations from overflowing 64 bits.
const (
	maxHours    = 1000_00
	maxQuantity = 10_000_00
	maxVATRate  = 100_00
	maxPrice    = 1_000_000_000_00
)

// ChargeKind distinguishes the items of a job.
type ChargeKind string

// The kinds of charge.
const (
	LabourCharge ChargeKind = "labour"
	FixedCharge  ChargeKind = "fixed"
	PartCharge   ChargeKind = "part"
	Discount     ChargeKind = "discount"
)

// Charge is an item of a job, as it appears on an estimate or invoice.
type Charge struct {
	Kind         ChargeKind
	Number, Name string
	Quantity     i18n.Hundredths
	Unit         string        // UN/ECE code; empty for pieces
	Price, Total scalar.Amount // zero if the price is missing, erased or hidden
	Missing      bool          // the price is missing or invalid
	Delivered    bool          // see Line.Delivered

	field string // name of the form field that lacks a value
}

// Counted reports whether the charge has a quantity and a unit price.
func (c Charge) Counted() bool { return c.Kind == LabourCharge || c.Kind == PartCharge }

// Included reports whether the charge is labour that the job's fixed price covers.
func (c Charge) Included() bool {
	return c.Kind == LabourCharge && !c.Price.IsZero() && c.Price.Hundredths == 0
}

// PricedJob is a job with its amounts.
type PricedJob struct {
	Job
	Row        int // index in Sheet.Jobs
	Charges    []Charge
	Net, Gross scalar.Amount // zero if Incomplete or hidden
	VATRate    int64         // hundredths of a per cent
	Incomplete bool          // a price is missing, invalid, erased or in a second currency
	Standing   Standing

	known scalar.Amount // the sum of the charges that have a price
}

func (p *PricedJob) redact() {
	p.clearPrices()
	p.Net, p.Gross, p.known = scalar.Amount{}, scalar.Amount{}, scalar.Amount{}
	for i := range p.Charges {
		p.Charges[i].Price, p.Charges[i].Total = scalar.Amount{}, scalar.Amount{}
	}
}

// Priced returns the jobs that are filled in, including declined ones.
func (s Sheet) Priced() (all []PricedJob) {
	if s.redacted != nil {
		return slices.Clone(s.redacted)
	}
	for row, job := range s.Jobs {
		if !job.Empty() {
			all = append(all, s.price(job, row))
		}
	}
	return all
}

// PricedDone is like Priced, but omits declined jobs.
func (s Sheet) PricedDone() []PricedJob { return slices.DeleteFunc(s.Priced(), PricedJob.Declined) }

func (s Sheet) price(job Job, row int) PricedJob {
	p := PricedJob{Job: job, Row: row, Incomplete: job.PriceErased}
	add := func(c Charge, price string) {
		var ok bool
		if c.Price, ok = s.parsePrice(price); ok {
			c.Total = scale(c.Price, int64(c.Quantity), 100)
			var sum scalar.Amount
			if sum, ok = p.known.Add(c.Total); ok && abs(sum.Hundredths) <= maxPrice {
				p.known = sum
			}
			ok = ok && sum == p.known
		}
		c.Missing = !job.PriceErased && (!ok || price == "" || c.Quantity == 0)
		p.Charges, p.Incomplete = append(p.Charges, c), p.Incomplete || c.Missing
	}
	if hours := job.Labour(); hours > 0 {
		add(Charge{Kind: LabourCharge, Quantity: hours, Unit: Hour, field: JobField("hours", row)}, cmp.Or(job.Rate, s.Rate))
	}
	if job.Price != "" || job.Part != "" || len(p.Charges)+len(job.FilledLines()) == 0 {
		add(Charge{Kind: FixedCharge, Name: job.Part, Quantity: 100, field: JobField("price", row)}, job.Price)
	}
	for i, line := range job.Lines {
		if !line.Empty() {
			add(Charge{
				Kind: PartCharge, Number: line.Number, Name: line.Name, Quantity: i18n.Hundredths(line.Count()),
				Unit: line.Unit, Delivered: line.Delivered, field: LineField("price", row, i),
			}, line.Price)
		}
	}
	if job.Discount != "" {
		add(Charge{Kind: Discount, Quantity: 100, field: JobField("discount", row)}, s.discount(job.Discount, p.known))
	}
	_, validHours := parseHundredths(job.Hours, maxHours)
	if p.Incomplete = p.Incomplete || !validHours; !p.Incomplete {
		p.Net = p.known
	}
	p.VATRate, _ = ParsePercent(cmp.Or(job.VAT, s.VAT))
	p.Gross, _ = p.Net.Add(scale(p.Net, p.VATRate, 100_00))
	p.Standing = p.standing()
	return p
}

// discount returns the negative price that a typed discount on a sum has, or "" if it is invalid.
func (s Sheet) discount(typed string, sum scalar.Amount) string {
	typed = strings.TrimLeft(typed, "-−")
	amount, ok := s.parsePrice(typed)
	if strings.HasSuffix(typed, "%") {
		var percent int64
		percent, ok = ParsePercent(typed)
		amount = scale(cmp.Or(sum, scalar.Amount{Currency: s.Currency}), percent, 100_00)
	}
	if amount.Hundredths = -amount.Hundredths; !ok || amount.IsZero() {
		return ""
	}
	return amount.String()
}

// IncludesVAT reports whether the prices were entered with their VAT.
func (s Sheet) IncludesVAT() bool { return s.Gross && s.VAT == "" }

// Bill is the sum of some jobs.
type Bill struct {
	Jobs       []PricedJob
	Net, Gross scalar.Amount // without the prices that are missing
	Taxes      []Tax
	Incomplete bool
}

// Tax is the VAT at one rate. It is calculated on the sum of the jobs, so it is rounded only once.
type Tax struct {
	Rate     i18n.Hundredths // per cent
	Net, VAT scalar.Amount
}

// Bill adds up the jobs that the customer pays for and has not declined.
func (s Sheet) Bill() Bill { return s.Sum(func(p PricedJob) bool { return p.Payer() == Customer }) }

// Total adds up the jobs of all payers.
func (s Sheet) Total() Bill { return s.Sum(func(PricedJob) bool { return true }) }

// Sum adds up the selected jobs, other than declined ones.
func (s Sheet) Sum(selected func(PricedJob) bool) (bill Bill) {
	for _, job := range s.PricedDone() {
		if !selected(job) {
			continue
		}
		bill.Jobs = append(bill.Jobs, job)
		net, sameCurrency := bill.Net.Add(job.known)
		if bill.Incomplete = bill.Incomplete || job.Incomplete || !sameCurrency; !sameCurrency || job.known.IsZero() {
			continue
		}
		i := slices.IndexFunc(bill.Taxes, func(t Tax) bool { return int64(t.Rate) == job.VATRate })
		if i < 0 {
			i, bill.Taxes = len(bill.Taxes), append(bill.Taxes, Tax{Rate: i18n.Hundredths(job.VATRate)})
		}
		bill.Net = net
		bill.Taxes[i].Net, _ = bill.Taxes[i].Net.Add(job.known)
	}
	bill.Gross = bill.Net
	for i, tax := range bill.Taxes {
		bill.Taxes[i].VAT = scale(tax.Net, int64(tax.Rate), 100_00)
		bill.Gross.Hundredths += bill.Taxes[i].VAT.Hundredths
	}
	if s.VAT == "" && !slices.ContainsFunc(bill.Jobs, func(p PricedJob) bool { return p.VAT != "" }) {
		bill.Taxes = nil
	}
	return bill
}

// Chargeable reports whether the customer pays for anything, even if its price is still missing.
func (s Sheet) Chargeable() bool {
	bill := s.Bill()
	return bill.Incomplete || bill.Net.Hundredths != 0
}

// Unpriced reports whether no job has hours or a price. Dealers who invoice in another system record work in this way.
func (s Sheet) Unpriced() bool {
	return !slices.ContainsFunc(s.Done(), func(j Job) bool {
		return j.Hours+j.Price != "" || slices.ContainsFunc(j.Lines, func(l Line) bool { return l.Price != "" })
	})
}

// Missing returns an error for each price or rate that an estimate or invoice still needs. Work that others pay for
// needs only a rate for its hours.
func (s Sheet) Missing() form.Errors {
	problems, currency := form.Errors{}, ""
	for _, job := range s.PricedDone() {
		customer := job.Payer() == Customer
		for _, charge := range job.Charges {
			if charge.Missing && charge.Kind == LabourCharge {
				problems[charge.field] = i18n.M("work.error.no_rate")
			} else if charge.Missing && customer {
				problems[charge.field] = i18n.M("work.error.no_price")
			}
		}
		// A separate credit could be removed without a new approval. Logged ones are from programs or earlier releases.
		if job.Net.Hundredths < 0 && job.Commitment == "" {
			field := JobField("price", job.Row)
			if job.Discount != "" {
				field = JobField("discount", job.Row)
			}
			problems[field] = i18n.M("work.error.negative")
		}
		if !customer || job.Net.IsZero() {
			continue
		}
		if currency = cmp.Or(currency, job.Net.Currency); job.Net.Currency != currency {
			problems[JobField("price", job.Row)] = i18n.M("work.error.currency", "currency", currency)
		}
		if job.VAT+s.VAT == "" && !s.Gross {
			problems["vat"] = i18n.M("work.error.no_vat")
		}
	}
	return problems
}

// Invalid returns an error for each number that cannot be read.
func (s Sheet) Invalid() form.Errors {
	problems := form.Errors{}
	checkRates := func(rate, vat, suffix string) {
		if parsed, ok := s.parsePrice(rate); !ok || parsed.Hundredths < 0 {
			problems["rate"+suffix] = i18n.M("form.invalid_amount")
		}
		if _, ok := ParsePercent(vat); !ok {
			problems["vat"+suffix] = i18n.M("repair.error.vat")
		}
	}
	checkRates(s.Rate, s.VAT, "")
	for row, job := range s.Jobs {
		checkRates(job.Rate, job.VAT, strconv.Itoa(row))
		if _, ok := parseHundredths(job.Hours, maxHours); !ok {
			problems[JobField("hours", row)] = i18n.M("repair.error.hours")
		}
		if _, ok := s.parsePrice(job.Price); !ok {
			problems[JobField("price", row)] = i18n.M("form.invalid_amount")
		}
		if job.Discount != "" && s.discount(job.Discount, scalar.Amount{}) == "" {
			problems[JobField("discount", row)] = i18n.M("work.error.discount")
		}
		for i, line := range job.Lines {
			if line.Count() == 0 {
				problems[LineField("quantity", row, i)] = i18n.M("work.error.quantity")
			}
			if _, ok := s.parsePrice(line.Price); !ok {
				problems[LineField("price", row, i)] = i18n.M("form.invalid_amount")
			}
		}
	}
	return problems
}

// parsePrice reads an optional amount.
func (s Sheet) parsePrice(typed string) (scalar.Amount, bool) {
	price, ok := scalar.ParseAmount(typed, s.Currency)
	if !ok || abs(price.Hundredths) > maxPrice {
		return scalar.Amount{}, typed == ""
	}
	return price, true
}

func abs(n int64) int64 { return max(n, -n) }

// scale multiplies an amount by a fraction, and rounds halves away from zero.
func scale(amount scalar.Amount, numerator, denominator int64) scalar.Amount {
	product, half := amount.Hundredths*numerator, denominator/2
	if product < 0 {
		half = -half
	}
	amount.Hundredths = (product + half) / denominator
	return amount
}

// ParsePercent reads an optional VAT rate, and returns it in hundredths of a per cent.
func ParsePercent(typed string) (int64, bool) { return parseHundredths(typed, maxVATRate) }

// parseHundredths reads an optional number such as "1,5 h" or "20%".
func parseHundredths(typed string, limit int64) (int64, bool) {
	value, ok := scalar.ParseDecimal(cmp.Or(strings.TrimRight(typed, "h%"), "0"), 2)
	if !ok || value < 0 || value > limit {
		return 0, false
	}
	return value, true
}

// FormatQuantity writes hundredths as a user would type them, without trailing zeros.
func FormatQuantity(hundredths int64) string {
	return strings.TrimSuffix(strings.TrimRight(scalar.FormatHundredths(hundredths), "0"), ".")
}

// Measured returns a quantity with its unit.
func Measured(quantity i18n.Hundredths, unit string) i18n.Message {
	if id := "work.measure." + strings.ToLower(unit); i18n.Has(id) {
		return i18n.M(id, "quantity", quantity)
	}
	return i18n.Value(quantity)
}

// Measured returns the charge's quantity with its unit.
func (c Charge) Measured() i18n.Message { return Measured(c.Quantity, c.Unit) }
