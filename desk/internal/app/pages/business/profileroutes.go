package business

import (
	"github.com/milepost-log/milepost/desk/internal/customerdata/factimport"
	"github.com/milepost-log/milepost/desk/internal/customerdata/identity"
	"github.com/milepost-log/milepost/desk/internal/customerdata/profiles"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/customers"
)

// ProfilePages serves customers' profiles and consents, the import of facts, and the review of matches.
type ProfilePages struct {
	Pages
	Customers *customers.Service
	Imports   *factimport.Service
	Identity  *identity.Service
	Profiles  *profiles.Service
	Log       *logclient.Client
}

// Routes returns the routes of the staff site.
func (p ProfilePages) Routes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /profiles/{customer}", authz.ViewProfiles, p.showProfile),
		ui.Handle("GET /profiles/{customer}/consent", authz.EditCustomers, show(consentPage{p})),
		ui.Handle("POST /profiles/{customer}/consent", authz.EditCustomers, post(consentPage{p})),
		ui.Handle("GET /facts", authz.UseFunction, show(importsPage{p})),
		ui.Handle("POST /facts", authz.UseFunction, post(importsPage{p})).WithUploads(maxUpload),
		ui.Handle("GET /facts/{kind}", authz.UseFunction, p.listFacts),
		ui.Handle("GET /matches", authz.MergeCustomers, p.listReviews),
		ui.Handle("GET /matches/{customer}", authz.MergeCustomers, show(mergesPage{p})),
		ui.Handle("POST /matches/{customer}", authz.MergeCustomers, post(mergesPage{p})),
		ui.Handle("GET /matches/{customer}/{other}", authz.MergeCustomers, show(comparisonPage{p})),
		ui.Handle("POST /matches/{customer}/{other}", authz.MergeCustomers, post(comparisonPage{p})),
	}
}

// PortalRoutes returns the routes of the portal.
func (p ProfilePages) PortalRoutes() []ui.Route {
	return []ui.Route{
		ui.Handle("GET /consent", authz.UsePortal, show(consentPage{p})),
		ui.Handle("POST /consent", authz.UsePortal, post(consentPage{p})),
	}
}

func pathCustomer(r *ui.Request) int64 { return wholeNumber(r.PathValue("customer")) }
