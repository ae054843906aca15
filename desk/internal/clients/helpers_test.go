package clients_test

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify/smtptest"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

func TestMain(m *testing.M) {
	if err := i18n.Load(os.DirFS("..")); err != nil {
		panic(err)
	}
	defer desktest.StopChromium()
	m.Run()
}

var msg, verbatim = desktest.Msg, desktest.Verbatim

const password = "seven herons cross the weir"

// garage is a dealer's desk with a portal and a mail server.
type garage struct {
	*desktest.Desk
	t     *testing.T
	inbox *smtptest.Server
	ada   *desktest.User // the desk's administrator
}

func openGarage(t *testing.T) *garage {
	t.Parallel()
	g := &garage{t: t, inbox: smtptest.Start(t)}
	g.Desk = desktest.Start(t, func(cfg *app.Config) { cfg.SMTP = g.inbox.Config })
	g.ada = g.Hire("Ada", authz.Administrator)
	g.RegisterPortalKey()
	return g
}

func (g *garage) day(daysAhead int) string {
	return g.Cluster.Now().UTC().AddDate(0, 0, daysAhead).Format(time.DateOnly)
}

// service logs an oil change of 300 days ago, after which the next service is due in the given number of days.
func (g *garage) service(vin string, dueIn int) {
	g.Cluster.Enter(desktest.Manufacturer, "vehicle.created/1", vin, `{"imported":false,"make":"Renault","model":"Clio"}`)
	g.Cluster.EnterAt(g.Cluster.Now().AddDate(0, 0, -300), desktest.Lyon, "service.visit/1", vin, fmt.Sprintf(
		`{"next_service":{"date":%q},"lines":[{"pay":"customer","work_type":"oil","correction":"Oil change"}],
		"odometer_work":false,"order_no":"L-1","reading_in":%q,"service_type":"maintenance"}`,
		g.day(dueIn), g.Cluster.Reading(desktest.Lyon, vin, 70_000, 300)))
}

// settle waits until the desk has evaluated the log and sent its mail.
func (g *garage) settle() {
	g.Sync()
	desktest.Must(g.t, g.Reminders.CheckDue(g.t.Context()))
	g.Drain()
}

func (g *garage) wantMails(want int, texts ...string) {
	g.t.Helper()
	for _, text := range texts {
		if got := desktest.Mails(g.t, g.inbox, text); len(got) != want {
			g.t.Errorf("got %d mails with %q, want %d: %v", len(got), text, want, got)
		}
	}
}

// path removes the portal's origin from a link.
func (g *garage) path(link string) string {
	g.t.Helper()
	path, ok := strings.CutPrefix(link, g.PortalURL.String())
	if !ok {
		g.t.Fatalf("%q does not lead to the portal", link)
	}
	return path
}

// code returns a one-time code that has not been used yet.
func (g *garage) code(secret string) string {
	g.Cluster.Advance(30 * time.Second)
	code, err := totp.GenerateCode(secret, g.Cluster.Now())
	desktest.Must(g.t, err)
	return code
}

// join accepts an invitation with a password, and returns the signed-in user and the secret of the second factor.
func (g *garage) join(link string) (user *desktest.User, secret string) {
	g.t.Helper()
	user = g.PortalVisitor()
	page := user.Get(g.path(link))
	secret = page.Find(`\b[A-Z2-7]{32}\b`)
	user.Post("/join", page.Form("once", "password", password, "once", g.code(secret))).WantStatus(http.StatusOK)
	return user, secret
}

// estimate checks a booked vehicle in, and asks its owner to approve work for 312.40 EUR.
func (g *garage) estimate(order string) {
	g.t.Helper()
	checkIn := g.ada.Get("/visit/" + order).Link(msg("repair.check_in")).Attr("href")
	g.ada.SaveVisit(g.ada.Get(checkIn).Form("editor", "do", "save",
		"km", "84210", "work0", "Brake pads", "price0", "312.40", "vat", "0"))
	g.setStage(order, visits.AwaitingApproval)
}

func (g *garage) setStage(order string, stage visits.Stage) {
	g.t.Helper()
	values := g.ada.Get("/visit/"+order).Form("do=progress", "stage", string(stage))
	g.ada.Post("/visit/"+order+"/progress", values).WantStatus(http.StatusOK)
}

// openLink reads a vehicle's proof as the buyer who was given a link.
func (g *garage) openLink(link string) error {
	_, fragment, _ := strings.Cut(link, "#")
	vin, secret, _ := strings.Cut(fragment, ".")
	buyer := g.Cluster.As("")
	buyer.Grant = strings.NewReplacer("-", "+", "_", "/").Replace(secret) + "="
	return client.Again(g.t.Context(), func() error {
		_, err := buyer.Proof(g.t.Context(), record.VehicleSubject(vin))
		return err
	})
}
