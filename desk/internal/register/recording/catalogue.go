package recording

import (
	"context"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/record"
)

// Definition describes one form.
type Definition struct {
	Name    string   // appears in URLs and message IDs
	Group   string   // heading under which the form is listed
	Types   []string // record types that the form creates; the first type determines who may use the form
	Vehicle bool     // the form is opened for one vehicle

	permission authz.Permission
	compose    func(*composer)
}

// Title returns the form's name for display.
func (d Definition) Title() i18n.Message { return i18n.M("record." + d.Name) }

// Path returns the URL path of the form. If the form needs a vehicle and vin is empty, the page asks for a VIN.
func (d Definition) Path(vin string) string {
	if !d.Vehicle || vin == "" {
		return "/record/" + d.Name
	}
	return vehicles.Path(vin) + "/record/" + d.Name
}

func (d Definition) allows(by authz.Principal, hostKinds []string) bool {
	writers := record.Lookup(d.Types[0]).Writers
	return by.Can(d.permission) && slices.ContainsFunc(writers, func(kind string) bool {
		return kind == record.WriterAny || slices.Contains(hostKinds, kind)
	})
}

func general(name string, permission authz.Permission, compose func(*composer), types ...string) Definition {
	return Definition{Name: name, Types: types, permission: permission, compose: compose}
}

func perVehicle(name string, permission authz.Permission, compose func(*composer), types ...string) Definition {
	d := general(name, permission, compose, types...)
	d.Vehicle = true
	return d
}

func group(name string, definitions ...Definition) []Definition {
	for i := range definitions {
		definitions[i].Group = name
	}
	return definitions
}

// Definitions returns every form, in the order in which they are listed.
func Definitions() []Definition {
	var technical, commercial, products = RecordTechnical, RecordCommercial, authz.ManageProducts
	return slices.Concat(
		group("insurance",
			perVehicle("damage", commercial, damage, "insurance.event/1"),
			perVehicle("write-off", commercial, writeOff, "insurance.event/1"),
			perVehicle("theft", commercial, theft, "insurance.event/1"),
			perVehicle("recovery", commercial, recovery, "insurance.event/1"),
		),
		group("products",
			general("cover", products, cover, "warranty.cover/1"),
			general("plan", products, servicePlan, "service.plan/1"),
			general("required-software", products, requiredSoftware, "software.required/1"),
		),
		group("ownership",
			general("vehicle", commercial, newVehicles, "vehicle.created/1"),
			perVehicle("sale", commercial, sale, "vehicle.sold/1", "odometer.disclosure/1"),
			perVehicle("owner", commercial, changeOfOwner, "ownership.changed/1"),
			perVehicle("lease-start", commercial, leaseStart, "vehicle.sold/1"),
			perVehicle("lease-end", commercial, leaseEnd, "ownership.changed/1"),
			perVehicle("plate", authz.EditCustomers, changeOfPlate, "plate.changed/1"),
		),
		group("technical",
			perVehicle("inspection", technical, inspection, "inspection.result/1"),
			perVehicle("reading", RecordReadings, singleReading, readingType),
			perVehicle("scan", technical, scan, "diagnostic.scan/1"),
			perVehicle("modification", technical, modification, "modification.declared/1"),
			perVehicle("part", technical, fittedPart, "part.fitted/1"),
			perVehicle("software", technical, softwareUpdate, "software.updated/1"),
			perVehicle("odometer", technical, odometerWork, "odometer.replaced/1"),
			perVehicle("rollover", technical, rollover, "odometer.rollover/1"),
		),
		group("recalls",
			general("recall", products, publishRecall, "recall.published/1"),
			general("recall-vehicles", products, extendRecall, "recall.affects/1"),
			general("recall-notified", commercial, notifyRecall, "recall.notified/1"),
			general("recall-lift", products, liftRecall, "recall.lifted/1"),
			general("recall-reopen", products, reopenRecall, "recall.affects/1"),
			general("recall-close", products, closeRecall, "recall.closed/1"),
		),
		group("documents",
			perVehicle("receipt", commercial, outsideReceipt, "evidence.external/1"),
			perVehicle("issued", commercial, issuedDocument,
				"report.issued/1", "valuation.issued/1", "advice.issued/1", "document.issued/1"),
			general("grant", authz.ShareVehicles, grant, "access.granted/1"),
			perVehicle("share", authz.ShareVehicles, shareDocuments, "documents.shared/1"),
			perVehicle("hold", PlaceHolds, placeHold, "hold.placed/1"),
			perVehicle("release", PlaceHolds, releaseHold, "hold.released/1"),
			perVehicle("erase", EraseDocuments, erase, "document.erased/1", "personal.erased/1"),
			general("outage", RecordReadings, outage, "outage.declared/1"),
		),
	)
}

func lookup(name string) (Definition, bool) {
	all := Definitions()
	if i := slices.IndexFunc(all, func(d Definition) bool { return d.Name == name }); i >= 0 {
		return all[i], true
	}
	return Definition{}, false
}

// TitleAt returns the title of the form at the given URL, or the zero message if the URL does not resume a form.
func TitleAt(address string) i18n.Message {
	path, _, _ := strings.Cut(address, "?")
	_, name, _ := strings.Cut(path, "/record/")
	if d, found := lookup(name); found {
		return d.Title()
	}
	return i18n.Message{}
}

// dailyForms lists, for each kind of member, the forms that its home page offers.
var dailyForms = map[string][]string{
	"DLR": {"vehicle", "sale", "scan"},
	"MFR": {"vehicle", "cover", "plan", "required-software", "recall"},
	"PTI": {"inspection"},
	"INS": {"damage", "write-off", "theft", "recovery"},
	"FIN": {"lease-start", "lease-end"},
	"ARB": {"hold", "release"},
}

// Available returns the forms that a user may open.
func (s *Service) Available(ctx context.Context, by authz.Principal) []Definition {
	kinds := s.Log.Host(ctx).Kinds
	return slices.DeleteFunc(Definitions(), func(d Definition) bool { return !d.allows(by, kinds) })
}

// Daily returns the forms for the user's home page. These are the available forms that this kind of member uses most
// often.
func (s *Service) Daily(ctx context.Context, by authz.Principal) []Definition {
	var names []string
	for _, kind := range s.Log.Host(ctx).Kinds {
		names = append(names, dailyForms[kind]...)
	}
	return slices.DeleteFunc(s.Available(ctx, by), func(d Definition) bool { return !slices.Contains(names, d.Name) })
}
