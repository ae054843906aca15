package app_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/verify"
)

// fillCorrection opens the form "amend" or "withdraw" for an entry, and sends it once.
func fillCorrection(u *desktest.User, name, vin, leaf string, fields ...string) *desktest.Page {
	u.Desk.Model.Invalidate(vin)
	blank := u.Get("/cars/" + vin + "/record/" + name + "?target=" + leaf)
	return u.Post(blank.Path, blank.Form("do="+name, fields...))
}

// entryOf returns the leaf hash of the first record of a type.
func entryOf(t *testing.T, log *desktest.Log, vin, recordType string) string {
	t.Helper()
	for _, r := range log.Records(vin) {
		if r.Type == recordType {
			return verify.Hex(r.Hash)
		}
	}
	t.Fatalf("%s has no %s", vin, recordType)
	return ""
}

// correctEveryEntry takes one entry of each type that a member has entered through amendment, withdrawal and restoration.
func (c *consortium) correctEveryEntry(vins ...string) {
	done := map[string]bool{}
	for _, vin := range vins {
		for _, u := range c.users() {
			u.Desk.Model.Invalidate(vin)
			entries, err := u.Desk.Records.Entries(c.t.Context(), u.Principal, vin)
			if err != nil {
				continue // the arbitrator enters no such records
			}
			for _, e := range entries.All {
				if !e.CanCorrect || done[e.Original.Type] {
					continue
				}
				done[e.Original.Type] = true
				page := "/cars/" + vin + "/entries/" + e.Hash
				// The form shows every value so that it is read back unchanged.
				fillCorrection(u, "amend", vin, e.Hash).WantTranslated().Shows(msg("entry.no_change"))
				confirmRecord(u, fillCorrection(u, "withdraw", vin, e.Hash, "reason", "duplicate"))
				u.WaitFor(page, msg("entry.state.withdrawn"))
				confirmRecord(u, fillCorrection(u, "amend", vin, e.Hash))
				u.WaitFor(page, msg("entry.amendment")).WantTranslated().Lacks(msg("entry.restore"))
			}
		}
	}
	if len(done) < 15 {
		c.t.Errorf("only these types were corrected: %v", done)
	}
}

func TestInsurersAndFinanceHousesCorrectTheirEntries(t *testing.T) {
	t.Parallel()
	c, vin := startConsortium(t), desktest.VIN(1)
	c.log.Reading(desktest.Lyon, vin, 40_000, 200)
	awaited := func(u *desktest.User) int {
		return storetest.Value[int](t, u.Desk.DB, `SELECT count(*) FROM follow_ups WHERE closed_by IS NULL`)
	}

	// The finance house types one zero too many, and dates the lease a week early.
	enterRecord(c.lessor, "lease-start", vin, "km", "450000", "day", c.day(-9))
	lease := entryOf(t, c.log, vin, rectype.VehicleSold)
	reading := c.lessor.Get("/cars/" + vin + "/entries/" + lease).URLs(`/record/amend\?target=.+`)[1]
	_, reading, _ = strings.Cut(reading, "target=")
	confirmRecord(c.lessor, fillCorrection(c.lessor, "amend", vin, reading, "km", "45000").Shows("450,000 km", "45,000 km"))
	confirmRecord(c.lessor, fillCorrection(c.lessor, "amend", vin, lease, "day", c.day(-2)).Shows(msg("entry.also_moved")))
	c.dealer.Desk.Model.Invalidate(vin)
	history, err := c.dealer.Desk.Model.History(t.Context(), vin)
	desktest.Must(t, err)
	if last := history.Last; last.Value != 45_000 || last.At.Format(time.DateOnly) != c.day(-2) {
		t.Errorf("the dealer sees the last reading %+v", last)
	}

	// The insurer reports the theft of the wrong car.
	enterRecord(c.insurer, "theft", vin, "claim", "C-1")
	theft := entryOf(t, c.log, vin, rectype.InsuranceEvent)
	if awaited(c.insurer) != 1 {
		t.Fatal("the insurer does not await a recovery")
	}
	confirmRecord(c.insurer, fillCorrection(c.insurer, "withdraw", vin, theft, "reason", "wrong_vehicle"))
	c.card(vin, "entries", theft).Shows(msg("entry.state.withdrawn"), msg("entry.dispute_withdrawal"))
	if history, err = c.dealer.Desk.Model.History(t.Context(), vin); err != nil || history.Stolen() || awaited(c.insurer) != 0 {
		t.Errorf("the theft is still in force: %v", err)
	}

	// After a day, a write-off stays in force until an arbitrator decides.
	enterRecord(c.insurer, "write-off", vin, "claim", "C-2", "kind", "total_loss")
	records := c.log.Records(vin)
	writeOff := verify.Hex(records[len(records)-1].Hash)
	c.log.Advance(30 * time.Hour)
	c.insurer.SignIn()
	c.dealer.SignIn()
	review := fillCorrection(c.insurer, "withdraw", vin, writeOff, "reason", "wrong_vehicle")
	confirmRecord(c.insurer, review.Shows(msg("entry.warning.pending")))
	c.card(vin, "entries", writeOff).Shows(msg("entry.state.pending"))
	c.dealer.Try("/cars/" + vin + "/record/withdraw?target=" + writeOff).WantStatus(http.StatusForbidden)

	// Without the history, the finance house's desk cannot know whether a late correction is evident.
	c.lessor.SignIn()
	confirmRecord(c.lessor, fillCorrection(c.lessor, "amend", vin, reading, "km", "44000").Shows(msg("entry.warning.uncertain")))
	c.lessor.Get("/cars/"+vin+"/entries/"+reading).Shows(msg("entry.state.sent"), "44,000 km")
}

func TestFormsAndFollowUpsFollowAWithdrawalMadeElsewhere(t *testing.T) {
	t.Parallel()
	c, vin := startConsortium(t), desktest.VIN(1)
	c.log.Reading(desktest.Lyon, vin, 30_000, 300) // entryOf reads as this member
	withdraw := func(member, recordType string) {
		c.log.Enter(member, rectype.CorrectionWithdrawn, vin,
			fmt.Sprintf(`{"reason":"wrong_vehicle","target":%q}`, entryOf(t, c.log, vin, recordType)))
	}

	enterRecord(c.inspector, "inspection", vin, "km", "40000", "test_no", "T-1", "passed", "no",
		"code0", "1.1.14", "text0", "Worn discs", "severity0", "major")
	form := "/cars/" + vin + "/record/inspection"
	c.inspector.Desk.Model.Invalidate(vin)
	if !c.inspector.Get(form).Form("do=inspection").Has("retest_of") {
		t.Fatal("the form offers no retest of the failed inspection")
	}
	withdraw(stationMember, rectype.InspectionResult)
	if c.inspector.Get(form).Form("do=inspection").Has("retest_of") {
		t.Error("the form offers a retest of the withdrawn inspection")
	}

	enterRecord(c.insurer, "theft", vin, "claim", "C-1")
	c.insurer.Get("/").Shows(msg("follow_up.recovery"))
	withdraw(insurerMember, rectype.InsuranceEvent)
	c.insurer.Desk.Sync()
	c.insurer.Get("/").Lacks(msg("follow_up.recovery"))
}

func TestCostsFollowTheCorrectionOfAVisit(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	clerk, mechanic := d.Hire("Ada", authz.Reception), d.Hire("Max", authz.Workshop)
	clerk.CheckIn(vin, "84210", "work0", "Oil change", "price0", "100", "work1", "Invented brakes", "price1", "400")
	d.Drain()
	visit, history := entryOf(t, d.Cluster, vin, rectype.ServiceVisit), "/cars/"+vin+"/history"
	entry := clerk.WaitFor(history, "500.00").URL(`.+/entries/.+`)
	mechanic.Get(entry).Shows(msg("entry.obstacle.role"))
	mechanic.Try("/cars/" + vin + "/record/amend?target=" + visit).WantStatus(http.StatusForbidden)

	confirmRecord(clerk, fillCorrection(clerk, "amend", vin, visit, "lines1_remove", "yes"))
	clerk.WaitFor(history, "100.00").Lacks("500.00")
	clerk.Get(entry).Labelled(msg("entry.original")).Shows("Invented brakes")

	confirmRecord(clerk, fillCorrection(clerk, "withdraw", vin, visit, "reason", "wrong_vehicle").
		Shows(msg("entry.also_withdrawn"), msg("entry.warning.withdrawn_reading")))
	d.Sync()
	clerk.Get(history).Lacks("100.00")
	clerk.Get("/cars").Lacks("84,210")
	entries, err := d.Records.Entries(t.Context(), clerk.Principal, vin)
	desktest.Must(t, err)
	var states []effective.State
	for _, e := range entries.All {
		if e.Original.Type != rectype.ServiceProgress {
			states = append(states, e.State)
		}
	}
	if got := fmt.Sprint(states); got != "[withdrawn withdrawn]" {
		t.Errorf("the visit and its reading are %s", got)
	}
}
