package clients

import (
	"net/http"

	"github.com/milepost-log/milepost/desk/internal/clients/helpdesk"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

type articlesView struct {
	Query    string
	Articles []helpdesk.Article
	Pager    ui.Pager
	NewID    string // ID for a new article; empty unless the user may edit articles
}

func (p helpPages) listArticles(r *ui.Request) error {
	query := r.FormValue("q")
	found, err := p.Help.Articles(r.Context(), r.Principal, r.Printer, query, r.FormValue("after"))
	if err != nil {
		return err
	}
	view := articlesView{Query: query, Articles: found.Items, Pager: r.Pager("after", found.Next)}
	if r.Principal.Can(helpdesk.AnswerTickets) {
		view.NewID = drafts.NewID(p.Now())
	}
	return r.Render(http.StatusOK, r.Page("help", "help", i18n.M("menu.help")), view)
}

// articlePage adds, edits and deletes an article.
type articlePage struct{ helpPages }

func (p articlePage) Render(r *ui.Request, errs form.Errors) error {
	article, err := p.Help.ArticleToEdit(r.Context(), r.Principal, r.PathValue("id"))
	if err != nil {
		return err
	}
	edit := form.Spec{Name: "article", Submit: i18n.M("billing.save"), Fields: []form.Field{
		{Name: "title", Kind: form.Text, Label: i18n.M("help.title"), Value: article.Title, Required: true},
		{Name: "body", Kind: form.TextArea, Label: i18n.M("help.body"), Value: article.Body, Required: true},
		form.Revision(article.Revision),
	}}
	remove := form.Spec{Name: "delete", Title: i18n.M("help.delete"), Submit: i18n.M("help.delete")}
	view := struct {
		helpdesk.Article
		Edit, Delete form.View
	}{article, r.Present(edit, errs), r.Present(remove, errs)}
	return r.Render(ui.FormStatus(errs), r.Page("help-article", "help", i18n.M("help.article")), view)
}

func (p articlePage) Submit(r *ui.Request, _ []form.Upload) (string, error) {
	if r.PostFormValue("do") == "delete" {
		return "/help", p.Help.DeleteArticle(r.Context(), r.Principal, r.PathValue("id"))
	}
	return "/help", p.Help.SaveArticle(r.Context(), r.Principal, helpdesk.Article{
		ID: r.PathValue("id"), Revision: ui.WholeNumber(r.PostFormValue("revision")),
		Title: r.PostFormValue("title"), Body: r.PostFormValue("body"),
	})
}
