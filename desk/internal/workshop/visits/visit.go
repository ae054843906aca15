package visits

import (
	"cmp"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/internal/scalar"
)

// State specifies how much of a visit is signed. Its values are stored.
type State string

// The states of a visit.
const (
	Draft  State = "draft"  // the vehicle is not checked in
	Open   State = "open"   // the reading is signed and the order is editable
	Closed State = "closed" // the work is signed, or the vehicle left without any work
)

// MaxLines is the number of work lines that a visit can have.
const MaxLines = 50

// Payers lists the log's codes for the party that pays for a line. The first is the default.
var Payers = []string{"customer", "warranty", "campaign", "internal"}

// PartOrigins lists the log's codes for the origin of a part, other than "unknown".
var PartOrigins = []string{"oem", "aftermarket", "used"}

// OdometerWork lists the log's codes for work that changes what the odometer shows.
var OdometerWork = []string{"cluster_swapped", "replaced", "repaired", "reset", "unit_changed"}

// Input is the content of the check-in form, as typed.
type Input struct {
	VIN     string  `json:"vin,omitempty"`
	Mileage string  `json:"mileage,omitempty"`
	Unit    string  `json:"unit,omitempty"`  // KMT or SMI; applies unless Mileage names a unit
	Order   string  `json:"order,omitempty"` // the garage's own order number
	Contact Contact `json:"contact,omitzero"`
	Lines   []Line  `json:"lines,omitempty"`

	Details
	Operations []string `json:"operations,omitempty"` // completed operations of the service plan, sorted
	Currency   string   `json:"currency,omitempty"`   // default currency for prices; set by the service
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
	Work string `json:"work,omitempty"`
	Part string `json:"part,omitempty"`
	// Price is the price as the user typed it. After signing, it includes labour and has the form "312.40 EUR".
	Price    string `json:"price,omitempty"`
	Pay      string `json:"pay,omitempty"` // one of Payers
	Campaign string `json:"campaign,omitempty"`

	Hours       string `json:"hours,omitempty"`
	Operation   string `json:"operation,omitempty"` // the manufacturer's operation code
	Origin      string `json:"origin,omitempty"`    // origin of the parts: one of PartOrigins, or empty
	ControlUnit string `json:"control_unit,omitempty"`
	Version     string `json:"version,omitempty"` // software version installed on ControlUnit

	PriceErased bool `json:"-"`
}

// Empty reports whether nothing was entered in the line.
func (l Line) Empty() bool { return l == Line{Pay: l.Pay, Origin: l.Origin} }

// Labour returns the hours worked.
func (l Line) Labour() i18n.Hundredths {
	hours, _ := parseHundredths(l.Hours, maxHours)
	return i18n.Hundredths(hours)
}

// Amount returns the price of a line from Input.PricedLines, or the zero amount.
func (l Line) Amount() scalar.Amount {
	amount, _ := scalar.ParseAmount(l.Price, "")
	return amount
}

// FilledLines returns a copy of the lines without the empty ones.
func (in Input) FilledLines() []Line { return slices.DeleteFunc(slices.Clone(in.Lines), Line.Empty) }

// HasWork reports whether any line is filled in.
func (in Input) HasWork() bool { return len(in.FilledLines()) > 0 }

// Distance formats a typed mileage.
func (in Input) Distance(typed string) i18n.Message {
	if value, unit, ok := form.ParseReading(typed, in.Unit); ok {
		return i18n.Distance(value, unit)
	}
	return i18n.Raw(typed)
}

// HasRecall reports whether a line carries out a recall campaign.
func (in Input) HasRecall(campaign string) bool {
	return slices.ContainsFunc(in.Lines, func(line Line) bool { return line.Campaign == campaign })
}

// HasOperation reports whether the order includes an operation of the service plan.
func (in Input) HasOperation(code string) bool {
	return slices.Contains(in.Operations, code) ||
		slices.ContainsFunc(in.Lines, func(line Line) bool { return line.Operation == code })
}

// needsWork reports whether the input has details that cannot be submitted without at least one work line.
func (in Input) needsWork() bool {
	return len(in.Operations) > 0 || in.OdometerWork+in.OdometerAfter+in.NextDay+in.NextMileage != ""
}

func (in Input) sameDetails(other Input) bool {
	return in.Order == other.Order && in.Details == other.Details && slices.Equal(in.Operations, other.Operations)
}

func (in Input) empty() bool {
	return in.VIN+in.Mileage+in.Order+in.Notes == "" && in.Contact == Contact{} && !in.HasWork() && !in.needsWork()
}

// Visit is a vehicle's stay at the workshop, and its repair order.
type Visit struct {
	Input
	ID        string
	Revision  int64
	State     State
	Account   int64 // the user who last edited or signed the visit
	CreatedAt time.Time
	// SplitFrom is set if this draft was created from a conflicting edit, and holds the ID of the original visit.
	SplitFrom string

	Vehicle     string // normalised VIN; empty while Input.VIN is invalid
	VehicleName string // make and model, if known
	Odometer    int64  // the signed reading, in Input.Unit
	Corrected   *int64 // replaces Odometer after a correction

	Progress
	Decision Decision
	Customer int64 // ID of the vehicle's customer when the order was last saved; 0 if unknown or erased
	BookedBy int64 // ID of the client that booked on the portal; 0 if there is none, or after erasure
	// Flagged is true if the vehicle was checked in during an outage, and the log later revealed a theft or a
	// conflicting mileage.
	Flagged bool

	ReadingID, WorkID int64 // IDs of the signed records; 0 until signed

	// The following fields are empty when the visit is loaded as part of a list.
	Outcome     submit.Outcome
	Attachments []attachments.Attachment
	EnteredBy   string // name of Account; empty if the account is closed

	editor string // see Edit.Editor
}

// Path returns the URL path of the visit's page.
func (v *Visit) Path() string { return "/visit/" + v.ID }

// Title returns the vehicle's make and model, or its VIN if they are unknown.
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

// stepRecord returns the record that a step signed, or nil.
func (v *Visit) stepRecord(step string) *submit.Record {
	for i, r := range slices.Backward(v.Outcome.Records) { // a stand-in may precede it
		if r.FormID == v.ID+step {
			return &v.Outcome.Records[i]
		}
	}
	return nil
}

// OnlyArrival reports whether nothing but the vehicle and its mileage has been entered.
func (v *Visit) OnlyArrival() bool {
	rest := v.Input
	rest.VIN, rest.Mileage = "", ""
	return rest.empty() && len(v.Attachments) == 0
}

// DraftBooking reports whether the visit is a booking that has not been saved yet.
func (v *Visit) DraftBooking() bool { return v.Stage == "" && v.Purpose == string(Book) }

// Editable reports whether the order's content can still change.
func (v *Visit) Editable() bool { return v.Work() == nil && v.Stage != Cancelled }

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
func (v *Visit) Closable() bool {
	return v.State == Open && !v.HasWork() && !v.needsWork() && len(v.UnsentFiles()) == 0
}
