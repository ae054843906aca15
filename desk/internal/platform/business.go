package platform

import (
	"cmp"
	"embed"
	"fmt"
	"net/http"
	"net/url"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/branding"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
)

//go:embed assets/branding
var brandingAssets embed.FS

// Branding is the host's name, logo, colour, telephone number and opening hours.
func Branding(a *Area) Feature {
	p := businessPage{a}
	public := []ui.Route{ui.HandlePublic("GET /brand.css", p.stylesheet), ui.HandlePublic("GET /brand.png", p.logo)}
	return Feature{
		Name:        "platform/branding",
		Permissions: []authz.Permission{branding.Configure},
		Assets:      brandingAssets,
		Staff: Site{
			Menu: []ui.MenuItem{{
				Position: 160, Group: ui.GroupOther, Section: "settings", Icon: "settings",
				Label: i18n.M("portal.settings"), URL: "/business", Permission: branding.Configure,
			}},
			Tabs: []ui.MenuItem{{
				Position: 10, Section: "settings", Label: i18n.M("branding.title"), URL: "/business",
				Permission: branding.Configure,
			}},
			Routes: append([]ui.Route{
				ui.Handle("GET /business", branding.Configure, ui.Show(p)),
				ui.Handle("POST /business", branding.Configure, ui.Post(p)).WithUploads(ui.MaxFileBytes + ui.MaxFormBytes),
			}, public...),
			Setup: []ui.SetupSource{p.setup},
		},
		Portal: Site{Routes: public},
	}
}

// Brand returns the host's presentation for the layout. If it cannot be read, the page has the default appearance.
func (a *Area) Brand(r *ui.Request) ui.Brand {
	d, _ := a.Branding.Details(r.Context())
	brand := ui.Brand{Name: d.Name, Phone: d.Phone, Hours: d.Hours}
	if d.Logo != "" {
		brand.LogoURL = "/brand.png?v=" + d.Logo
	}
	if d.Colour != "" && d.Colour != branding.DefaultColour {
		brand.StylesheetURL = fmt.Sprint("/brand.css?v=", d.Colour[1:])
	}
	return brand
}

// businessPage edits the details, and serves the files that are derived from them.
type businessPage struct{ *Area }

// brandCaching suits files whose URL changes with their content.
const brandCaching = "max-age=86400"

func (p businessPage) stylesheet(r *ui.Request) error {
	d, err := p.Branding.Details(r.Context())
	if err != nil {
		return err
	}
	r.Writer.Header().Set("Cache-Control", brandCaching)
	return r.Send(http.StatusOK, "text/css; charset=utf-8", []byte(d.Stylesheet()))
}

func (p businessPage) logo(r *ui.Request) error {
	logo, err := p.Branding.Logo(r.Context())
	if err != nil {
		return err
	}
	r.Writer.Header().Set("Cache-Control", brandCaching)
	return r.Send(http.StatusOK, "image/png", logo)
}

func (p businessPage) Render(r *ui.Request, errs form.Errors) error {
	d, err := p.Branding.Details(r.Context())
	if err != nil {
		return err
	}
	spec := form.Spec{Name: "business", Submit: i18n.M("billing.save"), Fields: []form.Field{
		form.Revision(d.Revision),
		{
			Name: "name", Kind: form.Text, Value: d.Name,
			Label: i18n.M("branding.name"), Help: i18n.M("branding.name.help", "name", r.HostName),
		},
		{Name: "phone", Kind: form.Phone, Value: d.Phone, Label: i18n.M("customer.phone")},
		{
			Name: "hours", Kind: form.TextArea, Value: d.Hours, MaxLength: branding.MaxHours,
			Label: i18n.M("branding.hours"), Help: i18n.M("branding.hours.help"),
		},
		{
			Name: "colour", Kind: form.Colour, Value: cmp.Or(d.Colour, branding.DefaultColour),
			Label: i18n.M("branding.colour"), Help: i18n.M("branding.colour.help"),
		},
		{
			Name: "logo", Kind: form.File, Accept: ".png,.jpg,.jpeg",
			Label: i18n.M("branding.logo"), Help: i18n.M("branding.logo.help"),
		},
	}}
	if d.Logo != "" {
		spec.Fields = append(spec.Fields, form.Field{
			Name: "remove", Kind: form.Checkboxes, Label: i18n.M("branding.logo.current"),
			Help:    i18n.M("branding.logo.shown"),
			Options: []form.Option{{Value: "yes", Label: i18n.M("branding.logo.remove")}},
		})
	}
	if !errs[""].IsZero() { // a conflict: show the other version beside the user's
		saved := i18n.Join(i18n.Raw(d.Name), i18n.Raw(d.Phone), i18n.Raw(d.Hours), i18n.Raw(d.Colour))
		spec.Facts = []form.Fact{{Tone: "info", Text: i18n.M("branding.stored"), Detail: saved}}
	}
	view := struct {
		Form    form.View
		Saved   bool
		LogoURL string
		Portal  *url.URL
	}{r.Present(spec, errs), r.FormValue("saved") != "", p.Brand(r).LogoURL, p.PortalURL}
	return r.Render(ui.FormStatus(errs), r.Page("business", "settings", i18n.M("branding.title")), view)
}

func (p businessPage) Submit(r *ui.Request, files []form.Upload) (string, error) {
	posted := r.PostFormValue
	edit := branding.Edit{RemoveLogo: posted("remove") != "", Details: branding.Details{
		Revision: r.Revision(), Name: posted("name"), Colour: posted("colour"), Phone: posted("phone"), Hours: posted("hours"),
	}}
	if len(files) > 0 {
		edit.NewLogo = files[0].Data
	}
	return "/business?saved=1", p.Branding.Save(r.Context(), r.Principal, edit)
}

func (p businessPage) setup(r *ui.Request) ([]ui.SetupStep, error) {
	d, err := p.Branding.Details(r.Context())
	return []ui.SetupStep{{
		Text: i18n.M("branding.setup"), Detail: i18n.M("branding.setup.help"), URL: "/business", Done: d.Revision > 0,
	}}, err
}
