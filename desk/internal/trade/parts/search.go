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
	After     string
}

// Search returns a page of parts at the user's prices. A part whose number equals the text comes first.
func (s *Service) Search(ctx context.Context, by authz.Principal, q Query) (store.Page[Offer], error) {
	return Read(ctx, s.cfg.DB, by, ViewParts, func(tx *store.Tx) (page store.Page[Offer], err error) {
		if !form.IsText(q.Text, maxName) {
			return page, form.Errors{"q": i18n.M("parts.error.text", "limit", maxName)}
		}
		version, err := Current(tx)
		if err != nil {
			return page, err
		}
		ids, err := findIDs(tx, version.Number, q)
		if err != nil {
			return page, err
		}
		if len(ids) > store.PageSize {
			ids, page.Next = ids[:store.PageSize], strconv.FormatInt(ids[store.PageSize-1], 10)
		}
		for _, id := range ids {
			offer, err := version.offerByID(tx, by.Client, id)
			if err != nil {
				return page, err
			}
			page.Items = append(page.Items, offer)
		}
		return page, nil
	})
}

// findIDs returns the IDs of the parts on the requested page. If another page follows, it returns one extra ID.
func findIDs(tx *store.Tx, version int64, q Query) (ids []int64, err error) {
	after, err := strconv.ParseUint(cmp.Or(q.After, "0"), 10, 32)
	if err != nil {
		return nil, store.ErrCursor
	}
	lastID, err := lastPartID(tx)
	if err != nil {
		return nil, err
	}
	exact, err := store.Value[int64](tx, `SELECT coalesce((SELECT id FROM parts WHERE key = ?), 0)`, Key(q.Text))
	if err != nil {
		return nil, err
	}
	m := matcher{tx: tx, version: version, blocks: int(lastID/64) + 1}
	matches := m.query(q)
	if matches.has(exact) && after == 0 {
		ids = append(ids, exact)
	}
	matches.remove(exact)
	for id := int64(after) + 1; id <= lastID && len(ids) <= store.PageSize; id++ {
		if matches.has(id) {
			ids = append(ids, id)
		}
	}
	return ids, m.err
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
