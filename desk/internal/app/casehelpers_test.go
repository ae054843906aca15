package app_test

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/node/client"
)

// parties is a log with a garage's desk and a manufacturer's desk.
type parties struct {
	t                    *testing.T
	log                  *desktest.Log
	garage, manufacturer *desktest.Desk
	clerk, support       *desktest.User
	vin, card            string
}

func startParties(t *testing.T) *parties {
	t.Helper()
	p := &parties{t: t, log: desktest.StartLog(t), vin: desktest.VIN(1), card: "/cars/" + desktest.VIN(1)}
	p.garage, p.manufacturer = p.log.Desk(desktest.Lyon), p.log.Desk(desktest.Manufacturer)
	p.clerk, p.support = p.garage.Hire("Ada", authz.Reception), p.manufacturer.Hire("Mia", authz.Support)
	return p
}

// addOwner returns a customer to whom a vehicle is assigned from now on.
func addOwner(d *desktest.Desk, vin string) *desktest.User {
	return d.AddUser(authz.Principal{
		Name: "Owner", Role: authz.Customer, Vehicles: map[string]time.Time{vin: d.Cluster.Now()},
	})
}

// takeStep fills in and sends the named form of a page. The value of a field "file:KIND" is the file's content, and
// the value of "targets" is a list separated by spaces.
func takeStep(u *desktest.User, path, action string, fields ...string) *desktest.Page {
	return sendCaseForm(u, path, u.Get(path).Form("do="+action), fields...)
}

func sendCaseForm(u *desktest.User, path string, values url.Values, fields ...string) *desktest.Page {
	files := map[string][]byte{}
	for pair := range slices.Chunk(fields, 2) {
		switch name, value := pair[0], pair[1]; {
		case strings.HasPrefix(name, "file:"):
			files[name] = []byte(value)
		case name == "targets":
			values[name] = strings.Fields(value)
		default:
			values.Set(name, value)
		}
	}
	return u.PostFiles(path, values, files)
}

var evidencePDF = string(desktest.PDF("evidence"))

// fileClaim claims 186.40 EUR for a pump. The fields override those defaults.
func (p *parties) fileClaim(fields ...string) *desktest.Page {
	p.t.Helper()
	defaults := []string{
		"broken", "It leaks.", "work0", "Pump", "group0", "other", "price0", "186.40", "order", "W-1",
		"file:photo", string(desktest.GeotaggedJPEG(p.t)),
	}
	return takeStep(p.clerk, p.card+"/open/claim", "claim", append(defaults, fields...)...)
}

// day returns a date relative to today.
func (p *parties) day(offset int) string {
	return p.log.Now().AddDate(0, 0, offset).Format(time.DateOnly)
}

func (p *parties) addWarranty(endsIn int) {
	p.t.Helper()
	p.log.Enter(desktest.Manufacturer, "warranty.cover/1", p.vin, fmt.Sprintf(
		`{"coverage":"powertrain","starts":%q,"ends":%q,"parts_groups":["cooling","engine"],"exclusions":["wear"],
		"transferable":true}`, p.day(-730), p.day(endsIn)))
}

// manufacturersSupport is the party that decides claims.
var manufacturersSupport = msg("case.party.role", "member", "Example Motors (example)", "role", msg("role.support"))

// documentLink returns the address of the first attachment with the given label.
func documentLink(page *desktest.Page, label string) string {
	return page.Link(label).URL(`.+/documents/.+`)
}

// vehicleLinks returns the VINs of the vehicles to which a page links.
func vehicleLinks(page *desktest.Page) []string { return page.URLs(`^/cars/(\w+)$`) }

// followPages returns the items on a list's first page and all following ones.
func followPages(u *desktest.User, path string, items func(*desktest.Page) []string) (all []string) {
	for {
		page := u.Get(path)
		all = append(all, items(page)...)
		if !page.Has(msg("list.next")) {
			return all
		}
		path = page.Link(msg("list.next")).Attr("href")
	}
}

// buyersClient creates a buyer's link and returns an anonymous client that holds its secret.
func buyersClient(t *testing.T, u *desktest.User, vin string) *client.Client {
	t.Helper()
	shared := u.Post("/cars/"+vin+"/share", url.Values{"paper": {"registration"}})
	secret, err := base64.RawURLEncoding.DecodeString(shared.URL(`^https://check.example/#` + vin + `\.(.+)`))
	desktest.Must(t, err)
	anonymous := u.Desk.Cluster.As("")
	anonymous.Grant = base64.StdEncoding.EncodeToString(secret)
	return anonymous
}

// waitForTask waits until exactly one case awaits the user, with the given next step, and checks that Today lists it.
func waitForTask(u *desktest.User, task string) {
	waitForCase(u, "/cases", msg("agenda.mine"), task)
	u.Get("/").Section(msg("today.attention")).Row(task).URL(`^/cases/`)
}

// waitForCase waits until there is exactly one case under a heading, with the given next step.
func waitForCase(u *desktest.User, path, heading, task string) {
	u.WaitUntil(path, func(page *desktest.Page) {
		row := page.Section(heading + " (1)").Row(task)
		row.Cell(msg("column.task")).Shows(task)
		row.Cell(msg("column.vehicle"))
		row.Cell(msg("column.state"))
		row.Cell(msg("column.due"))
		if u.Can(authz.ViewCustomers) {
			row.Cell(msg("column.plate"))
			row.Cell(msg("column.customer"))
		} else {
			row.Table().Lacks(msg("column.plate"), msg("column.customer"))
		}
	})
}
