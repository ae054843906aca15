package cases

import (
	"embed"
	"time"

	"github.com/milepost-log/milepost/desk/internal/cases/casework"
	"github.com/milepost-log/milepost/desk/internal/cases/investigation"
	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

var (
	//go:embed assets/cases
	caseAssets embed.FS
	//go:embed assets/oversight
	oversightAssets embed.FS
	//go:embed assets/investigations
	investigationAssets embed.FS
)

// Casework is the handling of claims, corrections and disputes. The cases themselves are on the log.
func Casework(a *Area) platform.Feature {
	return platform.Feature{
		Name:        "cases/casework",
		Permissions: []authz.Permission{authz.ViewCases, casework.HandleCases, authz.OpenCases},
		Assets:      caseAssets,
		Tasks:       []jobs.Task{{Name: "claims", Every: 5 * time.Second, Run: a.Cases.ReadClaims}},
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 60, Section: "cases", Icon: "shield",
				Label: i18n.M("menu.cases"), URL: "/cases", Permission: authz.ViewCases,
			}},
			Routes:  casePages{a}.routes(),
			Finders: []ui.Finder{{Position: 50, Name: "cases", Title: allCases.Label, Permission: authz.ViewCases, Find: a.find}},
			Todos:   []ui.TodoSource{a.todos},
			Boards:  []ui.BoardSource{a.board},
		},
	}
}

// Oversight is the statistics on members, for auditors.
func Oversight(a *Area) platform.Feature {
	return platform.Feature{
		Name:   "cases/oversight",
		Assets: oversightAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 50, Section: "members", Icon: "chart",
				Label: i18n.M("menu.members"), URL: "/members", Permission: authz.ViewReports, Kinds: []string{"AUD"},
			}},
			Routes: oversightPages{a}.routes(),
		},
		Data: privacy.Data{Impersonal: []string{"member_figures"}},
	}
}

// Investigations checks uploaded lists of vehicles, for insurers and auditors.
func Investigations(a *Area) platform.Feature {
	const unlinked = "an analyst's claim references and notes belong to no customer, and are deleted with the investigation"
	pages := investigationPages{a}
	return platform.Feature{
		Name:        "cases/investigations",
		Permissions: []authz.Permission{investigation.View, investigation.Conduct},
		Assets:      investigationAssets,
		Staff: platform.Site{
			Menu: []ui.MenuItem{{
				Position: 45, Section: "investigations", Icon: "filter", Label: allInvestigations.Label,
				URL: allInvestigations.URL, Permission: investigation.View, Kinds: []string{"INS", "AUD"},
			}},
			Routes: pages.routes(),
			Finders: []ui.Finder{
				{Position: 51, Name: "findings", Title: i18n.M("investigation.listed"), Permission: investigation.View,
					Find: pages.findVehicles},
				{Position: 52, Name: "investigations", Title: allInvestigations.Label, Permission: investigation.View,
					Find: pages.findLists},
			},
			Todos: []ui.TodoSource{pages.todos},
		},
		Tasks: []jobs.Task{{Name: "investigations", Every: time.Minute, Run: a.Investigations.CheckRights}},
		Data: privacy.Data{
			Impersonal: []string{"investigations", "investigation_counts"},
			Retained: map[string]string{
				"investigation_vehicles": unlinked, "investigation_references": unlinked, "investigation_notes": unlinked,
			},
		},
	}
}
