package app

import (
	"errors"

	"github.com/milepost-log/milepost/desk/internal/cases/oversight"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/register/imports"
	"github.com/milepost-log/milepost/desk/internal/register/recalls"
	"github.com/milepost-log/milepost/desk/internal/register/recording"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// MemberServices holds the services for work other than repair orders and cases.
type MemberServices struct {
	Records   *recording.Service
	Recalls   *recalls.Service
	Imports   *imports.Service
	Oversight *oversight.Service
}

func (d *Desk) buildMemberServices(logOrigin string) {
	d.Recalls = recalls.New(d.DB, d.Log, d.Jobs)
	d.Records = &recording.Service{
		DB: d.DB, Log: d.Log, Model: d.Model, Submit: d.Submit, Attachments: d.Attachments, Customers: d.Customers,
		Vehicles: d.Vehicles, Recalls: d.Recalls, Website: d.cfg.Cluster.Website,
	}
	d.Imports = &imports.Service{DB: d.DB, Log: d.Log, Submit: d.Submit, Origin: logOrigin, Signer: d.Auth.Signer}
	d.Oversight = oversight.New(d.DB, d.Log, d.Model, d.Jobs)
}

// eraseFromDrafts removes an erased customer's details from unsigned forms.
func eraseFromDrafts(tx *store.Tx, customer customers.Contact, vins []string) error {
	return errors.Join(visits.EraseContactDetails(tx, customer, vins), recording.EraseDrafts(tx, vins))
}
