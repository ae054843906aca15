package ui

import (
	"cmp"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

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
const MaxTodos = 10

// FirstTodos describes the first items of a page, and retains the link to the whole list if there are further items.
func FirstTodos[T any](page store.Page[T], all Link, describe func(T) Todo) (todos Todos) {
	for _, item := range page.Items[:min(len(page.Items), MaxTodos)] {
		todos.Items = append(todos.Items, describe(item))
	}
	if len(page.Items) > MaxTodos || page.Next != "" {
		todos.More = all
	}
	return todos
}

// TodoList is the data of the "todos" template.
type TodoList struct {
	Items []Todo
	More  []Link
}

// CollectTodos merges the shares of several sources, with the most urgent items first.
func (r *Request) CollectTodos(sources ...TodoSource) (list TodoList, err error) {
	for _, source := range sources {
		todos, err := source(r)
		if err != nil {
			return list, err
		}
		list.Items = append(list.Items, todos.Items...)
		if todos.More.URL != "" && !slices.ContainsFunc(list.More, func(l Link) bool { return l.URL == todos.More.URL }) {
			list.More = append(list.More, todos.More)
		}
	}
	urgency := map[string]int{"bad": 2, "warn": 1}
	slices.SortStableFunc(list.Items, func(a, b Todo) int { return cmp.Compare(urgency[b.Tone], urgency[a.Tone]) })
	return list, nil
}

// BoardColumn is one stage or kind of work in progress. The "board" template takes a list of them.
type BoardColumn struct {
	Title   i18n.Message
	Total   int // 0 if unknown
	Cards   []BoardCard
	MoreURL string // the whole list, if there are further cards
}

// BoardCard is one vehicle or case on a board.
type BoardCard struct {
	Plate                 string
	Title, Subtitle, Text i18n.Message
	Status                Cell
	Warning               i18n.Message // a second badge
	URL                   string
}

const (
	// MaxBoardCards is the number of cards in a column.
	MaxBoardCards = 8
	// unfoldedCards is the number of cards that leaves room on the first screen for the list below the board.
	unfoldedCards = 2
)

// Unfolded returns the first cards.
func (c BoardColumn) Unfolded() []BoardCard { return c.Cards[:min(len(c.Cards), unfoldedCards)] }

// Folded returns the cards that are shown on request.
func (c BoardColumn) Folded() []BoardCard { return c.Cards[len(c.Unfolded()):] }

// Add appends a card. If the column is full, it links to the whole list instead.
func (c *BoardColumn) Add(card BoardCard, listURL string) {
	if len(c.Cards) < MaxBoardCards {
		c.Cards = append(c.Cards, card)
	} else {
		c.MoreURL = listURL
	}
}

// BoardSource returns a feature's columns on the home page, and nothing if the user lacks its permission.
type BoardSource func(*Request) ([]BoardColumn, error)

// SetupStep is an item of the checklist for a new desk.
type SetupStep struct {
	Text, Detail i18n.Message
	URL          string
	Done         bool
}

// SetupSource returns a feature's steps for an administrator.
type SetupSource func(*Request) ([]SetupStep, error)
