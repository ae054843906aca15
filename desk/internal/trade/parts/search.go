package parts

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

const (
	// minWordPrefix is the length from which a query word also matches as a prefix. Shorter words, and words with
	// digits, must match in full.
	minWordPrefix = 3
	maxWords      = 12
	afterAnyText  = string(unicode.MaxRune)
)

// Query selects parts. All its conditions must hold; the zero value selects every part.
type Query struct {
	Text      string // the start of a part number, or words of a name
	Model     Model
	Wear      Wear
	Available bool
	Sort      store.Sort // applies only to a result that is Sortable
	After     string
}

// MaxSorted is the largest number of matches that can be sorted. Sorting reads every match, because the order depends
// on the client's discounts and on the current stock.
const MaxSorted = 500

// sortOrders compares offers by each sortable column.
var sortOrders = map[string]func(a, b Offer) int{
	"part":      func(a, b Offer) int { return strings.Compare(Key(a.Name), Key(b.Name)) },
	"available": func(a, b Offer) int { return cmp.Compare(a.Available(), b.Available()) },
	"price":     func(a, b Offer) int { return cmp.Compare(a.Net.Hundredths, b.Net.Hundredths) },
}

// Result is a page of the parts that match a query.
type Result struct {
	store.Page[Offer]
	Sortable bool // the query has at most MaxSorted matches
}

// Search returns a page of parts at the user's prices. Unless the parts are sorted, a part whose number equals the
// text comes first.
func (s *Service) Search(ctx context.Context, by authz.Principal, q Query) (Result, error) {
	return s.search(ctx, by, ViewParts, q)
}

// Suggest returns the first parts that match a text, for a repair order. The caller must hide their prices from users
// who may not see them.
func (s *Service) Suggest(ctx context.Context, by authz.Principal, text string) ([]Offer, error) {
	const shown = 10
	page, err := s.search(ctx, by, authz.EnterVisits, Query{Text: text})
	return page.Items[:min(len(page.Items), shown)], err
}

func (s *Service) search(ctx context.Context, by authz.Principal, permission authz.Permission, q Query) (Result, error) {
	return Read(ctx, s.cfg.DB, by, permission, func(tx *store.Tx) (page Result, err error) {
		if !form.IsText(q.Text, maxName) {
			return page, form.Errors{"q": i18n.M("parts.error.text", "limit", maxName)}
		}
		version, err := Current(tx)
		if err != nil {
			return page, err
		}
		after, err := strconv.ParseUint(cmp.Or(q.After, "0"), 10, 32)
		if err != nil {
			return page, store.ErrCursor
		}
		matches, exact, err := match(tx, version.Number, q)
		if err != nil {
			return page, err
		}
		page.Sortable = matches.count() <= MaxSorted
		if compare := sortOrders[q.Sort.Column]; compare != nil && page.Sortable {
			page.Items, err = version.offers(tx, by.Client, matches.after(0, MaxSorted))
			page.Items = sortedAfter(page.Items, compare, q.Sort.Descending, int64(after))
		} else {
			var ids []int64
			if matches.has(exact) && after == 0 {
				ids = append(ids, exact)
			}
			matches.remove(exact)
			page.Items, err = version.offers(tx, by.Client, append(ids, matches.after(int64(after), store.PageSize+1)...))
		}
		if len(page.Items) > store.PageSize {
			page.Items, page.Next = page.Items[:store.PageSize], strconv.FormatInt(page.Items[store.PageSize-1].ID, 10)
		}
		return page, err
	})
}

// sortedAfter sorts offers, and returns those after the part with an ID. If that part is absent, it returns all.
func sortedAfter(offers []Offer, compare func(a, b Offer) int, descending bool, id int64) []Offer {
	if slices.SortStableFunc(offers, compare); descending {
		slices.Reverse(offers)
	}
	return offers[1+slices.IndexFunc(offers, func(o Offer) bool { return o.ID == id }):]
}

func (v Version) offers(tx *store.Tx, client int64, ids []int64) (offers []Offer, err error) {
	for _, id := range ids {
		offer, err := v.offerByID(tx, client, id)
		if err != nil {
			return nil, err
		}
		offers = append(offers, offer)
	}
	return offers, nil
}

// match returns the parts that match a query, and the ID of the part whose number equals its text, or 0.
func match(tx *store.Tx, version int64, q Query) (matches bitmap, exact int64, err error) {
	lastID, err := lastPartID(tx)
	if err != nil {
		return nil, 0, err
	}
	exact, err = store.Value[int64](tx, `SELECT coalesce((SELECT id FROM parts WHERE key = ?), 0)`, Key(q.Text))
	if err != nil {
		return nil, 0, err
	}
	m := matcher{tx: tx, version: version, blocks: int(lastID/64) + 1}
	matches = m.query(q)
	return matches, exact, m.err
}

// matcher evaluates conditions against the index of one version.
type matcher struct {
	tx      *store.Tx
	version int64
	blocks  int   // length of a bitmap
	err     error // the first failure, which invalidates all results
}

func (m *matcher) query(q Query) bitmap {
	matches := m.name(q.Text)
	m.addNumbers(matches, Key(q.Text))
	if q.Model.Name != "" {
		matches.intersect(m.model(q.Model))
	}
	if q.Wear != "" {
		matches.intersect(m.terms(wearTerm+string(q.Wear), ""))
	}
	if q.Available {
		available, err := Bitmap(m.tx, m.blocks)
		m.err = cmp.Or(m.err, err)
		matches.intersect(available)
	}
	return matches
}

// visit passes each index term in the range [first, first+suffix] to the callback, and returns the number of terms.
func (m *matcher) visit(first, suffix string, use func(term string, deltas []byte) error) int {
	terms, err := store.All(m.tx, func(row store.Row) (term string, err error) {
		var deltas []byte
		if err := row.Scan(&term, &deltas); err != nil {
			return "", err
		}
		return term, use(term, deltas)
	}, `SELECT term, postings FROM part_terms WHERE version = ? AND term BETWEEN ? AND ?`, m.version, first, first+suffix)
	m.err = cmp.Or(m.err, err)
	return len(terms)
}

// terms returns the parts that have any index term in the range [first, first+suffix].
func (m *matcher) terms(first, suffix string) bitmap {
	found := make(bitmap, m.blocks)
	m.visit(first, suffix, func(_ string, deltas []byte) error { return found.addPostings(deltas) })
	return found
}

func (m *matcher) name(text string) bitmap {
	found, all := make(bitmap, m.blocks), words(text)
	for i, word := range all[:min(len(all), maxWords)] {
		suffix := afterAnyText
		if len(word) < minWordPrefix || strings.ContainsFunc(word, unicode.IsDigit) {
			suffix = ""
		}
		if i == 0 {
			found = m.terms(word, suffix)
		} else {
			found.intersect(m.terms(word, suffix))
		}
	}
	return found
}

// addNumbers adds to the bitmap every listed part whose key starts with the given prefix.
func (m *matcher) addNumbers(found bitmap, prefix string) {
	add := func(_ string, deltas []byte) error { return found.addPostings(deltas) }
	if m.version == 0 || m.visit(numberTerm+prefix, "", add) > 0 {
		return
	}
	ids, err := store.All(m.tx, store.Column[int64],
		`SELECT id FROM parts WHERE key BETWEEN ?2 AND ?3 AND `+detailAt+` <> ''`, m.version, prefix, prefix+afterAnyText)
	m.err = cmp.Or(m.err, err)
	for _, id := range ids {
		found.add(id)
	}
}

func (m *matcher) model(model Model) bitmap {
	found := m.terms(universalTerm, "")
	for _, key := range slices.Compact(model.keys()) {
		m.visit(modelTerm+key+" ", afterAnyText, func(term string, deltas []byte) error {
			var f Fitment
			if _, err := fmt.Sscan(term, &f.Model, &f.From, &f.To); err != nil || !f.covers(model.Year) {
				return err
			}
			return found.addPostings(deltas)
		})
	}
	return found
}
