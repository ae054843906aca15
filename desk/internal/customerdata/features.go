package customerdata

import (
	"context"
	"embed"
	"time"

	"github.com/milepost-log/milepost/desk/internal/customerdata/consent"
	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/customerdata/handovers"
	"github.com/milepost-log/milepost/desk/internal/customerdata/identity"
	"github.com/milepost-log/milepost/desk/internal/customerdata/profiles"
	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

var (
	//go:embed assets/facts
	factAssets embed.FS
	//go:embed assets/flows
	flowAssets embed.FS
	//go:embed assets/consent
	consentAssets embed.FS
	//go:embed assets/identity
	identityAssets embed.FS
	//go:embed assets/profiles
	profileAssets embed.FS
	//go:embed assets/segments
	segmentAssets embed.FS
)

// Facts is the data that business functions supply about customers, by file or through the API.
func Facts(a *Area) platform.Feature {
	const repeats = "it holds only digests, which prevent a repeated file from undoing an erasure"
	p := pages{a}
	return platform.Feature{
		Name:        "customerdata/facts",
		Permissions: []authz.Permission{authz.UseFunction},
		Assets:      factAssets,
		Staff: platform.Site{
			Tabs: []ui.MenuItem{
				{Position: 30, Section: "flows", Label: i18n.M("factimport.title"), URL: "/facts", Permission: authz.UseFunction},
				{Position: 40, Section: "flows", Label: i18n.M("parts.tokens"), URL: "/tokens", Permission: authz.UseFunction},
			},
			Routes: []ui.Route{
				ui.Handle("GET /facts", authz.UseFunction, ui.Show(importsPage{p})),
				ui.Handle("POST /facts", authz.UseFunction, ui.Post(importsPage{p})).WithUploads(2 * ui.MaxFileBytes),
				ui.Handle("GET /facts/{kind}", authz.UseFunction, p.listFacts),
			},
			Endpoints: factsAPI{a}.endpoints(),
		},
		Data: privacy.Data{
			Personal: []string{"facts"},
			Unexported: map[string]string{
				"function_customers":    "it is an index of exported facts",
				"fact_import_customers": "it is an index of exported facts",
			},
			Retained: map[string]string{"fact_imports": repeats, "imported_rows": repeats},
			Export:   facts.Export,
			Merge:    facts.Merge,
			Unmerge:  facts.Unmerge,
		},
	}
}

// Flows is the hand-over of facts between business functions and to other systems.
func Flows(a *Area) platform.Feature {
	p := pages{a}
	return platform.Feature{
		Name:   "customerdata/flows",
		Assets: flowAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 120, Group: ui.GroupData, Section: "flows", Icon: "exchange",
				Label: i18n.M("flows.title"), URL: "/flows", Permission: authz.UseFunction,
			}},
			Tabs: []ui.MenuItem{
				{Position: 10, Section: "flows", Label: i18n.M("flows.title"), URL: "/flows", Permission: authz.UseFunction},
				{Position: 20, Section: "flows", Label: i18n.M("flows.inbox"), URL: "/inbox", Permission: authz.UseFunction},
				{Position: 50, Section: "flows", Label: i18n.M("webhooks.title"), URL: "/webhooks", Permission: authz.ManageFlows},
			},
			Todos: []ui.TodoSource{p.noticeTodos},
			Routes: []ui.Route{
				ui.Handle("GET /flows", authz.UseFunction, p.listFlows),
				ui.Handle("GET /flows/{flow}", authz.UseFunction, ui.Show(flowPage{p})),
				ui.Handle("POST /flows/{flow}", authz.UseFunction, ui.Post(flowPage{p})),
				ui.Handle("GET /inbox", authz.UseFunction, ui.Show(inboxPage{p})),
				ui.Handle("POST /inbox", authz.UseFunction, ui.Post(inboxPage{p})),
				ui.Handle("GET /inbox/{delivery}", authz.UseFunction, p.showDelivery),
				ui.Handle("GET /inbox/{delivery}/file", authz.UseFunction, p.downloadDelivery),
				ui.Handle("GET /webhooks", authz.ManageFlows, ui.Show(webhooksPage{pages: p})),
				ui.Handle("POST /webhooks", authz.ManageFlows, ui.Post(webhooksPage{pages: p})),
			},
		},
		Portal: platform.Site{
			Tabs: []ui.MenuItem{{
				Position: 50, Section: "settings",
				Label: i18n.M("sharing.title"), URL: "/sharing", Permission: authz.UsePortal,
			}},
			Routes: []ui.Route{
				ui.Handle("GET /sharing", authz.UsePortal, ui.Show(sharingPage{p})),
				ui.Handle("POST /sharing", authz.UsePortal, ui.Post(sharingPage{p})),
			},
		},
		Tasks: []jobs.Task{{Name: "flows", Every: time.Minute, Run: func(ctx context.Context) error {
			return a.DB.Update(ctx, a.Handovers.RunSchedule)
		}}},
		Data: privacy.Data{
			Impersonal: []string{"flows", "deliveries", "delivery_batches"},
			Personal:   []string{"disclosures"},
			Unexported: map[string]string{"delivery_rows": "it only refers to exported facts"},
			Retained: map[string]string{
				"deletion_notices": "recipients must still confirm the deletion, and a notice holds only the customer's number",
			},
			Erase:   func(tx *store.Tx, c privacy.Customer) error { return handovers.Erase(tx, c.ID) },
			Export:  handovers.ExportDisclosures,
			Merge:   handovers.Merge,
			Unmerge: handovers.Unmerge,
		},
	}
}

// Consent is each customer's decisions on the use of their data.
func Consent(a *Area) platform.Feature {
	page := consentPage{pages{a}}
	return platform.Feature{
		Name:   "customerdata/consent",
		Assets: consentAssets,
		Staff: platform.Site{Routes: []ui.Route{
			ui.Handle("GET /profiles/{customer}/consent", authz.EditCustomers, ui.Show(page)),
			ui.Handle("POST /profiles/{customer}/consent", authz.EditCustomers, ui.Post(page)),
		}},
		Portal: platform.Site{
			Tabs: []ui.MenuItem{{
				Position: 40, Section: "settings",
				Label: i18n.M("consent.title"), URL: "/consent", Permission: authz.UsePortal,
			}},
			Routes: []ui.Route{
				ui.Handle("GET /consent", authz.UsePortal, ui.Show(page)),
				ui.Handle("POST /consent", authz.UsePortal, ui.Post(page)),
			},
		},
		Data: privacy.Data{
			Personal:   []string{"consents"},
			Unexported: map[string]string{"unmerged_consents": "it only lets staff undo a merge"},
			Export:     consent.Export,
			Merge:      a.Consent.Merge,
			Unmerge:    consent.Unmerge,
		},
	}
}

// Identity is the matching and merging of customer records.
func Identity(a *Area) platform.Feature {
	p := pages{a}
	return platform.Feature{
		Name:        "customerdata/identity",
		Permissions: []authz.Permission{identity.MergeCustomers},
		Assets:      identityAssets,
		Staff: platform.Site{
			Tabs: []ui.MenuItem{{
				Position: 40, Section: "customers", Label: i18n.M("identity.title"), URL: "/matches", Permission: identity.MergeCustomers,
			}},
			Todos: []ui.TodoSource{p.reviewTodos},
			Routes: []ui.Route{
				ui.Handle("GET /matches", identity.MergeCustomers, p.listReviews),
				ui.Handle("GET /matches/{customer}", identity.MergeCustomers, ui.Show(mergesPage{p})),
				ui.Handle("POST /matches/{customer}", identity.MergeCustomers, ui.Post(mergesPage{p})),
				ui.Handle("GET /matches/{customer}/{other}", identity.MergeCustomers, ui.Show(comparisonPage{p})),
				ui.Handle("POST /matches/{customer}/{other}", identity.MergeCustomers, ui.Post(comparisonPage{p})),
			},
		},
		Data: privacy.Data{
			Personal: []string{"customer_identifiers"},
			Unexported: map[string]string{
				"merges": "it only lets staff undo a merge", "match_reviews": "a possible match may be another person",
			},
			Export: identity.Export,
		},
	}
}

// Profiles is the page that shows everything about one customer.
func Profiles(a *Area) platform.Feature {
	return platform.Feature{
		Name:        "customerdata/profiles",
		Permissions: []authz.Permission{profiles.ViewProfiles},
		Assets:      profileAssets,
		Staff: platform.Site{Routes: []ui.Route{
			ui.Handle("GET /profiles/{customer}", profiles.ViewProfiles, pages{a}.showProfile),
		}},
	}
}

// Segments is the selection of customers, and the campaigns that address them.
func Segments(a *Area) platform.Feature {
	p := pages{a}
	return platform.Feature{
		Name:   "customerdata/segments",
		Assets: segmentAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 130, Group: ui.GroupData, Section: "segments", Icon: "filter",
				Label: i18n.M("segments.title"), URL: "/segments", Permission: authz.UseFunction,
			}},
			Routes: []ui.Route{
				ui.Handle("GET /segments", authz.UseFunction, p.listSegments),
				ui.Handle("GET /segments/new", authz.UseFunction, ui.Show(segmentEditor{p})),
				ui.Handle("POST /segments/new", authz.UseFunction, ui.Post(segmentEditor{p})),
				ui.Handle("GET /segments/{segment}", authz.UseFunction, ui.Show(segmentPage{p})),
				ui.Handle("POST /segments/{segment}", authz.UseFunction, ui.Post(segmentPage{p})),
				ui.Handle("GET /segments/{segment}/edit", authz.UseFunction, ui.Show(segmentEditor{p})),
				ui.Handle("POST /segments/{segment}/edit", authz.UseFunction, ui.Post(segmentEditor{p})),
				ui.Handle("GET /segments/{segment}/file", authz.UseFunction, p.downloadSegment),
				ui.Handle("GET /campaigns/{segmentcampaign}", authz.UseFunction, ui.Show(campaignPage{p})),
				ui.Handle("POST /campaigns/{segmentcampaign}", authz.UseFunction, ui.Post(campaignPage{p})),
				ui.Handle("GET /campaigns/{segmentcampaign}/file", authz.UseFunction, p.downloadCampaign),
			},
		},
		Data: privacy.Data{
			Impersonal: []string{"segments", "segment_campaigns", "log_facts"},
			Personal:   []string{"campaign_members"},
			Export: func(e *privacy.Export) error {
				return e.CustomerRows("campaigns", `SELECT name, function, purpose, sent AS date,
						iif(control, 'control group', 'contacted') AS "group"
					FROM campaign_members JOIN segment_campaigns ON id = campaign WHERE customer = ? ORDER BY id`)
			},
		},
	}
}
