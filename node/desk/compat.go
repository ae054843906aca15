package desk

import (
	"cmp"
	"net/url"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/media"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/judge"
)

// No function accepts or returns the types in this file. They are part of a released API, so they must remain
// unchanged.

// Visit is a workshop visit in the desk's first storage format.
type Visit struct {
	ID      string
	Account int
	By      string // name of the account's user
	Began   time.Time

	VIN, KM, Unit string // as typed; Unit is KMT or SMI
	Order         string
	Lines         []Line
	Confirmed     []string // codes of the confirmed warnings

	Vehicle string // the vehicle's subject on the log; set once the visit is signed
	Car     string // make and model
	Reading *Signed
	Work    *Signed
	Costs   []record.Opening `json:"-"`
	Right   string           // corrected mileage
	Queued  bool             // the signed records are in the outbox
}

// Plain returns the VIN in the signed record or, before signing, the VIN that the user typed.
func (v *Visit) Plain() string { return cmp.Or(strings.TrimPrefix(v.Vehicle, "vehicle/"), v.VIN) }

// Link returns the VIN from Plain, escaped for use in a URL path.
func (v *Visit) Link() string { return url.PathEscape(v.Plain()) }

// Shown returns the mileage formatted in English, or "" if it is invalid.
func (v *Visit) Shown() string {
	typed, ok := scalar.ParseDistance(v.KM)
	if !ok || typed.Value > record.MaxOdometer {
		return ""
	}
	unit := cmp.Or(typed.Unit, v.Unit)
	return judge.Mileage(unit, judge.Length(unit)*typed.Value)
}

// Signed is a signed record in the desk's first storage format.
type Signed struct {
	Note []byte
	Hash string // leaf hash in hex
	At   time.Time
}

// Paper is an attachment in the desk's first storage format.
type Paper struct {
	ID        string
	MediaType string
	Bytes     int64
	Kind      string `json:",omitempty"`
	From      string `json:",omitempty"` // ID of the attachment that this one copies

	Key       record.CommitmentKey
	Leaf, Sum string // the record's leaf hash and the attachment's salted digest, in hex
	HandedIn  bool   // uploaded to the nodes
}

// Photo reports whether the attachment is an image that browsers can display.
func (p *Paper) Photo() bool { return media.Displayable(p.MediaType) }

// Form is a case form in the desk's first storage format.
type Form struct {
	ID      string
	Account int
	Path    string
	Values  url.Values
	Notes   [][]byte
	Costs   []record.Opening
	On      bool   // true once the log has accepted the records in Notes
	Case    string // leaf hash of the first note
}

// Invite is an invitation in the desk's first storage format.
type Invite struct {
	Account int // 0 for a new account
	Name    string
	Role    Role
	Limit   string
	Cars    []string
	Ends    time.Time
	Secret  string
}

// Session is a browser session in the desk's first storage format.
type Session struct {
	Account     int
	Began, Seen time.Time
}

// Deed is an audit event in the desk's first storage format.
type Deed struct {
	At      time.Time
	Account int
	Name    string
	What    string
	About   string // the VIN or account that the event concerns
}
