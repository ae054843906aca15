package app

import (
	"context"

	"github.com/milepost-log/milepost/desk/internal/cases/casework"
	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/status"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/desk/internal/workshop/visits"
)

// Services holds the components of a desk, for commands and tests.
type Services struct {
	DB          *store.DB
	Log         *logclient.Client
	Jobs        *jobs.Queue
	Model       *readmodel.Model
	Attachments *attachments.Service
	Submit      *submit.Service

	MemberServices

	Auth      *auth.Service
	Customers *customers.Service
	Vehicles  *vehicles.Service
	Visits    *visits.Service
	Cases     *casework.Service
	Status    *status.Service
}

// buildServices creates every component other than DB and Log.
func (d *Desk) buildServices(logOrigin string) {
	d.Jobs = jobs.New(d.DB, d.cfg.Log)
	d.buildPortalInfrastructure(logOrigin)
	d.Attachments = attachments.New(d.DB, d.Log, d.Jobs)
	d.Auth = auth.New(auth.Config{DB: d.DB, Directory: d.Log, Member: d.cfg.Member, LogOrigin: logOrigin, URL: d.URL})
	d.Model = readmodel.New(readmodel.Config{
		DB: d.DB, Log: d.Log, Logger: d.cfg.Log, OnVehicle: publishVehicleChange,
		OnCampaign: func(tx *store.Tx, number string) error { return d.Recalls.NoteChange(tx, number) },
		OnErasure: func(tx *store.Tx, erasure readmodel.Erasure) error {
			return attachments.Erase(tx, erasure.Record, erasure.Digest)
		},
	})
	d.Submit = submit.New(submit.Config{
		DB: d.DB, Log: d.Log, Jobs: d.Jobs, Attachments: d.Attachments, Origin: logOrigin, Signer: d.Auth.Signer,
		OnAccepted: func(vehicle string) {
			d.Model.Invalidate(vehicle)
			d.Model.Wake()
		},
	})
	d.Customers = customers.New(customers.Config{
		DB: d.DB, OnErase: eraseFromDrafts,
		OnDelete: d.propagateErasure,
	})
	d.Vehicles = vehicles.New(vehicles.Config{
		DB: d.DB, Log: d.Log, Model: d.Model, Submit: d.Submit, Attachments: d.Attachments,
		Website: d.cfg.Cluster.Website,
	})
	d.Visits = &visits.Service{
		DB: d.DB, Log: d.Log, Model: d.Model, Submit: d.Submit, Attachments: d.Attachments, Customers: d.Customers,
		ClientSigner: d.clientSigner,
	}
	d.Visits.HandleJobs(d.Jobs)
	d.buildMemberServices(logOrigin)
	d.Cases = casework.New(casework.Config{
		DB: d.DB, Log: d.Log, Model: d.Model, Submit: d.Submit, Attachments: d.Attachments, Visits: d.Visits,
		AccountName: d.Auth.Name,
	})
	d.Status = status.New(status.Config{DB: d.DB, Jobs: d.Jobs, Log: d.Log, Cluster: d.cfg.Cluster})
}

// clientSigner returns the account of the portal's key, or the zero principal while that key is not registered.
func (d *Desk) clientSigner(ctx context.Context) (authz.Principal, error) {
	setup, err := d.PortalAuth.PortalKey(ctx)
	if err != nil || setup.KeyMissing {
		return authz.Principal{}, err
	}
	return authz.Principal{Account: setup.Account, Role: authz.PortalKey}, nil
}
