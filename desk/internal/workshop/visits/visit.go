package visits

import (
	"cmp"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
)

// State specifies how much of a visit is signed. Its values are stored.
type State string

// The states of a visit.
const (
	Draft  State = "draft"  // the vehicle is not checked in
	Open   State = "open"   // the reading is signed and the order is editable
	Closed State = "closed" // the work is signed, or the vehicle left without any work
)

// OdometerWork lists the log's codes for work that changes what the odometer shows.
var OdometerWork = []string{"cluster_swapped", "replaced", "repaired", "reset", "unit_changed"}

// Input is the content of the check-in form, as typed.
type Input struct {
	VIN     string  `json:"vin,omitempty"`
	Mileage string  `json:"mileage,omitempty"`
	Unit    string  `json:"unit,omitempty"`  // KMT or SMI; applies unless Mileage names a unit
	Order   string  `json:"order,omitempty"` // the garage's own order number
	Contact Contact `json:"contact,omitzero"`

	work.Sheet
	Details
	Operations []string `json:"operations,omitempty"` // completed operations of the service plan, sorted

	// The service sets the following fields.
	Numbered string `json:"numbered,omitempty"` // the value of Order that was last accepted
	Driver   string `json:"driver,omitempty"`   // name and phone number of the person who brought the vehicle
	Assigned bool   `json:"assigned,omitempty"` // the order has had a customer, so it never adopts the vehicle's
	Itemised bool   `json:"itemised,omitempty"` // false if an earlier release moved the prices to the signed record
	Late     *Input `json:"late,omitempty"`     // the order with the edits that arrived after it was closed
}

// Contact is the personal data on the check-in form. It never reaches the log.
type Contact struct {
	Plate string `json:"plate,omitempty"`
	Name  string `json:"name,omitempty"`
	Phone string `json:"phone,omitempty"`
	Known string `json:"known,omitempty"` // ID of the existing customer whom staff chose for Name
	Role  Role   `json:"role,omitempty"`  // needed if Name is not the expected customer
}

// Values returns the details that are not empty.
func (c Contact) Values() []string {
	return slices.DeleteFunc([]string{c.Plate, c.Name, c.Phone}, func(value string) bool { return value == "" })
}

// Distance formats a typed mileage.
func (in Input) Distance(typed string) i18n.Message {
	if value, unit, ok := form.ParseReading(typed, in.Unit); ok {
		return i18n.Distance(value, unit)
	}
	return i18n.Raw(typed)
}

// HasOperation reports whether the order includes an operation of the service plan.
func (in Input) HasOperation(code string) bool {
	return slices.Contains(in.Operations, code) ||
		slices.ContainsFunc(in.Done(), func(job work.Job) bool { return job.Operation == code })
}

// needsWork reports whether the input has details that cannot be submitted without at least one work line.
func (in Input) needsWork() bool {
	return len(in.Operations) > 0 || in.OdometerWork+in.OdometerAfter+in.NextDay+in.NextMileage != ""
}

// empty reports whether the input has nothing but a vehicle, which is not worth a draft.
func (in Input) empty() bool {
	return in.Mileage+in.Order+in.Notes+in.Day+in.Clock == "" && in.Contact == Contact{} &&
		len(in.FilledJobs()) == 0 && !in.needsWork()
}

func (in Input) clone() Input {
	in.Sheet, in.Operations = in.Sheet.Clone(), slices.Clone(in.Operations)
	return in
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
	Appointment string // "YYYY-MM-DD HH:MM" of the booking or arrival; the time is optional

	Customer int64 // ID of the customer who ordered the work and is invoiced; 0 if unknown or erased
	BookedBy int64 // ID of the client that booked on the portal; 0 if there is none, or after erasure
	// Flagged is true if the vehicle was checked in during an outage, and the log later revealed a theft or a
	// conflicting mileage.
	Flagged bool

	ReadingID, WorkID int64 // IDs of the signed records; 0 until signed

	// BillVersion changes whenever a closed order's invoice would change, and is 0 if there is nothing to invoice.
	// BilledVersion is its value when the invoice in force was issued, and 0 if there is none.
	BillVersion, BilledVersion int64

	// The following fields are empty when the visit is loaded as part of a list.
	Outcome     submit.Outcome
	Attachments []attachments.Attachment
	EnteredBy   string // name of Account; empty if the account is closed
	Conflicts   []Conflict

	// Base describes the stored values that the user can see; see Edit.Base.
	Base string
	// Behind is true after an edit if the order has a colleague's changes that the user's page does not show.
	Behind bool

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
	rest.Mileage = ""
	return rest.empty() && len(v.Attachments) == 0
}

// DraftBooking reports whether the visit is a booking that has not been saved yet.
func (v *Visit) DraftBooking() bool { return v.Stage == "" && v.Purpose == string(Book) }

// Editable reports whether the order's content can change without an amendment.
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

// Invoicing is the state of a closed order's invoice.
type Invoicing string

// The states of invoicing. The empty value means that the order is open, or has nothing to invoice.
const (
	NotInvoiced Invoicing = "due"
	Invoiced    Invoicing = "issued"
	Outdated    Invoicing = "outdated" // the order was amended after its invoice
)

func invoicing(bill, billed int64) Invoicing {
	switch {
	case billed == 0 && bill == 0:
		return ""
	case billed == 0:
		return NotInvoiced
	case billed == bill:
		return Invoiced
	}
	return Outdated
}

// Invoicing returns the state of the order's invoice.
func (v *Visit) Invoicing() Invoicing { return invoicing(v.BillVersion, v.BilledVersion) }
