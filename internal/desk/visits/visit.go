package visits

import (
	"cmp"
	"slices"
	"time"

	"github.com/milepost-log/milepost/internal/desk/attachments"
	"github.com/milepost-log/milepost/internal/desk/money"
	"github.com/milepost-log/milepost/internal/desk/submit"
)

// State is a stage of a visit. Its values are stored.
type State string

// The states of a visit.
const (
	Draft  State = "draft"  // nothing is signed
	Open   State = "open"   // the reading is signed and the vehicle is in the workshop
	Closed State = "closed" // the work is signed, or the vehicle left without any
)

// MaxLines is the number of work lines that a visit can have.
const MaxLines = 50

// Payers lists the log's codes for the party that pays for a line. The first is the default.
var Payers = []string{"customer", "warranty", "campaign", "internal"}

// Input is the content of the check-in form, as typed.
type Input struct {
	VIN     string  `json:"vin,omitempty"`
	Mileage string  `json:"mileage,omitempty"`
	Unit    string  `json:"unit,omitempty"`  // KMT or SMI; applies unless Mileage names a unit
	Order   string  `json:"order,omitempty"` // the garage's own order number
	Contact Contact `json:"contact,omitzero"`
	Lines   []Line  `json:"lines,omitempty"`
}

// Contact is the personal data on the check-in form. It never reaches the log.
type Contact struct {
	Plate string `json:"plate,omitempty"`
	Name  string `json:"name,omitempty"`
	Phone string `json:"phone,omitempty"`
}

// Values returns the details that are not empty.
func (c Contact) Values() []string {
	return slices.DeleteFunc([]string{c.Plate, c.Name, c.Phone}, func(value string) bool { return value == "" })
}

// Line is one item of work.
type Line struct {
	Work     string `json:"work,omitempty"`
	Part     string `json:"part,omitempty"`
	Price    string `json:"price,omitempty"` // as typed or, once signed, in the form "312.40 EUR"
	Pay      string `json:"pay,omitempty"`   // one of Payers
	Campaign string `json:"campaign,omitempty"`

	PriceErased bool `json:"-"`
}

// Empty reports whether nothing was entered in the line.
func (l Line) Empty() bool { return l.Work+l.Part+l.Price+l.Campaign == "" }

// Amount returns the price of a signed line, or the zero amount.
func (l Line) Amount() money.Amount {
	amount, _ := money.Parse(l.Price)
	return amount
}

// FilledLines returns a copy of the lines without the empty ones.
func (in Input) FilledLines() []Line { return slices.DeleteFunc(slices.Clone(in.Lines), Line.Empty) }

// HasWork reports whether any line is filled in.
func (in Input) HasWork() bool { return len(in.FilledLines()) > 0 }

func (in Input) empty() bool {
	return in.VIN+in.Mileage+in.Order == "" && in.Contact == Contact{} && !in.HasWork()
}

// Visit is a vehicle's stay at the workshop.
type Visit struct {
	Input
	ID        string
	Revision  int64
	State     State
	Account   int64 // the user who last changed the draft or signed
	CreatedAt time.Time
	SplitFrom string // ID of the visit with which this draft's input conflicted; usually empty

	Vehicle     string // normalised VIN; empty while Input.VIN is invalid
	VehicleName string // make and model, if known
	Odometer    int64  // the signed reading, in Input.Unit
	Corrected   *int64 // replaces Odometer after a correction

	ReadingID, WorkID int64 // IDs of the signed records; 0 until signed

	// Lists leave the following fields empty.
	Outcome     submit.Outcome
	Attachments []attachments.Attachment
	EnteredBy   string // name of Account; empty if the account is closed

	editor string // see Edit.Editor
}

// Path returns the URL path of the visit's page.
func (v *Visit) Path() string { return "/visit/" + v.ID }

// Title names the vehicle as well as possible.
func (v *Visit) Title() string { return cmp.Or(v.VehicleName, v.Vehicle, v.VIN) }

// Reading returns the signed odometer reading, or nil if there is none or the log refused it.
func (v *Visit) Reading() *submit.Record { return v.unrefused(v.ReadingID) }

// Work returns the signed record of the work, or nil if there is none or the log refused it.
func (v *Visit) Work() *submit.Record { return v.unrefused(v.WorkID) }

func (v *Visit) unrefused(id int64) *submit.Record {
	if r := v.record(id); r != nil && r.State != submit.Refused {
		return r
	}
	return nil
}

func (v *Visit) record(id int64) *submit.Record {
	for i, r := range v.Outcome.Records {
		if r.ID == id {
			return &v.Outcome.Records[i]
		}
	}
	return nil
}

// ReadingLeaf returns the leaf hash of Reading, or "".
func (v *Visit) ReadingLeaf() string {
	if r := v.Reading(); r != nil {
		return r.Leaf
	}
	return ""
}

// CurrentMileage returns the signed reading with any correction applied.
func (v *Visit) CurrentMileage() int64 { return *cmp.Or(v.Corrected, &v.Odometer) }

// Photos returns the photos that the visit's records refer to.
func (v *Visit) Photos() (photos []attachments.Attachment) {
	for _, a := range v.Attachments {
		if a.IsPhoto() && (a.State == attachments.Signed || a.State == attachments.Uploaded) {
			photos = append(photos, a)
		}
	}
	return photos
}

// UnsentFiles returns the files that the next signed record will refer to, including those of refused records.
func (v *Visit) UnsentFiles() (files []attachments.Attachment) {
	for _, a := range v.Attachments {
		refused := slices.ContainsFunc(v.Outcome.Records, func(r submit.Record) bool {
			return r.Leaf == a.Leaf && r.State == submit.Refused
		})
		if refused || a.State == attachments.Draft {
			files = append(files, a)
		}
	}
	return files
}

// Closable reports whether the visit can be closed without abandoning work or files.
func (v *Visit) Closable() bool { return v.State == Open && !v.HasWork() && len(v.UnsentFiles()) == 0 }

// Total adds up the signed prices. It is the zero amount if a price is erased or the currencies differ.
func (v *Visit) Total() (total money.Amount) {
	for _, line := range v.Lines {
		sum, ok := total.Add(line.Amount())
		if !ok || line.PriceErased {
			return money.Amount{}
		}
		total = sum
	}
	return total
}
