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
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

// unlinked lists the pages to which no link leads, by the role that opens them.
var unlinked = map[string][]string{
	"reception":    {"/search?q=clio", "/search?q=zzzz", "/no-such-page"},
	"inspector":    {"/follow-ups"},
	"fleet_client": {"/search?q=filter"},
}

// needSecret lists the routes that the walk cannot reach, because they need a code from a mail, another program or a
// form. The tests of their features inspect those that are pages.
var needSecret = []string{}

// foundPage is a page that a role can reach by following links.
type foundPage struct {
	path   string
	shapes []string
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
func shapesOf(kind string, document *html.Node) (shapes []string) {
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
	return append(shapes, kind)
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
		found := foundPage{response.Request.URL.RequestURI(), shapesOf(kindOf(response.Request.URL), document)}
		if addShapes(shapes, found) {
			pages = append(pages, found)
		}
	}
	return pages
}

// addShapes reports whether a page has anything that the earlier pages lack.
func addShapes(known map[string]bool, page foundPage) bool {
	before := len(known)
	for _, shape := range page.shapes {
		known[shape] = true
	}
	return len(known) > before
}

var everyRole = flag.Bool("every-role", false, "also open the pages that look like one that another role has opened")

// testEveryPage requests every kind of page that each role can reach. It opens each in a browser, on both screens and
// in German, which has the longest words. A page with anything that no role has met yet is also audited in English, in
// both themes. Without the flag -every-role, only such pages and each role's first page are opened.
func testEveryPage(t *testing.T, w *world, v *visitor) {
	english, german := desktest.NewBrowser(t), desktest.NewBrowser(t)
	german.SetLanguage("de")
	routes := newRouteCoverage(w)
	known, opened, audited, heaviest := map[string]bool{}, 0, 0, 0
	visit := func(name string, starts []string) {
		for i, page := range v.walk(starts, routes.add) {
			isNew := addShapes(known, page)
			if !isNew && i > 0 && !*everyRole {
				continue
			}
			german.Open(v.site + page.path)
			for _, screen := range []desktest.Screen{desktest.PhoneScreen, desktest.LaptopScreen} {
				german.Resize(screen)
				german.CheckLayout(name + " in German on " + page.path)
			}
			weight := german.Weight()
			if weight >= desktest.MaxPageWeight {
				t.Errorf("%s weighs %d bytes for %s", page.path, weight, name)
			}
			if opened, heaviest = opened+1, max(heaviest, weight); isNew {
				audited++
				english.Open(v.site + page.path)
				english.InspectBothThemes(name + regexp.MustCompile(`\W+`).ReplaceAllString(page.path, "-"))
			}
		}
		t.Logf("after %s: %d pages opened and %d audited; the heaviest has %d bytes", name, opened, audited, heaviest)
	}

	for _, site := range []string{v.chooser, w.desks[garage].URL.String(), w.desks[garage].PortalURL.String()} {
		v.site = site
		if site == v.chooser {
			english.Open(site)
			english.InspectBothThemes("demo")
		} else {
			visit("visitor", []string{"/signin"})
		}
	}
	for _, r := range slices.Concat(roles, functionRoles()) {
		v.as(r.ID)
		english.Open(v.chooser + "/as/" + r.ID)
		german.Open(v.chooser + "/as/" + r.ID)
		if language := german.Eval("document.documentElement.lang"); language != "de" {
			t.Fatalf("%s has the language %s", r.ID, language)
		}
		visit(r.ID, append([]string{r.home, "/"}, unlinked[r.ID]...))
	}
	if missed := routes.missed(); !slices.Equal(missed, needSecret) {
		t.Errorf("the walk missed the routes\n%q\nbut should miss only\n%q", missed, needSecret)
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
	add := func(name string, address *url.URL, routes []ui.Route) {
		c.sites[address.Host], c.names[address.Host] = http.NewServeMux(), name
		for _, route := range routes {
			if path, ok := strings.CutPrefix(route.Pattern, "GET "); ok && !strings.HasPrefix(path, "/api/") {
				c.sites[address.Host].Handle(path, http.NotFoundHandler())
				c.remaining[name+" "+path] = true
			}
		}
	}
	for _, desk := range w.desks {
		if add("desk", desk.URL, desk.Routes()); desk.PortalURL != nil {
			add("portal", desk.PortalURL, desk.PortalRoutes())
		}
	}
	return c
}

func (c routeCoverage) add(request *http.Request) {
	_, pattern := c.sites[request.URL.Host].Handler(request)
	delete(c.remaining, c.names[request.URL.Host]+" "+pattern)
}

func (c routeCoverage) missed() []string { return slices.Sorted(maps.Keys(c.remaining)) }
