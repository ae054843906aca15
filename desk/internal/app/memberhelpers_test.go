package app_test

import (
	"fmt"
	"net/http"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/embed"
)

// Members of the consortium's log, in addition to those of package desktest.
const (
	insurerMember = "insurer.example/mutual" // also an auditor
	lessorMember  = "lessor.example"         // also a fleet
	stationMember = "station.example"
)

// consortium is a log with a desk and a user for each kind of member.
type consortium struct {
	t   *testing.T
	log *desktest.Log

	dealer, maker, inspector, insurer, lessor, arbitrator *desktest.User
}

func startConsortium(t *testing.T) *consortium {
	t.Helper()
	text := desktest.ClusterFile
	for name, kinds := range map[string]string{lessorMember: `"FIN", "FLT"`, stationMember: `"PTI"`} {
		text += fmt.Sprintf("\n[[member]]\nname = %q\nlegal_name = %[1]q\nkind = [%s]\n", name, kinds) +
			"country = \"FR\"\nzone = \"Europe/Paris\"\nadmins = [\"chief\", \"deputy\"]\n"
	}
	bootstrapped, err := embed.New(embed.Config{
		Dir: t.TempDir(), Text: text, LastWord: func(c *cluster.Cluster) { c.Nodes = c.Nodes[:1] },
	})
	desktest.Must(t, err)
	log := desktest.OpenLog(t, bootstrapped.Cluster)
	log.Start()
	return &consortium{
		t: t, log: log,
		dealer:     log.Desk(desktest.Lyon).Hire("Ada", authz.Administrator),
		maker:      log.Desk(desktest.Manufacturer).Hire("Mia", authz.Support),
		inspector:  log.Desk(stationMember).Hire("Ivo", authz.Workshop),
		insurer:    log.Desk(insurerMember).Hire("Ines", authz.Reception),
		lessor:     log.Desk(lessorMember).Hire("Lea", authz.Financier),
		arbitrator: log.Desk(desktest.Arbitration).Hire("Ari", authz.Arbitrator),
	}
}

func (c *consortium) users() []*desktest.User {
	return []*desktest.User{c.dealer, c.maker, c.inspector, c.insurer, c.lessor, c.arbitrator}
}

func (c *consortium) day(offset int) string {
	return c.log.Now().AddDate(0, 0, offset).Format(time.DateOnly)
}

// card returns the dealer's current page of a vehicle.
func (c *consortium) card(vin string, tab ...string) *desktest.Page {
	c.t.Helper()
	c.dealer.Desk.Model.Invalidate(vin)
	return c.dealer.Get(path.Join("/cars", vin, path.Join(tab...)))
}

// fillRecord opens a form for a vehicle and sends it once, which leads to its review or its errors. The fields are
// those of sendCaseForm. Every target that the form offers is ticked.
func fillRecord(u *desktest.User, name, vin string, fields ...string) *desktest.Page {
	u.Desk.Model.Invalidate(vin)
	blank := u.Get("/record/" + name + "?vin=" + vin)
	values := blank.Form("do=" + name)
	for _, target := range blank.Values("targets") {
		values.Add("targets", target)
	}
	return sendCaseForm(u, blank.Path, values, fields...)
}

// confirmRecord confirms a review, and waits until the log has the records and their files.
func confirmRecord(u *desktest.User, review *desktest.Page) *desktest.Page {
	if review.Shows(msg("record.review.heading")).Status != http.StatusOK {
		return review
	}
	values := review.Form("reviewed")
	signed := u.Post(review.Path, values)
	u.Desk.Drain()
	path, _, _ := strings.Cut(review.Path, "?")
	u.Get(path + "?typed=" + values.Get("id")).Shows(msg("record.done"))
	return signed
}

func enterRecord(u *desktest.User, name, vin string, fields ...string) *desktest.Page {
	return confirmRecord(u, fillRecord(u, name, vin, fields...))
}

// nhtsaRow returns a row of NHTSA's flat file with 29 fields.
func nhtsaRow(number, model, year, defect string) string {
	fields := make([]string, 29)
	fields[1], fields[2], fields[3], fields[4], fields[6], fields[10] = number, "EXAMPLE", model, year, "BRAKES", "V"
	fields[19], fields[20], fields[21], fields[27] = defect, "A crash.", "Call 1-800-555-0100 for a new hose.", "Yes"
	return strings.Join(fields, "\t") + "\r\n"
}
