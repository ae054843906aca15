package app_test

import (
	"bytes"
	"image"
	"image/png"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
)

func TestCheckInWithABrowser_Long(t *testing.T) {
	t.Parallel()
	b := desktest.NewBrowser(t)
	d, vin := desktest.Start(t), desktest.VIN(1)
	ada := d.Hire("Ada", authz.Reception)
	d.Cluster.Reading(desktest.Turin, vin, 60_120, 400)
	b.As(ada)

	// The first visit needs no mouse.
	b.Open("/visit")
	b.Wait(`document.activeElement.id === "vin"`)
	b.Press(strings.ToLower(vin))
	b.See(msg("visit.first"))
	b.TabTo("#km", "84210")
	b.TabTo("[name=plate]", "AB-123-CD")
	b.TabTo("#save", "\r")
	b.See(msg("repair.checked_in"))
	b.Open("/")
	b.See("AB-123-CD")
	b.Inspect("today")

	// On the second visit, two digits are transposed.
	b.Open("/visit")
	b.Fill("#vin", vin)
	b.See(msg("visit.last", "mileage", "84,210 km"))
	b.See("AB-123-CD")
	b.Click("[name=separate]")
	b.Fill("#km", "48310")
	b.See(msg("visit.warning.use", "mileage", "84,310 km"))
	b.Inspect("visit-warning")
	b.Click("button[name=km]")
	b.Wait(`document.getElementById("km").value === "84310" && !document.querySelector("#warnings *")`)
	b.Fill("[name=work0]", "Yearly service")
	b.Fill("[name=price0]", "312.40")
	b.Click(b.Button(msg("visit.add_line")))
	b.Wait(`document.activeElement.name === "work1"`)
	b.Fill("[name=work1]", "Left door painted")

	// A large transparent PNG is scaled down onto white. The draft and its photo survive a reload.
	var transparent bytes.Buffer
	desktest.Must(t, png.Encode(&transparent, image.NewNRGBA(image.Rect(0, 0, 3000, 100))))
	b.Upload("#photos [type=file]", "sketch.png", transparent.Bytes())
	b.Wait(`document.querySelector("#attachments img") && document.getElementById("visit").dataset.kept`)
	b.Open(b.Eval("location.pathname"))
	b.Wait(`document.querySelector("[name=work1]").value === "Left door painted"`)
	source := b.Eval(`document.querySelector("#attachments img").getAttribute("src")`)
	photo, _, err := image.Decode(strings.NewReader(ada.Get(source).HTML))
	desktest.Must(t, err)
	if red, _, _, _ := photo.At(5, 5).RGBA(); red < 0xf000 || photo.Bounds().Dx() != 2400 {
		t.Errorf("the photo has the colour %v and the size %v", photo.At(5, 5), photo.Bounds())
	}

	// Save waits for an upload in progress. Chromium cannot decode HEIC, so it uploads the file unchanged.
	b.Eval(`{
		const send = fetch;
		const held = new Promise((resolve) => window.finishUpload = resolve);
		window.fetch = (url, init) => url.endsWith("/papers") ? held.then(() => send(url, init)) : send(url, init);
	}`)
	b.Upload("#photos [type=file]", "dashboard.heic", []byte(heicHeader))
	b.Fill("[name=price1]", "0")
	b.Fill("[name=vat]", "20")
	b.Click("[name=separate]")
	b.Click("#review")
	b.See(msg("visit.files.wait"))
	b.Eval("finishUpload()")
	b.Click("[name=collected]")
	b.Click("#finish")
	b.See(msg("visit.accepted"))
	b.See(msg("visit.files.count", "count", "2"))
	b.Inspect("visit-saved")
	ada.Get("/").Lacks("AB-123-CD", msg("outbox.visit_draft"))

	// Typing into a visit that was finished in another tab is stored for an amendment.
	edit := ada.CheckIn(desktest.VIN(2), "5000").Path + "?go=on"
	b.Open(edit)
	ada.SaveVisit(ada.Get(edit).Form("editor", "work0", "Oil change"))
	b.Fill("[name=work0]", "Timing belt")
	b.See(msg("repair.late"))
	b.See("Timing belt")
	b.Inspect("visit-late")
}
