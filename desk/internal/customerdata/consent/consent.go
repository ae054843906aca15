package consent

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/receipts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/receipt"
	"github.com/milepost-log/milepost/record"
)

// Purpose is a reason for using a customer's data. Its values are stored.
type Purpose string

// The purposes.
const (
	ServiceCare Purpose = "service"
	Marketing   Purpose = "marketing"
	Insurance   Purpose = "insurance"
	Fulfilment  Purpose = "fulfilment"
	Research    Purpose = "research"
)

var (
	// Purposes lists every purpose.
	Purposes = []Purpose{ServiceCare, Marketing, Insurance, Fulfilment, Research}
	// Channels lists the ways of contacting a customer.
	Channels = []string{"email", "phone", "post"}
)

// Length limits, in characters.
const (
	maxWording = 2000
	maxSource  = 120
)

// ChannelLabel returns a channel's name for display.
func ChannelLabel(channel string) i18n.Message { return i18n.M("consent.channel." + channel) }

// Label returns the purpose's name for display.
func (p Purpose) Label() i18n.Message { return i18n.M("purpose." + string(p)) }

// Service records decisions. All fields are required.
type Service struct {
	DB         *store.DB
	OnWithdraw func(tx *store.Tx, customer int64, purpose Purpose) error
}

// Decision grants or withdraws consent for some channels.
type Decision struct {
	Customer int64
	Purpose  Purpose
	Channels []string
	Granted  bool
	Wording  string    // the text that the customer saw
	Source   string    // where the customer decided, such as "portal"
	Expires  time.Time // required if Granted

	supplier authz.Function // the function that reported the decision; empty if it was made on the desk
	day      string         // YYYY-MM-DD of a reported decision
}

// MayDecide reports whether the user may decide for a customer: as that customer, as the administrator of that
// company, or as staff who record the customer's decision.
func MayDecide(by authz.Principal, customer int64) bool {
	return by.Role == authz.Owner && by.Client == customer ||
		by.CanForClient(customer, authz.EditCustomers, authz.ManageClient)
}

// Set stores a decision and returns the ID of its receipt.
func (s *Service) Set(ctx context.Context, by authz.Principal, d Decision) (receiptID int64, err error) {
	if !MayDecide(by, d.Customer) {
		return 0, authz.ErrForbidden
	}
	if err := d.validate(s.DB.Now()); err != nil {
		return 0, err
	}
	err = s.DB.Update(ctx, func(tx *store.Tx) (err error) {
		receiptID, err = s.apply(tx, by, d)
		return err
	})
	return receiptID, err
}

func (s *Service) apply(tx *store.Tx, by authz.Principal, d Decision) (receiptID int64, err error) {
	if receiptID, err = d.save(tx, by); err != nil {
		return 0, err
	}
	if err := d.narrowUnmerged(tx, receiptID); err != nil || d.Granted {
		return receiptID, err
	}
	return receiptID, s.OnWithdraw(tx, d.Customer, d.Purpose)
}

func (d Decision) validate(decided time.Time) error {
	unknown := func(channel string) bool { return !slices.Contains(Channels, channel) }
	switch {
	case !slices.Contains(Purposes, d.Purpose):
		return form.Errors{"purpose": i18n.M("flows.error.choice")}
	case len(d.Channels) == 0 || slices.ContainsFunc(d.Channels, unknown):
		return form.Errors{"channel": i18n.M("flows.error.choice")}
	case d.Wording == "":
		return form.Errors{"wording": i18n.M("form.required")}
	case utf8.RuneCountInString(d.Wording) > maxWording:
		return form.Errors{"wording": i18n.M("parts.error.text", "limit", maxWording)}
	case d.Source == "":
		return form.Errors{"source": i18n.M("form.required")}
	case utf8.RuneCountInString(d.Source) > maxSource:
		return form.Errors{"source": i18n.M("parts.error.text", "limit", maxSource)}
	case d.Granted && !d.Expires.After(decided):
		return form.Errors{"expires": i18n.M("consent.error.expires")}
	case !d.Granted && !d.Expires.IsZero():
		return form.Errors{"expires": i18n.M("fact.error.value")}
	}
	return nil
}

func (d Decision) save(tx *store.Tx, by authz.Principal) (receiptID int64, err error) {
	_, err = store.Value[int64](tx, `SELECT id FROM customers WHERE id = ? AND merged_into IS NULL`, d.Customer)
	if err != nil {
		return 0, err
	}
	event := audit.Event{Account: by.Account, Action: "consent.withdrawn", Subject: fmt.Sprint("customer/", d.Customer)}
	stated := []receipt.Fact{
		{Name: "purpose", Value: string(d.Purpose)}, {Name: "channels", Value: strings.Join(d.Channels, ", ")},
		{Name: "wording", Value: d.Wording}, {Name: "source", Value: d.Source},
		{Name: "supplier", Value: string(d.supplier)}, {Name: "decided", Value: d.day},
	}
	if d.Granted {
		event.Action = "consent.granted"
		stated = append(stated, receipt.Fact{Name: "expires", Value: record.FormatUTC(d.Expires)})
	}
	if receiptID, err = receipts.Record(tx, event, d.Customer, stated...); err != nil {
		return 0, err
	}
	return receiptID, tx.Exec(`REPLACE INTO consents (customer, purpose, channel, granted, expires_at, receipt)
		SELECT ?, ?, value, ?, ?, ? FROM json_each(?)`,
		d.Customer, d.Purpose, d.Granted, d.Expires, receiptID, store.JSON(&d.Channels))
}
