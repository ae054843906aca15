package platform

import (
	"io/fs"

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
	Todos     []ui.TodoSource // contributions to the home page's list of things that await the user
}
