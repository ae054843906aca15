package ui

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// MenuItem is an entry in the main menu, or a tab of one of its sections. It is shown to users who have its permission.
type MenuItem struct {
	Position   int // items are sorted by this number within their group
	Group      MenuGroup
	Section    string // matches Page.Section
	Icon       string // a name from icons.go; tabs have none
	Label      i18n.Message
	URL        string
	Permission authz.Permission
	Kinds      []string // limits the item to these kinds of member; optional
}

// MenuGroup is a heading in the main menu.
type MenuGroup int

// The groups, in the order of the menu.
const (
	GroupWork MenuGroup = iota // has no heading
	GroupTrade
	GroupData
	GroupOther
)

var groupLabels = map[MenuGroup]i18n.Message{
	GroupTrade: i18n.M("layout.group.trade"), GroupData: i18n.M("layout.group.data"), GroupOther: i18n.M("layout.group.other"),
}

// Frame holds the parts of the layout that depend on stored data. All fields are optional.
type Frame struct {
	Brand      Brand
	SearchHint i18n.Message // placeholder of the header's search field, which is absent without one
	Status     Cell         // badge in the header
}

// Brand is how the host presents itself. All fields are optional.
type Brand struct {
	Name                   string // replaces the legal name
	LogoURL, StylesheetURL string
	Phone, Hours           string
}

// Link is a tab or another link that may lead to the current page.
type Link struct {
	Label   i18n.Message
	URL     string
	Icon    string
	Current bool
}

// Tabs is the data of the "tabs" template.
type Tabs struct {
	Label i18n.Message // names the navigation for screen readers
	Links []Link
}

// menuSection is a group of the main menu as one user sees it.
type menuSection struct {
	Label i18n.Message
	Links []Link
}

// bottomBarItems is the number of menu items that a phone shows beside the button for the whole menu.
const bottomBarItems = 4

// permitted returns the items that the user may open, in order.
func (r *Request) permitted(items []MenuItem) []MenuItem {
	items = slices.DeleteFunc(slices.Clone(items), func(item MenuItem) bool {
		return !r.Principal.Can(item.Permission) || item.Kinds != nil && !r.HostIs(item.Kinds...)
	})
	slices.SortStableFunc(items, func(a, b MenuItem) int {
		return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Position, b.Position))
	})
	return items
}

// menu returns the user's main menu, and its first items for the bottom bar of a phone.
func (r *Request) menu(current string) (groups []menuSection, bottomBar []Link) {
	items := r.permitted(r.server.Menu)
	for i, item := range items {
		if i == 0 || item.Group != items[i-1].Group {
			groups = append(groups, menuSection{Label: groupLabels[item.Group]})
		}
		link, group := Link{item.Label, item.URL, item.Icon, item.Section == current}, &groups[len(groups)-1]
		group.Links = append(group.Links, link)
		if i < bottomBarItems {
			bottomBar = append(bottomBar, link)
		}
	}
	return groups, bottomBar
}

// sectionTabs returns the section and its tabs if the requested page is a tab. Any feature can add a tab to any section.
func (r *Request) sectionTabs() (section string, tabs Tabs) {
	items := r.permitted(r.server.Tabs)
	current := slices.IndexFunc(items, func(item MenuItem) bool { return item.URL == r.URL.Path })
	if current < 0 {
		return "", Tabs{}
	}
	section, tabs.Label = items[current].Section, i18n.M("layout.tabs")
	for i, item := range items {
		if item.Section == section {
			tabs.Links = append(tabs.Links, Link{Label: item.Label, URL: item.URL, Current: i == current})
		}
	}
	if len(tabs.Links) == 1 {
		return section, Tabs{}
	}
	return section, tabs
}
