package visits

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/milepost-log/milepost/internal/desk/authz"
	"github.com/milepost-log/milepost/internal/desk/form"
	"github.com/milepost-log/milepost/internal/desk/i18n"
	"github.com/milepost-log/milepost/internal/desk/logclient"
	"github.com/milepost-log/milepost/internal/desk/readmodel"
	"github.com/milepost-log/milepost/internal/desk/submit"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify/judge"
)

// Review is the result of validating a visit's input and comparing it with the log.
type Review struct {
	*Visit
	Errors   form.Errors
	Warnings []Warning
	Currency string // applies to prices that name none

	History    *readmodel.History // nil if the vehicle's history is empty, unavailable or not readable
	FirstVisit bool               // the member cannot read any history of the vehicle yet
	Offline    bool
	KeyUnknown bool // the log would refuse the user's signature
}

// Warning is a doubt that the user must see once before a reading is signed.
type Warning struct {
	Code    string // recorded as confirmed in the reading
	Field   string // "vin" or "km"
	Message i18n.Message
	Token   string // acknowledges the warning for this vehicle and mileage only

	SuggestedValue int64  // the mileage that the user probably meant
	SuggestedUnit  string // empty if there is no suggestion
}

func (r *Review) blocks(acknowledged []string) bool {
	return len(r.Errors) > 0 || r.KeyUnknown ||
		slices.ContainsFunc(r.Warnings, func(w Warning) bool { return !slices.Contains(acknowledged, w.Token) })
}

// Review validates a visit's input. During an outage it omits the checks that need the log.
func (s *Service) Review(ctx context.Context, by authz.Principal, v *Visit) (*Review, error) {
	vehicle, _ := authz.VehicleID(v.VIN) // validate reports an invalid VIN
	if err := by.RequireVehicle(authz.EnterVisits, vehicle); err != nil {
		return nil, err
	}
	r := &Review{Visit: v, Currency: s.currency(ctx), Offline: s.Log.Offline()}
	r.validate(by)
	if vehicle == "" {
		return r, nil
	}
	// A known outage skips the nodes' timeouts. The read model keeps polling and notices when it ends.
	if !r.Offline {
		switch history, err := s.Model.History(ctx, vehicle); {
		case logclient.IsUnavailable(err):
			r.Offline = true
		case logclient.IsForbidden(err), err == nil && len(history.Results) == 0:
			r.FirstVisit = true
		case err != nil:
			return nil, err
		default:
			r.History = history
		}
	}
	if v.Reading() != nil {
		return r, nil
	}
	return r, s.checkReading(ctx, by, vehicle, r)
}

func (r *Review) validate(by authz.Principal) {
	const vinLength = 17
	_, r.Errors = parseWork(r.Lines, r.Currency)
	if _, err := authz.VehicleID(r.VIN); err != nil {
		r.Errors["vin"] = i18n.M("visit.error.vin_characters")
		if length := utf8.RuneCountInString(strings.Join(strings.Fields(r.VIN), "")); length != vinLength {
			r.Errors["vin"] = i18n.M("visit.error.vin_length", "length", length)
		}
	}
	if _, _, ok := ParseMileage(r.Mileage, r.Unit); !ok {
		r.Errors["km"] = i18n.M("visit.error.mileage")
	}
	if len(r.Order) > maxNumberBytes {
		r.Errors["order"] = i18n.M("visit.error.too_long", "limit", maxNumberBytes)
	}
	if by.Can(authz.EditCustomers) {
		maps.Copy(r.Errors, r.checkIn().Validate())
	}
}

// checkReading adds the warnings about the unsigned reading, or the reason why the log would refuse it.
func (s *Service) checkReading(ctx context.Context, by authz.Principal, vehicle string, r *Review) error {
	value, unit, ok := ParseMileage(r.Mileage, r.Unit)
	if !ok {
		return nil
	}
	var confirmed []string
	if value <= 1 || value == 999_999 {
		confirmed = []string{judge.WarnSentinel} // the record type requires it for these values
		r.addWarning(client.Warning{Code: judge.WarnSentinel}, vehicle, value, unit)
	}
	if r.Offline {
		return nil
	}
	checked, err := s.Submit.Check(ctx, by, readingEntry(vehicle, value, unit, confirmed))
	switch {
	case logclient.IsUnavailable(err):
		r.Offline = true
	case err != nil:
		return err
	case checked.Error == nil:
		for _, warning := range checked.Warnings {
			r.addWarning(warning, vehicle, value, unit)
		}
	case checked.Error.Code == "key_unknown":
		r.KeyUnknown = true
	default:
		r.Errors["vin"] = submit.Explain(checked.Error)
	}
	return nil
}

func (r *Review) addWarning(from client.Warning, vehicle string, value int64, unit string) {
	if slices.ContainsFunc(r.Warnings, func(w Warning) bool { return w.Code == from.Code }) {
		return
	}
	w := Warning{
		Code: from.Code, Field: "km", Message: i18n.M("visit.warning.other", "code", from.Code),
		Token:          fmt.Sprintf("%s %s %d %s", from.Code, vehicle, value, unit),
		SuggestedValue: from.SuggestedValue, SuggestedUnit: from.SuggestedUnit,
	}
	if id := "visit.warning." + w.Code; i18n.Has(id) {
		w.Message = i18n.M(id)
	}
	switch w.Code {
	case "first_record":
		w.Field, r.FirstVisit = "vin", false // the warning is more specific
	case "check_digit":
		w.Field = "vin"
	case judge.WarnDrop, judge.WarnRateImpossible:
		if h := r.History; h != nil && h.Last != nil && h.Last.Unit == unit && value < h.Last.Value {
			w.Message = i18n.M("visit.warning.below_last",
				"mileage", i18n.Distance(h.Last.Value, unit), "date", i18n.Date(h.Last.At))
		}
	}
	r.Warnings = append(r.Warnings, w)
}
