package recording

import (
	"context"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/rectype"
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
			perVehicle("damage", commercial, damage, rectype.InsuranceEvent),
			perVehicle("write-off", commercial, writeOff, rectype.InsuranceEvent),
			perVehicle("theft", commercial, theft, rectype.InsuranceEvent),
			perVehicle("recovery", commercial, recovery, rectype.InsuranceEvent),
		),
		group("products",
			general("cover", products, cover, rectype.WarrantyCover),
			general("plan", products, servicePlan, rectype.ServicePlan),
			general("required-software", products, requiredSoftware, rectype.SoftwareRequired),
		),
		group("ownership",
			general("vehicle", commercial, newVehicles, rectype.VehicleCreated),
			perVehicle("sale", commercial, sale, rectype.VehicleSold, rectype.OdometerDisclosure),
			perVehicle("owner", commercial, changeOfOwner, rectype.OwnershipChanged),
			perVehicle("lease-start", commercial, leaseStart, rectype.VehicleSold),
			perVehicle("lease-end", commercial, leaseEnd, rectype.OwnershipChanged),
			perVehicle("plate", authz.EditCustomers, changeOfPlate, rectype.PlateChanged),
		),
		group("technical",
			perVehicle("inspection", technical, inspection, rectype.InspectionResult),
			perVehicle("reading", RecordReadings, singleReading, rectype.OdometerReading),
			perVehicle("scan", technical, scan, rectype.DiagnosticScan),
			perVehicle("modification", technical, modification, rectype.ModificationDeclared),
			perVehicle("part", technical, fittedPart, rectype.PartFitted),
			perVehicle("software", technical, softwareUpdate, rectype.SoftwareUpdated),
			perVehicle("odometer", technical, odometerWork, rectype.OdometerReplaced),
			perVehicle("rollover", technical, rollover, rectype.OdometerRollover),
		),
		group("corrections",
			perVehicle("amend", RecordReadings, amend, rectype.CorrectionAmended),
			perVehicle("withdraw", RecordReadings, withdraw, rectype.CorrectionWithdrawn),
		),
		group("recalls",
			general("recall", products, publishRecall, rectype.RecallPublished),
			general("recall-vehicles", products, extendRecall, rectype.RecallAffects),
			general("recall-notified", commercial, notifyRecall, rectype.RecallNotified),
			general("recall-lift", products, liftRecall, rectype.RecallLifted),
			general("recall-reopen", products, reopenRecall, rectype.RecallAffects),
			general("recall-close", products, closeRecall, rectype.RecallClosed),
		),
		group("documents",
			perVehicle("receipt", commercial, outsideReceipt, rectype.EvidenceExternal),
			perVehicle("issued", commercial, issuedDocument,
				rectype.ReportIssued, rectype.ValuationIssued, rectype.AdviceIssued, rectype.DocumentIssued),
			general("grant", authz.ShareVehicles, grant, rectype.AccessGranted),
			perVehicle("share", authz.ShareVehicles, shareDocuments, rectype.DocumentsShared),
			perVehicle("hold", PlaceHolds, placeHold, rectype.HoldPlaced),
			perVehicle("release", PlaceHolds, releaseHold, rectype.HoldReleased),
			perVehicle("erase", EraseDocuments, erase, rectype.DocumentErased, rectype.PersonalErased),
			general("outage", RecordReadings, outage, rectype.OutageDeclared),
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
