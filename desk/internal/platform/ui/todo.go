package ui

import "github.com/milepost-log/milepost/desk/internal/platform/i18n"

// Todo is something that awaits the user on the home page.
type Todo struct {
	Text, Detail i18n.Message
	Plate        string       // optional
	Tone         string       // "bad" if it has failed or is overdue, "warn" if somebody is waiting; these come first
	URL          string       // empty if the user cannot open it
	Action       i18n.Message // label of the link; defaults to "Open"

	DiscardURL string // receives a POST that discards a draft; optional
	Revision   int64  // posted to DiscardURL
}

// Todos is one feature's share of the list.
type Todos struct {
	Items []Todo
	More  Link // leads to the items that were left out, if there are any
}

// TodoSource returns the things that await the user of a request, and nothing if the user lacks its permission.
type TodoSource func(*Request) (Todos, error)

// MaxTodos is the number of items that a source should return.
const MaxTodos = 5
