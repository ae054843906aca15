package platform

import (
	"cmp"
	"io/fs"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/api"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// Feature declares everything that a feature adds to the desk. All fields but Name are optional.
type Feature struct {
	Name        string // AREA/FEATURE
	Permissions []authz.Permission
	// Assets holds the feature's messages (*.toml) and templates (*.html); see i18n.Load and ui.Config.
	Assets        fs.FS
	Staff, Portal Site
	Tasks         []jobs.Task
	Data          privacy.Data
}

// Site is a feature's share of the staff site or the portal.
type Site struct {
	Menu      []ui.MenuItem
	Tabs      []ui.MenuItem // pages that appear as tabs of a section of the menu
	Routes    []ui.Route
	Endpoints []api.Endpoint
	Finders   []ui.Finder // kinds of object in the header's search

	// These contribute to the home page.
	Todos  []ui.TodoSource
	Boards []ui.BoardSource
	Setup  []ui.SetupSource
}

// Combine merges the features' shares of one site.
func Combine(features []Feature, share func(Feature) Site) (all Site) {
	for _, feature := range features {
		site := share(feature)
		all.Menu = append(all.Menu, site.Menu...)
		all.Tabs = append(all.Tabs, site.Tabs...)
		all.Routes = append(all.Routes, site.Routes...)
		all.Endpoints = append(all.Endpoints, site.Endpoints...)
		all.Finders = append(all.Finders, site.Finders...)
		all.Todos = append(all.Todos, site.Todos...)
		all.Boards = append(all.Boards, site.Boards...)
		all.Setup = append(all.Setup, site.Setup...)
	}
	slices.SortStableFunc(all.Finders, func(a, b ui.Finder) int { return cmp.Compare(a.Position, b.Position) })
	return all
}
