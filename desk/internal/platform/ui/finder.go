package ui

import (
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Finder adds one kind of object to the header's search.
type Finder struct {
	Position   int          // results are sorted by this number
	Name       string       // query parameter that holds the cursor of its results
	Title      i18n.Message // heading of its results
	Permission authz.Permission
	Find       func(r *Request, query, after string) (store.Page[Hit], error)
}

// Hit is one result of a search.
type Hit struct {
	Text, Detail i18n.Message
	Plate        string
	Status       Cell
	URL          string
	Exact        bool // the query is the object's whole number, plate or VIN
	Related      bool // only the object's vehicle matches, so the vehicle's page leads to it
	Shortcut     Link // the likely next step, such as checking the vehicle in; optional
}

// Hits describes each item of a page.
func Hits[T any](page store.Page[T], describe func(T) Hit) store.Page[Hit] {
	hits := store.Page[Hit]{Next: page.Next}
	for _, item := range page.Items {
		hits.Items = append(hits.Items, describe(item))
	}
	return hits
}
