package cases

import (
	"embed"

	"github.com/milepost-log/milepost/desk/internal/cases/casework"
	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

var (
	//go:embed assets/cases
	caseAssets embed.FS
	//go:embed assets/oversight
	oversightAssets embed.FS
)

// Casework is the handling of claims, corrections and disputes. The cases themselves are on the log.
func Casework(a *Area) platform.Feature {
	return platform.Feature{
		Name:        "cases/casework",
		Permissions: []authz.Permission{authz.ViewCases, casework.HandleCases, authz.OpenCases},
		Assets:      caseAssets,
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
	}
}
