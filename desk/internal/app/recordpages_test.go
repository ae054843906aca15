package app_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/recording"
	"github.com/milepost-log/milepost/record"
)

// recordPages names the page on which staff write each record type.
var recordPages = map[string][]string{
	"/visit":                  {"service.visit", "service.progress", "recall.remedied"},
	"/cars/{vin}/stop":        {"access.revoked"},
	"/cars/{vin}/open/{what}": {"warranty.claim", "correction.requested", "dispute.opened"},
	"/cases/{vin}/{case}": {
		"case.evidence", "case.message", "case.withdrawn", "correction.decided", "record.reattributed",
		"dispute.answered", "dispute.decided", "dispute.appealed", "dispute.appeal_decided", "part.order", "part.return",
		"warranty.status", "warranty.assessed", "warranty.job_report", "warranty.payment_requested", "warranty.paid",
		"warranty.appealed", "warranty.appeal_decided",
	},
	"/record/vehicle":           {"vehicle.created"},
	"/record/sale":              {"vehicle.sold", "odometer.disclosure"},
	"/record/owner":             {"ownership.changed"},
	"/record/plate":             {"plate.changed"},
	"/record/reading":           {"odometer.reading"},
	"/record/odometer":          {"odometer.replaced"},
	"/record/rollover":          {"odometer.rollover"},
	"/record/inspection":        {"inspection.result"},
	"/record/scan":              {"diagnostic.scan"},
	"/record/modification":      {"modification.declared"},
	"/record/part":              {"part.fitted"},
	"/record/software":          {"software.updated"},
	"/record/damage":            {"insurance.event"},
	"/record/cover":             {"warranty.cover"},
	"/record/plan":              {"service.plan"},
	"/record/required-software": {"software.required"},
	"/record/recall":            {"recall.published"},
	"/record/recall-vehicles":   {"recall.affects"},
	"/record/recall-notified":   {"recall.notified"},
	"/record/recall-lift":       {"recall.lifted"},
	"/record/recall-close":      {"recall.closed"},
	"/record/receipt":           {"evidence.external"},
	"/record/issued":            {"report.issued", "valuation.issued", "advice.issued", "document.issued"},
	"/record/grant":             {"access.granted"},
	"/record/share":             {"documents.shared"},
	"/record/hold":              {"hold.placed"},
	"/record/release":           {"hold.released"},
	"/record/erase":             {"document.erased", "personal.erased"},
	"/record/amend":             {"correction.amended"},
	"/record/withdraw":          {"correction.withdrawn"},
	"/record/outage":            {"outage.declared"},
}

// TestMembersDailyWork_Long checks that the log accepts each type from the page under /record that is named here.
func TestEveryRecordTypeHasAPage(t *testing.T) {
	pages := map[string]string{}
	for page, types := range recordPages {
		for _, name := range types {
			pages[name+"/1"] = page
		}
	}
	for _, definition := range record.Types() {
		// Staff need no page for records signed with admin or governor keys, because the desk never holds those
		// keys. They also need no page for records that nodes or the desk write automatically.
		byStaff := !definition.Governed() && definition.Writers[0] != record.WriterNode && definition.Name != "audit.anchor/1"
		if page := pages[strings.Replace(definition.Name, "/2", "/1", 1)]; byStaff != (page != "") {
			t.Errorf("%s: written by staff: %t, page: %q", definition.Name, byStaff, page)
		} else if byStaff {
			t.Logf("%-30s %s", definition.Name, page)
		}
	}
}

// checkRecordPages compares recordPages with the routes, and with the records that the log accepted from each form.
func (c *consortium) checkRecordPages() {
	accepted := func(form, recordType string) (count int) {
		for _, u := range c.users() {
			count += storetest.Value[int](c.t, u.Desk.DB, `SELECT count(*) FROM records JOIN submissions USING (form_id)
				WHERE state = 'accepted' AND type = ? AND instr(path, ?)`, recordType, form+"?")
		}
		return count
	}
	for page, types := range recordPages {
		if slices.ContainsFunc(c.dealer.Desk.Routes(), func(r ui.Route) bool { return r.Pattern == "POST "+page }) {
			continue
		}
		for _, name := range types {
			if accepted(page, name+"/1") == 0 {
				c.t.Errorf("the log has accepted no %s from %s", name, page)
			}
		}
	}
	for _, d := range recording.Definitions() {
		if accepted(d.Path(""), d.Types[0]) == 0 {
			c.t.Errorf("the form %s has not been used", d.Name)
		}
	}
}
