package helpdesk

import (
	"context"
	"errors"
	"slices"
	"strings"
	"unicode"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/search"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// maxQueryWords limits the cost of a search.
const maxQueryWords = 12

// builtIn lists the articles that come with every desk. Their text is in the message catalogue.
var builtIn = []string{"receipts", "invoices", "limit", "tickets"}

// Article is a help article in plain text.
type Article struct {
	ID          string // ID of the form that created the article; empty for a built-in article
	Revision    int64  // 0 until saved
	Title, Body string
}

const articleColumns = "id, revision, title, body"

func scanArticle(row store.Row) (a Article, err error) {
	err = row.Scan(&a.ID, &a.Revision, &a.Title, &a.Body)
	return a, err
}

// words returns the distinct words of a text, without case or accents.
func words(text string) []string {
	all := strings.FieldsFunc(text, func(r rune) bool { return !unicode.In(r, unicode.L, unicode.M, unicode.N) })
	for i, word := range all {
		all[i] = search.Normalise(word)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func (a Article) terms() []string { return words(a.Title + " " + a.Body) }

func (a Article) matches(prefixes []string) bool {
	terms := a.terms()
	for _, prefix := range prefixes {
		if !slices.ContainsFunc(terms, func(term string) bool { return strings.HasPrefix(term, prefix) }) {
			return false
		}
	}
	return true
}

// Articles returns the articles that match a query, newest first. An article matches if every word in the query is a
// prefix of some word in the article. Built-in articles are translated into the user's language and appear at the
// end of the last page.
func (s *Service) Articles(
	ctx context.Context, by authz.Principal, printer *i18n.Printer, text, after string,
) (store.Page[Article], error) {
	if !mayAccess(by, by.Client) {
		return store.Page[Article]{}, authz.ErrForbidden
	}
	prefixes := words(text)
	prefixes = prefixes[:min(len(prefixes), maxQueryWords)]
	query := store.Query{
		Select: articleColumns, From: "help_articles", Where: "true", Key: []string{"id"}, Descending: true, After: after,
	}
	for _, prefix := range prefixes {
		query.Where += " AND id IN (SELECT article FROM help_terms WHERE term >= ? AND term < ?)"
		query.Args = append(query.Args, prefix, prefix+string(unicode.MaxRune))
	}
	page, err := store.Read(ctx, s.DB, func(tx *store.Tx) (store.Page[Article], error) {
		return store.List(tx, scanArticle, query)
	})
	if err != nil || page.Next != "" {
		return page, err
	}
	for _, name := range builtIn {
		article := Article{Title: printer.T("help." + name + ".title"), Body: printer.T("help." + name + ".body")}
		if article.matches(prefixes) {
			page.Items = append(page.Items, article)
		}
	}
	return page, nil
}

func loadArticle(tx *store.Tx, id string) (Article, error) {
	return store.One(tx, scanArticle, `SELECT `+articleColumns+` FROM help_articles WHERE id = ?`, id)
}

// ArticleToEdit returns an article, or a blank one if the ID is new.
func (s *Service) ArticleToEdit(ctx context.Context, by authz.Principal, id string) (Article, error) {
	if err := by.Require(AnswerTickets); err != nil {
		return Article{}, err
	}
	article, err := store.Read(ctx, s.DB, func(tx *store.Tx) (Article, error) { return loadArticle(tx, id) })
	if errors.Is(err, store.ErrNotFound) && drafts.ValidID(id) {
		return Article{ID: id}, nil
	}
	return article, err
}

// SaveArticle adds or replaces an article, provided that a.Revision is current.
func (s *Service) SaveArticle(ctx context.Context, by authz.Principal, a Article) error {
	if err := by.Require(AnswerTickets); err != nil {
		return err
	}
	if !drafts.ValidID(a.ID) {
		return drafts.ErrInvalidForm
	}
	errs := form.Errors{}
	checkText(errs, "title", a.Title, maxTitle)
	checkText(errs, "body", a.Body, form.MaxTextArea)
	if len(errs) > 0 {
		return errs
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		switch stored, err := loadArticle(tx, a.ID); {
		case err != nil && !errors.Is(err, store.ErrNotFound):
			return err
		case stored.Title == a.Title && stored.Body == a.Body:
			return nil
		case stored.Revision != a.Revision:
			return store.ErrConflict
		}
		terms := a.terms()
		return errors.Join(
			tx.Exec(`DELETE FROM help_articles WHERE id = ?`, a.ID),
			tx.Exec(`INSERT INTO help_articles (`+articleColumns+`) VALUES (?, ?, ?, ?)`,
				a.ID, a.Revision+1, a.Title, a.Body),
			tx.Exec(`INSERT INTO help_terms (term, article) SELECT value, ? FROM json_each(?)`,
				a.ID, store.JSON(&terms)),
			audit.Record(tx, audit.Event{Account: by.Account, Action: "article.saved", Subject: "article/" + a.ID}),
		)
	})
}

// DeleteArticle deletes an article, if it exists.
func (s *Service) DeleteArticle(ctx context.Context, by authz.Principal, id string) error {
	if err := by.Require(AnswerTickets); err != nil {
		return err
	}
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		if deleted, err := tx.ExecCount(`DELETE FROM help_articles WHERE id = ?`, id); deleted == 0 {
			return err
		}
		return audit.Record(tx, audit.Event{Account: by.Account, Action: "article.deleted", Subject: "article/" + id})
	})
}
