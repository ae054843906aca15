package visits

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify/judge"
)

// Review is the result of validating a visit's input and comparing it with the log.
type Review struct {
	*Visit
	Errors   form.Errors
	Warnings []Warning

	// ReviewClosing sets the following fields.
	Reminders  []i18n.Message
	Unpriced   bool // see work.Sheet.Unpriced
	Unapproved bool // the order cannot be closed until its estimate is decided

	History    *readmodel.History // nil if the vehicle's history is empty, unavailable or not readable
	Recalls    []readmodel.Recall
	Last       *readmodel.Reading // latest reading, from History or, in an outage, from the database; may be nil
	FirstVisit bool               // the member cannot read any history of the vehicle yet
	Offline    bool
	KeyUnknown bool // the log would refuse the user's signature

	Context
	Amended *Visit // the stored order, if the review is of an amendment

	numberTaken bool
	known       []string // the customer's contact details
	now         time.Time
}

// Warning is a possible mistake that must be shown to the user before a reading is signed.
type Warning struct {
	Code    string // warning code, which the signed reading lists as confirmed
	Field   string // "vin", "km" or "expected"
	Message i18n.Message
	Token   string // acknowledges the warning for this vehicle and mileage only

	SuggestedValue int64  // the mileage that the user probably meant
	SuggestedUnit  string // empty if there is no suggestion
}

func (r *Review) blocks(acknowledged []string) bool {
	return len(r.Errors) > 0 || r.KeyUnknown ||
		slices.ContainsFunc(r.Warnings, func(w Warning) bool { return !slices.Contains(acknowledged, w.Token) })
}

// PlanOperations returns the sorted operations that the form offers. These are the operations in the vehicle's
// service plans, plus any that the user has already selected.
func (r *Review) PlanOperations() []string {
	operations := slices.Clone(r.Operations)
	if r.History != nil {
		for _, plan := range r.History.Meaning.Answers.Plans {
			for _, interval := range plan.Intervals {
				operations = append(operations, interval.Operations...)
			}
		}
	}
	slices.Sort(operations)
	return slices.Compact(operations)
}

// Review validates a visit's input. During an outage it compares the mileage with the desk's own data.
func (s *Service) Review(ctx context.Context, by authz.Principal, v *Visit) (*Review, error) {
	if !s.Available(ctx) {
		return nil, errNoWorkshop
	}
	r, err := s.LookUp(ctx, by, v)
	if err != nil {
		return nil, err
	}
	r.validate(by)
	if err := s.DB.View(ctx, r.checkNumber); err != nil {
		return nil, err
	}
	if v.Vehicle == "" || v.Reading() != nil {
		return r, nil
	}
	return r, s.checkReading(ctx, by, v.Vehicle, r)
}

// LookUp gathers what the log and the desk know about a visit's vehicle, without validating the input.
func (s *Service) LookUp(ctx context.Context, by authz.Principal, v *Visit) (*Review, error) {
	v.Vehicle, _ = authz.VehicleID(v.VIN) // validate reports an invalid VIN
	if err := by.RequireVehicle(authz.EnterVisits, v.Vehicle); err != nil {
		return nil, err
	}
	v.Currency, v.Unit = cmp.Or(v.Currency, s.currency(ctx)), cmp.Or(v.Unit, s.defaultUnit(ctx))
	r := &Review{Visit: v, Offline: s.Log.Offline(), now: s.DB.Now()}
	if err := s.DB.View(ctx, func(tx *store.Tx) error { return s.loadContext(tx, by, r) }); err != nil || v.Vehicle == "" {
		return r, err
	}
	// Do not contact the nodes during a known outage, to avoid waiting for timeouts. The read model keeps polling
	// and detects the end of the outage.
	if !r.Offline {
		switch history, err := s.Model.History(ctx, v.Vehicle); {
		case logclient.IsUnavailable(err):
			r.Offline = true
		case logclient.IsForbidden(err), err == nil && len(history.Results) == 0:
			r.FirstVisit = true
		case err != nil:
			return nil, err
		default:
			r.History, r.Last, r.Recalls = history, history.Last, s.Model.DescribeRecalls(ctx, history)
		}
	}
	return r, s.DB.View(ctx, func(tx *store.Tx) (err error) {
		if r.known, err = knownDetails(tx, v); err == nil && r.Offline {
			r.Last, err = readmodel.StoredReading(tx, v.Vehicle)
		}
		return err
	})
}

func (r *Review) validate(by authz.Principal) {
	const vinLength, longestPlate = 17, 11
	r.Errors = r.Input.validate(r.known)
	if _, err := authz.VehicleID(r.VIN); err != nil {
		r.Errors["vin"] = i18n.M("visit.error.vin_characters")
		if length := utf8.RuneCountInString(strings.Join(strings.Fields(r.VIN), "")); length > 0 && length <= longestPlate {
			r.Errors["vin"] = i18n.M("visit.error.unknown_plate")
		} else if length != vinLength {
			r.Errors["vin"] = i18n.M("visit.error.vin_length", "length", length)
		}
	}
	if _, _, ok := form.ParseReading(r.Mileage, r.Unit); !ok {
		r.Errors["km"] = i18n.M("visit.error.mileage")
	}
	if by.Can(authz.EditCustomers) {
		maps.Copy(r.Errors, r.checkIn().Validate())
		if r.Question.Open() {
			r.Errors["role"] = i18n.M("repair.error.role")
		}
	}
	if r.Comeback != "" && !slices.ContainsFunc(r.Earlier, func(order *Visit) bool { return order.ID == r.Comeback }) {
		r.Errors["comeback"] = i18n.M("repair.error.comeback")
	}
}

// checkReading adds the warnings about the unsigned reading, or the reason why the log would refuse it.
func (s *Service) checkReading(ctx context.Context, by authz.Principal, vehicle string, r *Review) error {
	value, unit, ok := form.ParseReading(r.Mileage, r.Unit)
	if !ok {
		return nil
	}
	confirmed := requiredConfirmations(value)
	for _, code := range confirmed {
		r.addWarning(client.Warning{Code: code}, vehicle, value, unit)
	}
	if r.Offline {
		r.checkLocally(vehicle, value, unit)
		return nil
	}
	checked, err := s.Submit.Check(ctx, by, readingEntry(vehicle, value, unit, confirmed))
	switch {
	case logclient.IsUnavailable(err):
		r.Offline = true
		r.checkLocally(vehicle, value, unit)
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

func (r *Review) checkLocally(vehicle string, value int64, unit string) {
	if r.Last == nil {
		return
	}
	if code := compareWithLast(*r.Last, value, unit, r.now); code != "" {
		r.addWarning(client.Warning{Code: code}, vehicle, value, unit)
	}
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
		w.Field, r.FirstVisit = "vin", false // this warning replaces the less specific first-visit notice
	case "check_digit":
		w.Field = "vin"
	case judge.WarnDrop, judge.WarnRate, judge.WarnRateImpossible, "jump":
		if r.Last == nil || r.Last.Unit != unit {
			break
		}
		if value < r.Last.Value {
			w.Message = i18n.M("visit.warning.below_last",
				"mileage", i18n.Distance(r.Last.Value, unit), "date", i18n.Date(r.Last.At))
		}
		likely := likelyMileage(*r.Last, value, unit, r.now)
		if likely != 0 && (likely < value || value < r.Last.Value) {
			w.SuggestedValue, w.SuggestedUnit = likely, unit
		}
	}
	r.Warnings = append(r.Warnings, w)
}
