package demo

import (
	"flag"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// unlinked lists the pages that the walk would not find, by the role that opens them.
var unlinked = map[string][]string{
	"reception": {
		"/search?q=clio", "/search?q=zzzz", "/no-such-page", "/parts/warranty", "/orders?stage=waiting", "/orders?stage=finished",
		"/orders?stage=not_invoiced",
	},
	"inspector":    {"/follow-ups"},
	"fleet_client": {"/search?q=filter"},
}

// notWalked matches the routes that are no pages, and the pages that need a secret from a mail or a provider. The
// browser tests of their features inspect those pages.
var notWalked = regexp.MustCompile(
	`(/brand\.|/search/suggestions|/orders/parts|/session|/calendar\.ics|/key|/file|/papers/|/documents/|/join|/reset|/sso|/unsubscribe)`)

// foundPage is a page that a role can reach by following links.
type foundPage struct {
	path, kind string
	shapes     []string
}

var identifier = regexp.MustCompile(`/[^/]*\d[^/]*|(/flows)/.+`)

// kindOf returns a key that the pages of different objects of one kind share.
func kindOf(link *url.URL) string {
	kind := identifier.ReplaceAllString(link.Path, "$1/*")
	for _, name := range []string{"table", "tab", "view", "go", "book"} {
		if link.Query().Has(name) {
			kind += "?" + name + "=" + link.Query().Get(name)
		}
	}
	return kind
}

// shapesOf describes each kind of element on a page by its own and its parent's name and class.
func shapesOf(document *html.Node) (shapes []string) {
	describe := func(node *html.Node) string {
		for _, attribute := range node.Attr {
			if attribute.Key == "class" {
				return node.Data + "." + attribute.Val
			}
		}
		return node.Data
	}
	for node := range document.Descendants() {
		if node.Type == html.ElementNode {
			shapes = append(shapes, describe(node.Parent)+" > "+describe(node))
		}
	}
	return shapes
}

// walk follows the links from some paths on the visitor's current site, and returns one page of each kind, and any
// other that has something new on it. It tries up to three objects of a kind, because they have different links.
func (v *visitor) walk(paths []string, requested func(*http.Request)) (pages []foundPage) {
	const objectsOfAKind = 3
	tried, queued, shapes := map[string]int{}, map[string]bool{}, map[string]bool{}
	for _, path := range paths {
		queued[path] = true
	}
	for starts := len(paths); len(paths) > 0; paths, starts = paths[1:], starts-1 {
		response, err := v.client.Get(v.site + paths[0])
		desktest.Must(v.t, err)
		body, err := io.ReadAll(response.Body)
		response.Body.Close()
		desktest.Must(v.t, err)
		for request := response; request != nil; request = request.Request.Response {
			requested(request.Request)
		}
		if response.StatusCode != http.StatusOK && starts <= 0 {
			v.t.Errorf("a link leads to %s: %s", paths[0], response.Status)
		}
		if !strings.Contains(string(body), `href="/desk.css"`) { // a download or a report
			continue
		}
		page := desktest.NewPage(v.t, "text/html", string(body))
		page.Path = paths[0]
		if starts > 0 { // each starting point leads to its own objects
			clear(tried)
		}
		for _, address := range page.WantTranslated().Links() {
			link, err := response.Request.URL.Parse(address)
			desktest.Must(v.t, err)
			if target := link.RequestURI(); "http://"+link.Host == v.site && !queued[target] && tried[kindOf(link)] < objectsOfAKind {
				queued[target], tried[kindOf(link)] = true, tried[kindOf(link)]+1
				paths = append(paths, target)
			}
		}
		document, err := html.Parse(strings.NewReader(string(body)))
		desktest.Must(v.t, err)
		found := foundPage{response.Request.URL.RequestURI(), kindOf(response.Request.URL), shapesOf(document)}
		if add(shapes, append(found.shapes, found.kind)...) {
			pages = append(pages, found)
		}
	}
	return pages
}

// add adds values to a set, and reports whether any of them is new.
func add(set map[string]bool, values ...string) bool {
	before := len(set)
	for _, value := range values {
		set[value] = true
	}
	return len(set) > before
}

var exhaustive = flag.Bool("exhaustive", false, "open every page as every role, in English as well as German")

// testEveryPage requests every kind of page that each role can reach, in English. It then opens the pages in a browser,
// on both screens and in German, which has the longest words. To save time, it opens a kind of page again for another
// role only if the page has new elements, and runs axe-core only on pages with new elements.
//
// With the flag -exhaustive, it opens every role's pages in both languages, and runs axe-core on every kind of page.
func testEveryPage(t *testing.T, w *world, v *visitor) {
	browsers := map[i18n.Language]*desktest.Browser{"de": desktest.NewBrowser(t)}
	if *exhaustive {
		browsers[i18n.English] = desktest.NewBrowser(t)
	}
	for language, b := range browsers {
		b.SetLanguage(language)
	}
	routes := newRouteCoverage(w)
	kinds, shapes, opened, audited, heaviest := map[string]bool{}, map[string]bool{}, 0, 0, 0
	visit := func(name string, starts []string) {
		for _, page := range v.walk(starts, routes.add) {
			newKind, newShapes := add(kinds, page.kind), add(shapes, page.shapes...)
			if !newKind && !newShapes && !*exhaustive {
				continue
			}
			for language, b := range browsers {
				label := name + "-" + string(language) + regexp.MustCompile(`\W+`).ReplaceAllString(page.path, "-")
				b.Open(v.site + page.path)
				if got := b.Eval("document.documentElement.lang"); got != string(language) {
					t.Fatalf("%s has the language %s", label, got)
				}
				if language == "de" && (newShapes || newKind && *exhaustive) {
					b.InspectBothThemes(label)
					audited++
				} else {
					b.CheckLayout(label)
				}
				weight := b.Weight()
				if weight >= desktest.MaxPageWeight {
					t.Errorf("%s weighs %d bytes", label, weight)
				}
				opened, heaviest = opened+1, max(heaviest, weight)
			}
		}
		t.Logf("after %s: %d pages opened and %d audited; the heaviest has %d bytes", name, opened, audited, heaviest)
	}

	browsers["de"].Open(v.chooser)
	browsers["de"].InspectBothThemes("demo")
	for _, site := range []*url.URL{w.desks[garage].URL, w.desks[garage].PortalURL} {
		v.site = site.String()
		visit("visitor", []string{"/signin"})
	}
	for _, r := range slices.Concat(roles, functionRoles()) {
		v.as(r.ID)
		for _, b := range browsers {
			b.Open(v.chooser + "/as/" + r.ID)
			b.CheckLayout(r.ID)
		}
		visit(r.ID, append([]string{r.home, "/"}, unlinked[r.ID]...))
	}
	if missed := slices.DeleteFunc(routes.missed(), notWalked.MatchString); len(missed) > 0 {
		t.Errorf("the walk missed the routes %q", missed)
	}
}

// routeCoverage tracks which GET routes of the two sites have been requested.
type routeCoverage struct {
	sites     map[string]*http.ServeMux // by host
	names     map[string]string         // "desk" or "portal", by host
	remaining map[string]bool
}

func newRouteCoverage(w *world) routeCoverage {
	c := routeCoverage{map[string]*http.ServeMux{}, map[string]string{}, map[string]bool{}}
	addSite := func(name string, address *url.URL, routes []ui.Route) {
		c.sites[address.Host], c.names[address.Host] = http.NewServeMux(), name
		for _, route := range routes {
			if path, ok := strings.CutPrefix(route.Pattern, "GET "); ok && !strings.HasPrefix(path, "/api/") {
				c.sites[address.Host].Handle(path, http.NotFoundHandler())
				c.remaining[name+" "+path] = true
			}
		}
	}
	for _, desk := range w.desks {
		if addSite("desk", desk.URL, desk.Routes()); desk.PortalURL != nil {
			addSite("portal", desk.PortalURL, desk.PortalRoutes())
		}
	}
	return c
}

func (c routeCoverage) add(request *http.Request) {
	_, pattern := c.sites[request.URL.Host].Handler(request)
	delete(c.remaining, c.names[request.URL.Host]+" "+pattern)
}

func (c routeCoverage) missed() []string { return slices.Sorted(maps.Keys(c.remaining)) }
