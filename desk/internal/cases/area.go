// Package cases is the area of the desk for warranty claims, corrections, disputes, investigations and the auditors'
// statistics.
package cases

import (
	"github.com/milepost-log/milepost/desk/internal/cases/casework"
	"github.com/milepost-log/milepost/desk/internal/cases/investigation"
	"github.com/milepost-log/milepost/desk/internal/cases/oversight"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/workshop"
)

// Area holds the services of this area and of those below it.
type Area struct {
	*workshop.Area
	Cases          *casework.Service
	Oversight      *oversight.Service
	Investigations *investigation.Service

	// ClaimOrders lists the catalogue orders under a warranty claim. A higher area may set it.
	ClaimOrders func(r *ui.Request, claim string) (ui.Table, error)
}

// New builds the services.
func New(below *workshop.Area) *Area {
	a := &Area{Area: below}
	a.Cases = casework.New(casework.Config{
		DB: a.DB, Log: a.Log, Model: a.Model, Submit: a.Submit, Attachments: a.Attachments, Visits: a.Visits,
		AccountName: a.Auth.Name,
	})
	a.Oversight = oversight.New(a.DB, a.Log, a.Model, a.Jobs)
	a.Investigations = investigation.New(investigation.Config{DB: a.DB, Log: a.Log, Model: a.Model, Jobs: a.Jobs})
	a.OrderPanels = append(a.OrderPanels, a.orderClaims)
	return a
}
