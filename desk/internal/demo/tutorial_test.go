package demo

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/verify/buyer"
)

var (
	checkerPage = flag.String("checker", "", "the page that `make wasm` builds, for the buyer's part of the tutorial")
	pictures    = flag.String("pictures", "", "directory in which the tutorial saves the manual's pictures")
)

// tutorialCar is the vehicle that docs/tutorials/first-visit.md follows.
var tutorialCar = struct{ plate, vin string }{"AA-404-DD", vin(4)}

// testTutorial follows the tutorial. Its buyer's part needs the flag -checker, because that page takes long to build.
func testTutorial(t *testing.T, _ *world, v *visitor) {
	b := desktest.NewBrowser(t)
	b.SetTheme("light")
	save := func(name string) {
		if *pictures != "" {
			desktest.Must(t, os.WriteFile(filepath.Join(*pictures, name+".png"), b.Screenshot(), 0o644))
		}
	}
	choose := func(role string, screen desktest.Screen) {
		b.Resize(screen)
		b.Open(v.chooser + "/as/" + role)
	}

	choose("fleet_client", desktest.LaptopScreen)
	save("fleet")
	choose("owner", desktest.PhoneScreen)
	b.See(msg("portal.repair.awaiting_approval"))
	save("portal")
	choose("reception", desktest.LaptopScreen)
	save("desk")

	b.Press("/")
	b.Eval(`document.activeElement.value = ""`) // the driver types the character even though the page prevents that
	b.Press("404" + kb.ArrowDown + kb.ArrowDown)
	b.Wait(`document.querySelector("#suggestions [aria-selected=true]")?.search.includes("` + tutorialCar.vin + `")`)
	b.See(tutorialCar.plate)
	save("search")
	b.Press("\r")
	b.Wait(`document.activeElement.id === "km"`)
	b.Press("4900")
	correction := b.Button(msg("visit.warning.use", "mileage", "49,000 km"))
	save("check-in")
	b.Click(correction)
	b.Wait(`document.getElementById("km").value === "49000" && !document.querySelector("#warnings *")`)
	b.Press("\r")
	b.See(msg("repair.checked_in"))

	b.Click(b.Link(msg("repair.edit")))
	b.Fill("[name=work0]", "Annual service")
	b.Fill("[name=hours0]", "1.2")
	b.Click("[name=op][value=OIL]")
	b.Click(b.Button(msg("repair.review")))
	b.Click(b.Button(msg("repair.finish")))
	b.See(msg("visit.accepted"))

	b.Click(b.Link("Renault Megane"))
	b.See("49,000 km", "Annual service")
	save("vehicle")
	if *checkerPage == "" {
		return
	}
	b.Click(b.Button(msg("vehicle.share")))
	b.Click(b.Link(msg("share.title")))
	b.Click("[name=paper][value=registration]")
	b.Click("form:has([name=paper]) button")
	b.Wait(`document.getElementById("link")`)
	link := b.Eval(`document.getElementById("link").href`)

	b.Resize(desktest.PhoneScreen)
	b.Open(link)
	waitForVerdict := func(state buyer.State) {
		lead := (&buyer.Answer{State: state}).Lead()
		b.Wait(fmt.Sprintf(`document.getElementById("answer").innerText.includes(%q)`, lead))
	}
	b.Fill("#vin", tutorialCar.vin)
	b.Press("\r")
	waitForVerdict(buyer.Yes)
	save("verdict-yes")
	b.Fill("#answer input", "25000")
	b.Press("\r")
	waitForVerdict(buyer.No)
	b.Eval("scrollTo(0, 0)")
	save("verdict-no")
}
