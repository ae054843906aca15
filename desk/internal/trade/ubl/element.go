package ubl

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

const namespacePrefix = "urn:oasis:names:specification:ubl:schema:xsd:"

// element is a node of an outgoing document. UBL forbids empty elements, so they are omitted.
type element struct {
	name       string
	attributes []string // alternating names and values
	text       string
	children   []element
}

func basic(name, text string, attributes ...string) element {
	return element{name: "cbc:" + name, text: text, attributes: attributes}
}

func aggregate(name string, children ...element) element {
	return element{name: "cac:" + name, children: children}
}

// reference returns an element whose only child is an ID element.
func reference(name, id string) element { return aggregate(name, basic("ID", id)) }

func amount(name string, hundredths int64, currency string) element {
	return basic(name, decimal(hundredths), "currencyID", currency)
}

func quantity(name string, count int64, unit string) element {
	return basic(name, strconv.FormatInt(count, 10), "unitCode", cmp.Or(unit, "C62"))
}

func decimal(hundredths int64) string {
	if hundredths < 0 {
		return "-" + decimal(-hundredths)
	}
	return fmt.Sprintf("%d.%02d", hundredths/100, hundredths%100)
}

// onlyIf omits the element unless a condition holds.
func (e element) onlyIf(condition bool) element {
	if !condition {
		return element{}
	}
	return e
}

func (e element) hasContent() bool {
	return e.text != "" || slices.ContainsFunc(e.children, element.hasContent)
}

func (e element) write(out *bytes.Buffer, depth int) {
	if !e.hasContent() {
		return
	}
	indent := strings.Repeat("  ", depth)
	out.WriteString(indent + "<" + e.name)
	for pair := range slices.Chunk(e.attributes, 2) {
		out.WriteString(" " + pair[0] + `="`)
		xml.Escape(out, []byte(pair[1]))
		out.WriteString(`"`)
	}
	out.WriteString(">")
	xml.Escape(out, []byte(e.text))
	if len(e.children) > 0 {
		out.WriteString("\n")
		for _, child := range e.children {
			child.write(out, depth+1)
		}
		out.WriteString(indent)
	}
	out.WriteString("</" + e.name + ">\n")
}

func document(name string, children []element) []byte {
	out := bytes.NewBufferString(xml.Header)
	element{name: name, children: children, attributes: []string{
		"xmlns", namespacePrefix + name + "-2",
		"xmlns:cac", namespacePrefix + "CommonAggregateComponents-2",
		"xmlns:cbc", namespacePrefix + "CommonBasicComponents-2",
	}}.write(out, 0)
	return out.Bytes()
}
