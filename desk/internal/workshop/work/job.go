package work

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/internal/scalar"
)

// The limits of one sheet.
const (
	MaxJobs  = 50
	MaxLines = 20 // parts of one job
)

// Customer is the payer of a job that is invoiced to the order's customer.
const Customer = "customer"

// Payers lists the log's codes for the party that pays for a job. The first is the default.
var Payers = []string{Customer, "warranty", "campaign", "internal"}

// PartOrigins lists the log's codes for the origin of a part, other than "unknown".
var PartOrigins = []string{"oem", "aftermarket", "used"}

// Units lists the UN/ECE codes that staff can choose for a part. The empty code means pieces.
var Units = []string{"", "LTR", "KGM", "MTR"}

// Hour is the UN/ECE code of labour's unit.
const Hour = "HUR"

// Sheet is the work of an order. Amounts are before VAT, unless Gross is set.
type Sheet struct {
	Jobs     []Job  `json:"lines,omitempty"`
	Rate     string `json:"rate,omitempty"`     // hourly rate of the jobs that have none of their own
	VAT      string `json:"vat,omitempty"`      // VAT rate in per cent, for the jobs that have none of their own
	Currency string `json:"currency,omitempty"` // of prices that name none

	// Gross marks an order that an earlier release or a program entered without a VAT rate. Its prices include any
	// VAT, until a rate is entered.
	Gross bool `json:"gross,omitempty"`
	// Asked is true once an estimate was sent or a decision recorded. From then on, every job that the customer pays
	// for needs a decision.
	Asked bool `json:"asked,omitempty"`

	redacted []PricedJob // the result of Priced after Redact
}

// Job is one piece of work. It costs its labour, its fixed price and its parts together, less its discount.
type Job struct {
	ID   string `json:"id,omitempty"` // unique within the order, and never reused
	Work string `json:"work,omitempty"`
	Pay  string `json:"pay,omitempty"` // one of Payers

	Hours string `json:"hours,omitempty"`
	Rate  string `json:"rate,omitempty"`  // replaces Sheet.Rate; "0" if Price includes the labour
	Price string `json:"price,omitempty"` // a fixed price
	Part  string `json:"part,omitempty"`  // the parts that Price includes, separated by commas
	Lines []Line `json:"parts,omitempty"`
	VAT   string `json:"vat,omitempty"` // replaces Sheet.VAT
	// Discount is an amount, or a percentage of the job's other charges.
	Discount string `json:"discount,omitempty"`

	Campaign    string `json:"campaign,omitempty"`
	Operation   string `json:"operation,omitempty"` // the manufacturer's operation code
	Origin      string `json:"origin,omitempty"`    // origin of the parts: one of PartOrigins, or empty
	ControlUnit string `json:"control_unit,omitempty"`
	Version     string `json:"version,omitempty"` // software version installed on ControlUnit

	Decision    Decision `json:"decision,omitzero"`      // the latest one
	From        string   `json:"from,omitempty"`         // "order/job" of the declined job that this one offers again
	Commitment  string   `json:"commitment,omitempty"`   // to the job's cost, as on the log
	PriceErased bool     `json:"price_erased,omitempty"` // the log has erased that cost
}

// Line is a part, or anything else that is supplied by quantity.
type Line struct {
	ID       string `json:"id"` // unique within the job
	Number   string `json:"number,omitempty"`
	Name     string `json:"name,omitempty"`
	Quantity string `json:"quantity,omitempty"` // 1 if empty
	Unit     string `json:"unit,omitempty"`     // UN/ECE code; empty for pieces
	Price    string `json:"price,omitempty"`    // of one unit

	// ListedName and ListedPrice are the values that the catalogue filled in. They lapse with the part number.
	ListedName  string `json:"listed_name,omitempty"`
	ListedPrice string `json:"listed_price,omitempty"`

	Delivered bool `json:"delivered,omitempty"` // a parts order has supplied it, so it is not taken from stock
}

// Empty reports whether nothing was entered in the line.
func (l Line) Empty() bool { return l.Number+l.Name+l.Quantity+l.Price == "" }

// Unlist forgets what belonged to the line's previous part number.
func (l *Line) Unlist() {
	if l.Name == l.ListedName {
		l.Name = ""
	}
	if l.Price == l.ListedPrice {
		l.Price = ""
	}
	l.ListedName, l.ListedPrice, l.Delivered = "", "", false
}

// Count returns the quantity in hundredths, or 0 if it is invalid.
func (l Line) Count() int64 {
	count, _ := parseHundredths(cmp.Or(l.Quantity, "1"), maxQuantity)
	return count
}

// Blank reports whether a user who cannot see prices sees nothing in the job.
func (j Job) Blank() bool {
	return j.Work+j.Part+j.Hours+j.Campaign+j.Operation+j.ControlUnit+j.Version == "" && len(j.FilledLines()) == 0
}

// Empty reports whether nothing was entered in the job.
func (j Job) Empty() bool { return j.Blank() && j.Price+j.Discount == "" }

// FilledLines returns a copy of the lines without the empty ones.
func (j Job) FilledLines() []Line { return slices.DeleteFunc(slices.Clone(j.Lines), Line.Empty) }

// Payer returns Pay, or its default.
func (j Job) Payer() string { return cmp.Or(j.Pay, Customer) }

// Claimable reports whether the manufacturer pays for the job.
func (j Job) Claimable() bool { return j.Pay == "warranty" || j.Pay == "campaign" }

// Labour returns the hours worked.
func (j Job) Labour() i18n.Hundredths {
	hours, _ := parseHundredths(j.Hours, maxHours)
	return i18n.Hundredths(hours)
}

// Declined reports whether the customer has refused the job. It is then neither done, logged nor billed.
func (j Job) Declined() bool { return j.Payer() == Customer && j.Decision.Verdict == Declined }

// PartNumbers lists the job's parts in the form of Job.Part.
func (j Job) PartNumbers() string {
	all := []string{j.Part}
	for _, line := range j.FilledLines() {
		if all = append(all, line.Number); line.Number != "" && line.Count() != 100 {
			all[len(all)-1] = FormatQuantity(line.Count()) + " x " + line.Number
		}
	}
	return strings.Join(slices.DeleteFunc(all, func(part string) bool { return part == "" }), ", ")
}

// Template returns what another order can reuse of the job.
func (j Job) Template() Job {
	j.ID, j.Decision, j.From, j.Commitment, j.PriceErased = "", Decision{}, "", "", false
	j.Lines = j.FilledLines()
	for i := range j.Lines {
		j.Lines[i].Delivered = false
	}
	return j
}

func (j *Job) clearPrices() {
	j.Price, j.Rate, j.Discount = "", "", ""
	j.Decision = Decision{Verdict: j.Decision.Verdict, Work: j.Decision.Work}
	j.Lines = slices.Clone(j.Lines)
	for i := range j.Lines {
		j.Lines[i].Price, j.Lines[i].ListedPrice = "", ""
	}
}

// Clone returns a copy that shares no memory with s.
func (s Sheet) Clone() Sheet {
	s.Jobs = slices.Clone(s.Jobs)
	for i := range s.Jobs {
		s.Jobs[i].Lines = slices.Clone(s.Jobs[i].Lines)
	}
	return s
}

// Job returns the job with an ID, or nil.
func (s Sheet) Job(id string) *Job {
	if i := slices.IndexFunc(s.Jobs, func(j Job) bool { return j.ID == id }); i >= 0 {
		return &s.Jobs[i]
	}
	return nil
}

// FilledJobs returns a copy of the jobs without the empty ones.
func (s Sheet) FilledJobs() []Job { return slices.DeleteFunc(slices.Clone(s.Jobs), Job.Empty) }

// Done returns the jobs that are carried out: all that are filled in and not declined.
func (s Sheet) Done() []Job { return slices.DeleteFunc(s.FilledJobs(), Job.Declined) }

// HasWork reports whether any job is carried out.
func (s Sheet) HasWork() bool { return len(s.Done()) > 0 }

// HasRecall reports whether a job carries out a recall campaign.
func (s Sheet) HasRecall(campaign string) bool {
	return slices.ContainsFunc(s.Done(), func(j Job) bool { return j.Campaign == campaign })
}

// Redact removes all prices. Priced still reports what each job consists of and how it was decided.
func (s *Sheet) Redact() {
	priced := s.Priced()
	for i := range priced {
		priced[i].redact()
	}
	s.Rate, s.Jobs, s.redacted = "", slices.Clone(s.Jobs), priced
	for i := range s.Jobs {
		s.Jobs[i].clearPrices()
	}
}

// ErasePrice removes everything from which a job's cost could be calculated.
func (s *Sheet) ErasePrice(job *Job) {
	for i, other := range s.Jobs {
		if other.Labour() > 0 && !other.PriceErased {
			s.Jobs[i].Rate = cmp.Or(other.Rate, s.Rate)
		}
	}
	job.clearPrices()
	s.Rate, job.PriceErased = "", true
}

// NumberJobs gives an ID to the jobs that were stored or posted without one. It depends only on their position.
func (s *Sheet) NumberJobs() {
	for i, job := range s.Jobs {
		s.Jobs[i].ID = cmp.Or(job.ID, PositionID(i))
	}
}

// PositionID returns the ID that NumberJobs gives to a job.
func PositionID(index int) string { return "n" + strconv.Itoa(index) }

// Deliver marks up to a quantity of a part as supplied by a parts order, and returns the quantity that is left. A line
// that is supplied only in part is split. A price of zero means that the part has been charged elsewhere; any other
// price applies only to a line that has none.
func (j *Job) Deliver(number string, quantity int64, price scalar.Amount) (left int64) {
	for i := 0; i < len(j.Lines) && quantity > 0; i++ {
		line := j.Lines[i]
		if line.Delivered || !search.Same(line.Number, number) {
			continue
		}
		if rest := line; line.Count() > quantity && len(j.Lines) < MaxLines {
			rest.ID, rest.Quantity = line.ID+"r", FormatQuantity(line.Count()-quantity)
			line.Quantity, j.Lines = FormatQuantity(quantity), append(j.Lines, rest)
		}
		if line.Price == "" || price.Hundredths == 0 {
			line.Price = strings.TrimSpace(price.String())
		}
		line.Delivered, quantity = true, max(0, quantity-line.Count())
		j.Lines[i] = line
	}
	return quantity
}

// Remove deletes the job "JOB" or the line "JOB.LINE", if it exists.
func (s *Sheet) Remove(key string) {
	id, line, isLine := strings.Cut(key, ".")
	if job := s.Job(id); job != nil && isLine {
		job.Lines = slices.DeleteFunc(job.Lines, func(l Line) bool { return l.ID == line })
	} else if job != nil {
		s.Jobs = slices.DeleteFunc(s.Jobs, func(j Job) bool { return j.ID == id })
	}
}
