package app_test

import (
	"bytes"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/store/storetest"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/record"
)

// heicHeader is enough of a HEIC photo to identify its type.
const heicHeader = "\x00\x00\x00\x18ftypheic\x00\x00\x00\x00mif1heic"

func wantRecords(t *testing.T, log *desktest.Log, vin string, types ...string) []*record.Record {
	t.Helper()
	records := log.Records(vin)
	var got []string
	for _, r := range records {
		got = append(got, strings.TrimSuffix(r.Type, "/1"))
	}
	if strings.Join(got, " ") != strings.Join(types, " ") {
		t.Fatalf("the log has %v for %s, want %v", got, vin, types)
	}
	return records
}

func wantFields(t *testing.T, page *desktest.Page, pairs ...string) url.Values {
	t.Helper()
	form := page.Form("editor")
	for name, want := range desktest.Set(nil, pairs...) {
		if form.Get(name) != want[0] {
			t.Errorf("%s: field %s is %q, want %q", page.Path, name, form.Get(name), want[0])
		}
	}
	return form
}

func wantRows(t *testing.T, d *desktest.Desk, want int, from string) {
	t.Helper()
	if got := storetest.Value[int](t, d.DB, "SELECT count(*) FROM "+from); got != want {
		t.Errorf("%d rows in %s, want %d", got, from, want)
	}
}

// postConcurrently sends the same form several times in parallel, like an impatient user.
func postConcurrently(t *testing.T, u *desktest.User, path string, form url.Values, wantPath string) {
	var requests sync.WaitGroup
	for range 4 {
		requests.Go(func() {
			response, err := u.Client.PostForm(u.Desk.URL.String()+path, form)
			if err != nil {
				t.Error(err)
				return
			}
			response.Body.Close()
			if response.StatusCode != http.StatusOK || response.Request.URL.Path != wantPath {
				t.Errorf("status %d at %s", response.StatusCode, response.Request.URL)
			}
		})
	}
	requests.Wait()
}

func TestCheckIn(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada := d.Hire("Ada", authz.Reception)
	form := ada.NewVisit(strings.ToLower(vin), "84,210",
		"customer", "Odile Exemple", "phone", "06 39 98 12 34", "plate", "AB-123-CD", "order", "OR-7741",
		"work0", "Yearly service", "part0", "Oil filter, 4.5 l oil", "price0", "312.40",
		"work2", "Front brakes", "price2", "89€50")
	warned := ada.Post("/visit", form).WantStatus(http.StatusUnprocessableEntity).
		Shows(msg("visit.warning.first_record"), msg("visit.work.permanent"))
	wantRows(t, d, 0, "records")
	path := "/visit/" + form.Get("id")
	postConcurrently(t, ada, "/visit", warned.Form("editor"), path)
	d.Drain()
	saved := ada.Get(path).Shows(msg("visit.accepted"), "Odile Exemple", msg("visit.entered_by", "name", "Ada"))
	saved.Row("Front brakes", "89.50 EUR")
	saved.Labelled(msg("repair.gross")).ShowsExactly("401.90 EUR")

	records := wantRecords(t, d.Cluster, vin, "odometer.reading", "service.visit", "part.fitted", "part.fitted")
	work := records[1]
	lines := work.Body.Get("lines").List
	if work.Actor != ada.Actor() || work.Body.Get("order_no").Str != "OR-7741" || len(lines) != 2 ||
		lines[0].Get("parts").List[1].Get("quantity_100").Int != 450 {
		t.Errorf("unexpected record: %s", work.Text)
	}
	for _, private := range []string{"Odile", "AB-123", "312.40"} {
		if strings.Contains(records[0].Text+work.Text, private) {
			t.Errorf("%q is on the log", private)
		}
	}
	wantRows(t, d, 0, "visits WHERE input LIKE '%Odile%' OR input LIKE '%AB-123%'")
	wantRows(t, d, 1, "customers")
	if prices, err := d.Cluster.As(desktest.Lyon).Openings(t.Context(), "vehicle/"+vin, "cost"); len(prices) != 2 {
		t.Errorf("the node has the prices %v (%v)", prices, err)
	}
	for _, query := range []string{"OR-7741", "ab123"} {
		ada.Get("/cars?q=" + query).Shows(vin)
	}
	ada.Get("/cars/"+vin).Shows("84,210 km", "401.90 EUR")
	ada.Header.Set("Accept-Language", "de")
	ada.Get(path).WantLanguage(i18n.German).Shows("84.210 km").Labelled(msg("repair.gross")).ShowsExactly("401,90 EUR")
}

func TestInvalidVisitSignsNothingAndTextStaysText(t *testing.T) {
	t.Parallel()
	const script = `"><script>alert(1)</script>`
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada := d.Hire(script, authz.Administrator)
	for _, test := range []struct{ field, value, message string }{
		{"vin", script, msg("visit.error.vin_length")},
		{"km", "-5", msg("visit.error.mileage")},
		{"price0", "a lot", msg("form.invalid_amount")},
		{"work0", strings.Repeat("é", 61), msg("visit.error.too_long", "limit", "120")},
		{"part1", "Pads", msg("visit.error.work_missing")},
		{"order", strings.Repeat("7", 33), msg("visit.error.too_long", "limit", "32")},
	} {
		form := ada.NewVisit(vin, "84210", "work0", "Brakes", test.field, test.value)
		page := ada.Post("/visit", ada.Post("/visit", form).Form("editor"))
		page.WantStatus(http.StatusUnprocessableEntity).Shows(test.message)
		wantFields(t, ada.Get("/visit/"+form.Get("id")), test.field, test.value)
	}
	wantRows(t, d, 0, "records")

	saved := ada.CheckIn(vin, "84210", "work0", "Brakes\t"+script, "part0", script, "order", script, "pay0", script)
	escaped := url.QueryEscape(script)
	for _, path := range []string{"/", saved.Path, "/cars/" + vin, "/cars?q=" + escaped, "/visit?vin=" + escaped} {
		if strings.Contains(ada.Get(path).Shows("alert(1)").HTML, "<script>alert") {
			t.Errorf("%s contains the user's markup", path)
		}
	}
}

func TestCorrectMistypedMileage(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada := d.Hire("Ada", authz.Reception)
	path := ada.CheckIn(vin, "48,210").Path
	ada.Post(path+"/slip", desktest.Set(nil, "km", "a lot")).WantStatus(422).Form("km=a lot")
	postConcurrently(t, ada, path+"/slip", desktest.Set(nil, "km", "84,210"), path)
	d.Drain()
	ada.Get(path).Shows("84,210 km", msg("visit.corrected", "mileage", "48,210 km"))
	ada.Get("/visit?vin=" + vin).Shows(msg("visit.last", "mileage", "84,210 km"))
	ada.Post(path+"/slip", desktest.Set(nil, "km", "84,211")).WantStatus(http.StatusNotFound)
	wantRecords(t, d.Cluster, vin, "odometer.reading", "correction.requested")
}

func TestOpenVisitsStayListed(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada := d.Hire("Ada", authz.Reception)
	oldest := ada.CheckIn(desktest.VIN(1), "84210").Path
	d.Cluster.Advance(400 * 24 * time.Hour)
	storetest.Update(t, d.DB, func(tx *store.Tx) error {
		for i := range store.PageSize {
			v := &visits.Visit{ID: d.Visits.NewEditor(), State: visits.Open, Vehicle: desktest.VIN(100 + i)}
			desktest.Must(t, visits.Put(tx, v))
		}
		return nil
	})
	ada.SignIn()
	all := ada.Get("/").Section(msg("board.lane.diagnosing")).Link(msg("board.all")).Attr("href")
	next := ada.Get(all).Lacks(desktest.VIN(1)).Link(msg("list.next")).Attr("href")
	ada.Get(next).Shows(desktest.VIN(1))
	ada.Post(oldest+"/slip", desktest.Set(nil, "km", "84211")).Shows(msg("visit.correct.closed"))
	ada.Post(oldest+"/close", nil).WantStatus(http.StatusOK)
	ada.Get(next).Lacks(desktest.VIN(1))
}

func TestVisitFiles(t *testing.T) {
	t.Parallel()
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada, mechanic := d.Hire("Ada", authz.Reception), d.Hire("Max", authz.Workshop)
	path := ada.CheckIn(vin, "84210").Path
	form := ada.Get(path + "?go=on").Form("editor")
	ada.Attach(form, []byte("<html>")).WantStatus(http.StatusUnprocessableEntity)
	ada.Attach(form, make([]byte, attachments.MaxBytes+1)).WantStatus(http.StatusRequestEntityTooLarge)
	pdf := desktest.PDF(strings.Repeat("Invoice ", 100_000)) // spans several chunks
	invoice := path + "/papers/" + ada.Attach(form, pdf).HTML
	ada.Attach(form, pdf) // a repeated upload adds nothing
	photo := path + "/papers/" + ada.Attach(form, desktest.GeotaggedJPEG(t)).HTML
	ada.Attach(form, []byte(heicHeader)).WantStatus(http.StatusOK)
	ada.SaveVisit(form).Shows(msg("visit.files.unsent", "count", "3")).Lacks(msg("visit.files.count"))
	ada.Post(path+"/close", nil).Shows(msg("visit.changed"))
	mechanic.Try(invoice).WantStatus(http.StatusForbidden)

	ada.SaveVisit(desktest.Set(form, "work0", "Brakes")).Shows(msg("visit.files.count", "count", "3"))
	d.Drain()
	wantRows(t, d, 0, "attachment_chunks")
	if files := d.Cluster.Records(vin)[1].Attachments(); len(files) != 3 || files[2].MediaType != "image/heic" {
		t.Errorf("the record refers to %+v", files)
	}
	if !bytes.Equal([]byte(ada.Get(invoice).HTML), pdf) {
		t.Error("the invoice came back changed")
	}
	mechanic.Try(invoice).WantStatus(http.StatusForbidden)
	mechanic.Get(photo).Lacks(desktest.Latitude)
}

func TestExpiredSessionStoresOnlyItsOwnVisitDraft(t *testing.T) {
	t.Parallel()
	d := desktest.Start(t)
	ada, bo, reader := d.Hire("Ada", authz.Reception), d.Hire("Bo", authz.Reception), d.Hire("Rea", authz.Reader)
	form := ada.Post("/visit/check", ada.NewVisit(desktest.VIN(1), "84210", "work0", "Brakes")).Form("editor")
	form.Set("drop", ada.Attach(form, desktest.PDF("estimate")).HTML)
	d.Cluster.Advance(auth.IdleTimeout + time.Minute)
	resume := func(u *desktest.User, work string) *desktest.Page {
		signIn, err := url.Parse(u.Post("/visit", desktest.Set(form, "work0", work)).Path)
		desktest.Must(t, err)
		u.SignIn()
		return u.Get(signIn.Query().Get("next"))
	}
	resume(reader, "Wipers").Shows(msg("today.attention"))
	wantFields(t, resume(bo, "Clutch").Shows(msg("visit.conflict.hint")), "work0", "Clutch")
	resumed := resume(ada, "Front brakes")
	resumed.Button(msg("visit.files.remove")).Shows("PDF")
	own := wantFields(t, resumed, "work0", "Front brakes", "id", form.Get("id"))
	wantRows(t, d, 0, "records")

	discard := "/visit/" + form.Get("id") + "/discard"
	ada.Post(discard, form).Shows(msg("visit.changed"))
	ada.Post(discard, own).Lacks(msg("outbox.visit_draft"))
	wantRows(t, d, 1, "visits")
	wantRows(t, d, 0, "attachment_chunks")
}
