package orders

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/trade/parts"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
)

// Histories implements Vehicles with the desk's read model. A client can normally look up only its own vehicles. If
// the host is a manufacturer, its clients are dealers and can look up any vehicle of that make.
type Histories struct {
	Source *readmodel.Model
	Log    *logclient.Client
}

func (h Histories) discloses(ctx context.Context, by authz.Principal, vin string) bool {
	return by.RequireVehicle(parts.ViewParts, vin) == nil ||
		by.Can(parts.ViewParts) && slices.Contains(h.Log.Host(ctx).Kinds, "MFR")
}

// Model implements Vehicles. While the log is unavailable, it reports the model as unknown, so that orders can still
// be placed.
func (h Histories) Model(ctx context.Context, by authz.Principal, vin string) (model parts.Model) {
	if !h.discloses(ctx, by, vin) || h.Log.Offline() {
		return model
	}
	history, err := h.Source.History(ctx, vin)
	if err != nil {
		return model
	}
	for _, result := range history.InForce {
		if r := result.Record; r != nil && r.Type == rectype.VehicleCreated && result.Subject == history.Subject() {
			model = parts.Model{Make: r.Body.Get("make").Str, Name: r.Body.Get("model").Str, Year: r.Body.Get("model_year").Int}
		}
	}
	return model
}

// Claims implements Vehicles. It need not check a claim's evidence, because the log accepts a claim for parts only
// with a defect report and a specialist's report.
func (h Histories) Claims(ctx context.Context, by authz.Principal, vin, member string) (claims []Claim, err error) {
	if !h.discloses(ctx, by, vin) {
		return nil, nil
	}
	h.Source.Invalidate(vin)
	history, err := h.Source.CaseHistory(ctx, vin)
	if err != nil {
		return nil, err
	}
	for _, c := range slices.Backward(history.Meaning.Cases) {
		if c.Kind != "warranty" || c.By.Member != cmp.Or(member, h.Log.Name()) ||
			slices.Contains([]string{"refused", "refused_final", "withdrawn"}, c.State) {
			continue
		}
		opening := history.Find(c.Case)
		if opening == nil || opening.Record.Body.Get("parts_requested").Int != 1 {
			continue
		}
		claim := Claim{ID: c.Case, Open: c.Open, Parts: claimedParts(opening.Record.Body)}
		for _, order := range history.Meaning.Cases {
			if order.Kind != "order" || order.About != c.Case || !order.Open && order.State != "received" {
				continue
			}
			if placed := history.Find(order.Case); placed != nil {
				body := placed.Record.Body
				claim.Parts = append(claim.Parts,
					ClaimedPart{Number: body.Get("part_no").Str, Hundredths: 100 * body.Get("quantity").Int, OnLog: true})
			}
		}
		claims = append(claims, claim)
	}
	return claims, nil
}

func claimedParts(claim jcs.Value) (claimed []ClaimedPart) {
	for _, line := range claim.Get("lines").List {
		for _, part := range line.Get("parts").List {
			claimed = append(claimed, ClaimedPart{Number: part.Get("no").Str, Hundredths: part.Get("quantity_100").Int})
		}
	}
	return claimed
}

// ModelOf determines the vehicle model from the optional fields of the search form. If both a model name and a VIN
// are given, it uses the name.
func (s *Service) ModelOf(ctx context.Context, by authz.Principal, vin, name, year string) (parts.Model, error) {
	vin, err := optionalVIN("vin", vin)
	if err != nil {
		return parts.Model{}, err
	}
	model := parts.Model{Name: name}
	if name == "" && vin != "" {
		if model = s.Vehicles.Model(ctx, by, vin); model.Name == "" {
			return model, form.Errors{"vin": i18n.M("parts.error.model")}
		}
	}
	if year == "" {
		return model, nil
	}
	if model.Year, err = strconv.ParseInt(year, 10, 64); err != nil || model.Year < 1000 || model.Year > 9999 {
		return model, form.Errors{"year": i18n.M("parts.error.example", "example", "2021")}
	}
	return model, requireText("model", model.Name, maxLine)
}

// FitInto returns a function for the Service.Fit field. The function adds parts to the given workshop's repair
// orders.
func FitInto(workshop *visits.Service) func(*store.Tx, string, visits.DeliveredPart) (bool, error) {
	return func(tx *store.Tx, vin string, part visits.DeliveredPart) (bool, error) {
		id, err := store.Value[string](tx, `SELECT id FROM visits
			WHERE vehicle = ? AND (state = 'open' OR stage = 'booked') ORDER BY state = 'open' DESC, id DESC LIMIT 1`, vin)
		if err == nil {
			err = workshop.AddPart(tx, id, part)
		}
		if errors.Is(err, store.ErrNotFound) || errors.Is(err, visits.ErrNotEditable) {
			return false, nil
		}
		return err == nil, err
	}
}
