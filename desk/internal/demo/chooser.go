package demo

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"embed"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

//go:embed assets
var assets embed.FS

// chooser returns the site on which a visitor picks a role.
func (w *world) chooser(address *url.URL) http.Handler {
	templates, err := ui.ReadTemplates(assets)
	w.check(err)
	return ui.NewHandler(ui.Config{
		Origin: address, Templates: templates, Now: time.Now, Log: slog.Default(),
		Routes: []ui.Route{
			ui.HandlePublic("GET /{$}", func(r *ui.Request) error {
				view := struct {
					Roles     []role
					Functions []authz.Function
				}{roles, authz.Functions}
				return r.Render(http.StatusOK, ui.Page{Template: "roles", Title: i18n.M("demo.title")}, view)
			}),
			ui.HandlePublic("POST /language", func(r *ui.Request) error {
				ui.LanguageCookie.Set(r, r.PostFormValue("language"))
				return r.Redirect("/")
			}),
			ui.HandlePublic("GET /as/{role}", w.signIn),
		},
		Authenticate: func(context.Context, string, bool) (*authz.Session, error) { return nil, nil },
		Host:         func(context.Context) (string, *time.Location) { return "", time.UTC },
	})
}

// signIn starts a session at the desk of the chosen role. The desk listens on another port, but it still receives
// the session cookie, because browsers share cookies between all ports of a host.
func (w *world) signIn(r *ui.Request) error {
	choices := slices.Concat(roles, functionRoles())
	i := slices.IndexFunc(choices, func(candidate role) bool { return candidate.ID == r.PathValue("role") })
	if i < 0 {
		return ui.ErrNotFound
	}
	u, token := w.users[choices[i].ID], rand.Text()
	err := u.desk.DB.Update(r.Context(), func(tx *store.Tx) error {
		return auth.ImportSession(tx, fmt.Sprintf("%x", sha256.Sum256([]byte(token))), u.Account, tx.Now(), tx.Now())
	})
	if err != nil {
		return err
	}
	site, cookie := u.desk.URL, "desk"
	if u.Client != 0 {
		site, cookie = u.desk.PortalURL, "portal"
	}
	for kind, value := range map[ui.Cookie]string{ui.SessionCookie: token, ui.LanguageCookie: string(r.Printer.Language)} {
		http.SetCookie(r.Writer, &http.Cookie{
			Name: cookie + site.Port() + kind.Suffix, Value: value, Path: "/", HttpOnly: true, SameSite: kind.SameSite,
		})
	}
	return r.Redirect(site.String() + choices[i].home)
}
