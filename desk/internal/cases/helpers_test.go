package cases_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
)

var msg = desktest.Msg

const (
	auditor = "insurer.example/mutual"
	insurer = "cover.example" // is not an auditor, so it needs grants
)

func memberText(name, kind string) string {
	return fmt.Sprintf("\n[[member]]\nname = %q\nlegal_name = %[1]q\nkind = [%q]\ncountry = \"FR\"\nzone = \"Europe/Paris\"\n"+
		"admins = [\"chief\", \"deputy\"]\n", name, kind)
}

// startLog starts a log with one node, and with further members.
func startLog(t testing.TB, members string) *desktest.Log {
	t.Helper()
	bootstrapped, err := embed.New(embed.Config{
		Dir: t.TempDir(), Text: desktest.ClusterFile + members, LastWord: func(c *cluster.Cluster) { c.Nodes = c.Nodes[:1] },
	})
	desktest.Must(t, err)
	log := desktest.OpenLog(t, bootstrapped.Cluster)
	log.Start()
	return log
}

func read(log *desktest.Log, member, vin string, km int64, purpose string, daysAgo int) string {
	return log.EnterAt(log.Now().AddDate(0, 0, -daysAgo), member, "odometer.reading/1", vin, fmt.Sprintf(
		`{"precision":"exact","purpose":%q,"result":"read","source":"photo","unit":"KMT","value":%d}`, purpose, km))
}

// trade lets Turin buy a vehicle at 143,000 km and sell it at another mileage. It returns the reading at the sale.
func trade(log *desktest.Log, vin string, saleKM int64) string {
	read(log, desktest.Lyon, vin, 131_000, "service_in", 400)
	read(log, desktest.Turin, vin, 143_000, "purchase", 60)
	return read(log, desktest.Turin, vin, saleKM, "sale", 2)
}

func grant(log *desktest.Log, vin, types string, lifetime time.Duration) string {
	return log.Enter(desktest.Lyon, "access.granted/1", vin, fmt.Sprintf(
		`{"basis":"consent","expires":%q,"grantee":{"member":%q},"purpose":"insurance","types":%s}`,
		record.FormatUTC(log.Now().Add(lifetime)), insurer, types))
}

// upload starts an investigation, and returns the page that follows.
func upload(u *desktest.User, list string) *desktest.Page {
	values := u.Get("/investigations/new").Form("do=upload", "name", "Renewals")
	return u.PostFiles("/investigations/new", values, map[string][]byte{"file": []byte(list)})
}

// settle waits until the desk has seen every change and finished every check.
func settle(d *desktest.Desk) {
	d.Sync()
	d.Drain()
}

// send posts the named form of a page.
func send(u *desktest.User, page *desktest.Page, form string, pairs ...string) *desktest.Page {
	return u.Post(page.Path, page.Form("do="+form, pairs...))
}
