package desktest

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"
)

var headings = []string{"h1", "h2", "h3", "h4", "h5", "h6"}

// Section returns the first heading that is or begins with a text, and everything up to the next heading of the same
// or a higher level.
func (p *Page) Section(heading string) *Page {
	p.t.Helper()
	pattern := regexp.MustCompile(`^` + p.expression(heading) + `($|\s)`)
	for _, title := range p.elements(headings...) {
		if !pattern.MatchString(linesOf(subtree(title))) {
			continue
		}
		nodes, container := p.nodes[slices.Index(p.nodes, title):], closest(title, "section", "main", "body")
		end := slices.IndexFunc(nodes, func(node *html.Node) bool {
			isPeer := node != title && isElement(node, headings...) && node.Data <= title.Data
			return isPeer || !slices.Contains(slices.Collect(node.Ancestors()), container)
		})
		if end >= 0 {
			nodes = nodes[:end]
		}
		return p.part(heading, nodes)
	}
	p.stop("has no heading %q", heading)
	return nil
}

// Rows returns the rows of table bodies, the list items and the folded items that contain no further rows.
func (p *Page) Rows() (rows []*Page) {
	kinds := []string{"tr", "li", "details"}
	for _, row := range p.elements(kinds...) {
		nodes := subtree(row)
		nested := slices.ContainsFunc(nodes[1:], func(node *html.Node) bool { return isElement(node, kinds...) })
		if !nested && closest(row, "thead") == nil {
			rows = append(rows, p.part("row", nodes))
		}
	}
	return rows
}

// Row returns the first row that shows all the given texts, and stops the test if there is none.
func (p *Page) Row(texts ...string) *Page {
	p.t.Helper()
	rows := p.Rows()
	for _, text := range texts {
		count := p.matcher(text)
		rows = slices.DeleteFunc(rows, func(row *Page) bool { return count(row.lines) == 0 })
	}
	if len(rows) == 0 {
		p.stop("has no row with %q", texts)
	}
	return rows[0]
}

// Cell returns the cell of a table row that is in the column with a heading.
func (p *Page) Cell(heading string) *Page {
	p.t.Helper()
	pattern, header := p.wholeLine(heading), p.Table().elements("tr")[0]
	column := slices.IndexFunc(columns(header), func(cell *html.Node) bool {
		return pattern.MatchString(linesOf(subtree(cell)))
	})
	cells := columns(p.nodes[0])
	if column < 0 || column >= len(cells) {
		p.stop("has no cell under %q", heading)
	}
	return p.part(heading, subtree(cells[column]))
}

// Table returns the table that contains a row.
func (p *Page) Table() *Page {
	p.t.Helper()
	if len(p.nodes) == 0 || !isElement(p.nodes[0], "tr") {
		p.stop("is not a table row")
	}
	return p.part("table", subtree(closest(p.nodes[0], "table")))
}

// columns returns a row's cell for each column.
func columns(row *html.Node) (cells []*html.Node) {
	for cell := range row.ChildNodes() {
		if isElement(cell, "td", "th") {
			span, _ := strconv.Atoi(attributes(cell).Get("colspan"))
			cells = append(cells, slices.Repeat([]*html.Node{cell}, max(span, 1))...)
		}
	}
	return cells
}

// Labelled returns the value with a label: a term's definition, or the tile or line that contains the label.
func (p *Page) Labelled(label string) *Page {
	p.t.Helper()
	pattern := p.wholeLine(label)
	otherRoles := append([]string{"title", "nav", "thead", "label", "option", "button"}, headings...)
	for _, node := range p.nodes {
		text := linesOf([]*html.Node{node})
		if !pattern.MatchString(text) || closest(node, otherRoles...) != nil {
			continue
		}
		if term := closest(node, "dt"); term != nil {
			for node = term; node != nil && !isElement(node, "dd"); {
				node = node.NextSibling
			}
		}
		for node != nil && linesOf(subtree(node)) == text {
			node = node.Parent
		}
		if node != nil {
			return p.part(label, subtree(node))
		}
	}
	p.stop("has no value labelled %q", label)
	return nil
}

// Link returns the first link with a name.
func (p *Page) Link(name string) *Page {
	p.t.Helper()
	return p.named(name, "a")
}

// Button returns the first button with a name. The summary of a folded part counts as a button.
func (p *Page) Button(name string) *Page {
	p.t.Helper()
	return p.named(name, "button", "summary")
}

// Field returns the first form control with a label.
func (p *Page) Field(label string) *Page {
	p.t.Helper()
	element := p.named(label, "label").nodes[0]
	id := attributes(element).Get("for")
	for _, control := range p.elements("input", "select", "textarea") {
		if id != "" && attributes(control).Get("id") == id || id == "" && closest(control, "label") == element {
			return p.part(label, subtree(control))
		}
	}
	p.stop("has no field labelled %q", label)
	return nil
}

// named returns the first element of some kinds with exactly this name, or else the first whose name contains it.
// It ignores elements that are hidden from screen readers.
func (p *Page) named(name string, kinds ...string) *Page {
	p.t.Helper()
	count := p.matcher(name)
	contains := func(lines string) bool { return count(lines) > 0 }
	for _, matches := range []func(string) bool{p.wholeLine(name).MatchString, contains} {
		for _, element := range p.elements(kinds...) {
			attr := attributes(element)
			if attr.Get("aria-hidden") != "true" && matches(attr.Get("aria-label")+"\n"+linesOf(subtree(element))) {
				return p.part(name, subtree(element))
			}
		}
	}
	p.stop("has no <%s> named %q", kinds[0], name)
	return nil
}

// Menu returns the main menu.
func (p *Page) Menu() *Page {
	p.t.Helper()
	return p.named(Msg("layout.menu"), "nav")
}

// Attr returns an attribute of a link, button or field, and stops the test if it is absent.
func (p *Page) Attr(name string) string {
	p.t.Helper()
	if p.parse(); len(p.nodes) == 0 || !attributes(p.nodes[0]).Has(name) {
		p.stop("has no attribute %s", name)
	}
	return attributes(p.nodes[0]).Get(name)
}

// URLs matches a regular expression against the address of each link, form, image and script, and returns the last
// capture group of each match.
func (p *Page) URLs(pattern string) (found []string) {
	p.parse()
	wanted := regexp.MustCompile(pattern)
	for _, node := range p.nodes {
		for _, attribute := range node.Attr {
			if !slices.Contains([]string{"href", "action", "src", "data-src"}, attribute.Key) {
				continue
			}
			if match := wanted.FindStringSubmatch(attribute.Val); match != nil {
				found = append(found, match[len(match)-1])
			}
		}
	}
	return found
}

// Links returns the target of every link.
func (p *Page) Links() (targets []string) {
	for _, link := range p.elements("a") {
		targets = append(targets, attributes(link).Get("href"))
	}
	return targets
}

// URL returns the first result of URLs, and stops the test if there is none.
func (p *Page) URL(pattern string) string {
	p.t.Helper()
	found := p.URLs(pattern)
	if len(found) == 0 {
		p.stop("has no address that matches %s", pattern)
	}
	return found[0]
}

// part returns some nodes of the page as a page of their own.
func (p *Page) part(name string, nodes []*html.Node) *Page {
	var markup strings.Builder
	for _, node := range nodes {
		if !slices.Contains(nodes, node.Parent) {
			Must(p.t, html.Render(&markup, node))
		}
	}
	part := *p
	part.Path, part.HTML, part.nodes, part.lines = p.Path+" > "+name, markup.String(), nodes, linesOf(nodes)
	return &part
}

func (p *Page) elements(kinds ...string) []*html.Node {
	p.parse()
	return slices.DeleteFunc(slices.Clone(p.nodes), func(node *html.Node) bool { return !isElement(node, kinds...) })
}

func isElement(node *html.Node, kinds ...string) bool {
	return node.Type == html.ElementNode && slices.Contains(kinds, node.Data)
}

func subtree(root *html.Node) []*html.Node {
	return slices.AppendSeq([]*html.Node{root}, root.Descendants())
}

// closest returns the nearest ancestor of some kinds, or nil.
func closest(node *html.Node, kinds ...string) *html.Node {
	for ancestor := range node.Ancestors() {
		if isElement(ancestor, kinds...) {
			return ancestor
		}
	}
	return nil
}
