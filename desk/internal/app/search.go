package app

import (
	"embed"
	"errors"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/platform"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
)

//go:embed assets/search
var searchAssets embed.FS

const (
	maxQuery           = 120 // characters
	minSuggestionQuery = 2
	maxSuggestions     = 3 // of each kind
)

// search serves the header's search field on both sites, with the finders that the features declare.
func search(d *Desk) platform.Feature {
	routes := func(site *platform.Site) []ui.Route {
		p := searchPages{d, site}
		return []ui.Route{
			ui.Handle("GET /search", authz.ViewVehicles, p.show),
			ui.Handle("GET /search/suggestions", authz.ViewVehicles, p.suggest).ForScript(),
		}
	}
	return platform.Feature{
		Name: "app/search", Assets: searchAssets,
		Staff: platform.Site{Routes: routes(&d.staff)}, Portal: platform.Site{Routes: routes(&d.portal)},
	}
}

type searchPages struct {
	*Desk
	site *platform.Site
}

// searchResult holds the hits of one finder.
type searchResult struct {
	Title i18n.Message
	ui.List[ui.Hit]
}

type searchView struct {
	Query                          string
	Results                        []searchResult
	Behind, InvalidVIN, CanCheckIn bool
}

func searchQuery(r *ui.Request) (string, error) {
	query := strings.Join(strings.Fields(r.FormValue("q")), " ")
	if !form.IsText(query, maxQuery) {
		return "", form.Errors{"q": i18n.M("search.invalid", "limit", maxQuery)}
	}
	return query, nil
}

// find returns the results that are not empty. Those with an exact hit come first.
func (p searchPages) find(r *ui.Request, query string) (results []searchResult, err error) {
	var inexact []searchResult
	for _, finder := range p.site.Finders {
		if query == "" || !r.Principal.Can(finder.Permission) {
			continue
		}
		page, err := finder.Find(r, query, r.FormValue(finder.Name))
		if _, unsuitable := errors.AsType[form.Errors](err); unsuitable {
			continue // no object of this kind can have such a name
		}
		if err != nil {
			return nil, err
		}
		result := searchResult{finder.Title, ui.NewList(r, finder.Name, page)}
		if slices.ContainsFunc(page.Items, func(hit ui.Hit) bool { return hit.Exact }) {
			results = append(results, result)
		} else if len(page.Items) > 0 || result.Pager != (ui.Pager{}) {
			inexact = append(inexact, result)
		}
	}
	return append(results, inexact...), nil
}

func (p searchPages) show(r *ui.Request) error {
	query, err := searchQuery(r)
	if err != nil {
		return err
	}
	results, err := p.find(r, query)
	if err != nil {
		return err
	}
	behind := p.Vehicles.Behind()
	if target := obviousTarget(r, query, results, behind); target != "" {
		return r.Redirect(target)
	}
	const vinLength = 17
	return r.Render(http.StatusOK, r.Page("search-results", "", i18n.M("layout.search")), searchView{
		Query: query, Results: results, Behind: behind,
		InvalidVIN: len(query) >= vinLength && !strings.ContainsAny(query, " @") && r.Principal.Role.IsStaff(),
		CanCheckIn: r.Principal.Can(authz.EnterVisits) && r.HostIs("DLR"),
	})
}

// obviousTarget returns the page that a search can open directly, if there is no doubt about it.
func obviousTarget(r *ui.Request, query string, results []searchResult, behind bool) string {
	var all, exact []string
	for _, result := range results {
		if result.Pager.First != "" {
			return ""
		}
		for _, hit := range result.Items {
			if !hit.Related {
				all = append(all, hit.URL)
			}
			if hit.Exact {
				exact = append(exact, hit.URL)
			}
		}
	}
	// A name or number can look like a valid VIN, so an unknown VIN is tried last.
	switch vin, err := authz.VehicleID(query); {
	case len(exact) == 1:
		return exact[0]
	case len(all) == 1 && !behind:
		return all[0]
	case len(all) == 0 && err == nil && r.Principal.Client == 0:
		return vehicles.Path(vin)
	}
	return ""
}

// suggestion is an option of the search field.
type suggestion struct {
	URL    string `json:"url"`
	Plate  string `json:"plate"`
	Text   string `json:"text"`
	Detail string `json:"detail"`
	Kind   string `json:"kind"`
}

func (p searchPages) suggest(r *ui.Request) error {
	response := struct {
		Suggestions []suggestion `json:"suggestions"`
		Summary     string       `json:"summary"` // for screen readers
	}{Suggestions: []suggestion{}}
	query, err := searchQuery(r)
	if err != nil || utf8.RuneCountInString(query) < minSuggestionQuery {
		return r.JSON(response)
	}
	results, err := p.find(r, query)
	if err != nil {
		return err
	}
	text := r.Printer.Text
	for _, result := range results {
		for i, hit := range result.Items[:min(len(result.Items), maxSuggestions)] {
			response.Suggestions = append(response.Suggestions,
				suggestion{hit.URL, hit.Plate, text(hit.Text), text(hit.Detail), text(result.Title)})
			if i == 0 && hit.Shortcut.URL != "" && (hit.Exact || len(result.Items) == 1) {
				response.Suggestions = append(response.Suggestions,
					suggestion{URL: hit.Shortcut.URL, Plate: hit.Plate, Text: text(hit.Shortcut.Label)})
			}
		}
	}
	response.Summary = r.Printer.T("search.suggestions", "count", len(response.Suggestions))
	return r.JSON(response)
}
