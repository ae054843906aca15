package business

import (
	"errors"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/internal/scalar"
)

// formPage is a page whose forms are posted to the page's own URL.
type formPage interface {
	render(r *ui.Request, errs form.Errors) error
	// submit returns an empty address if it has sent the response itself.
	submit(r *ui.Request, files []form.Upload) (redirectTo string, err error)
}

func show(page formPage) ui.Handler {
	return func(r *ui.Request) error { return page.render(r, nil) }
}

// post returns a handler that submits a page's form. After an error that the user can correct, it shows the page
// again with the user's input.
func post(page formPage) ui.Handler {
	return func(r *ui.Request) error {
		submission, err := r.ReadForm()
		if err != nil {
			return err
		}
		if len(submission.Errors) > 0 {
			return page.render(r, submission.Errors)
		}
		target, err := page.submit(r, submission.Files)
		if errs, ok := errors.AsType[form.Errors](err); ok {
			return page.render(r, errs)
		}
		if refused, ok := errors.AsType[*i18n.Error](err); ok && refused.Code == "field" {
			return page.render(r, form.Errors{"": refused.Message})
		}
		if errors.Is(err, store.ErrConflict) {
			r.PostForm.Del("revision")
			return page.render(r, form.Errors{"": i18n.M("billing.conflict")})
		}
		if err != nil || target == "" {
			return err
		}
		return r.Redirect(target)
	}
}

// present prepares a form for display. If this form was just rejected, it includes the user's input.
func (p Pages) present(r *ui.Request, spec form.Spec, errs form.Errors) form.View {
	view := form.View{Spec: spec, ID: drafts.NewID(p.Now()), Action: r.URL.EscapedPath()}
	if r.PostFormValue("do") == spec.Name {
		view.Values, view.Errors = r.PostForm, errs
	}
	return view
}

// refused reports whether the named form was just posted and rejected. Such a form must be shown again, even if a
// colleague's change has since made it unnecessary.
func refused(r *ui.Request, name string) bool { return r.PostFormValue("do") == name }

func pageAt(r *ui.Request, template, section string, title i18n.Message) ui.Page {
	return ui.Page{Template: template, Section: section, Title: title, URL: r.URL.RequestURI()}
}

// wholeNumber parses an ID, revision or quantity. For invalid text it returns -1, which every service rejects.
func wholeNumber(text string) int64 {
	n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if err != nil {
		return -1
	}
	return n
}

func revisionField(revision int64) form.Field {
	return form.Field{Name: "revision", Kind: form.Hidden, Value: strconv.FormatInt(revision, 10)}
}

func newTable(pager ui.Pager, labels ...i18n.Message) ui.Table {
	list := ui.Table{Pager: pager}
	for _, label := range labels {
		list.Columns = append(list.Columns, ui.Column{Label: label})
	}
	return list
}

func moneyCell(amount scalar.Amount) ui.Cell { return ui.Cell{Text: i18n.Value(amount)} }

func dayCell(day string) ui.Cell { return ui.Cell{Text: i18n.Value(i18n.Day(day))} }
