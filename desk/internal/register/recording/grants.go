package recording

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/vehicles"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/access"
)

// granteeKinds maps a category of reader to the kind of member that the grantee must be. It does not apply to grants
// given as links.
var granteeKinds = map[string]string{"insurer": "INS", "fleet": "FLT", "finance": "FIN", "court": "ARB"}

// toLink is the form value that grants access to anyone who has a link. It cannot be confused with a member, because
// it is not a valid member name.
const toLink = "*"

func grant(c *composer) {
	vins := c.vins(true)
	var names []string
	for _, reader := range access.Readers {
		names = append(names, reader.Who)
	}
	reader := access.Readers[max(0, slices.Index(names, c.code("for", names...).Str))]
	recipient := grantee(c, reader, vins)
	c.initial["days"] = "30"
	days := c.value(record.Field{Name: "days", Kind: record.Whole{Min: 1, Max: 3660}}).Int
	checked := c.tick("checked", true, slices.Concat(vehicles.OwnershipProofs, codes("consent", "court_order")))
	withDocuments := c.choose("documents", false, codes("yes", "no")) == "yes"
	if len(vins) == 0 {
		return
	}
	rules, err := c.service.Vehicles.CurrentRules(c.ctx)
	if c.fail(err) {
		return
	}
	body := jcs.Make().
		With("basis", jcs.Text(reader.Basis)).
		With("documents_checked", jcs.Texts(checked)).
		With("expires", jcs.Text(record.FormatUTC(c.now.AddDate(0, 0, int(days))))).
		With("grantee", recipient).
		With("purpose", jcs.Text(reader.Purpose)).
		With("types", reader.Scope(rules))
	for _, vin := range vins {
		if granted := c.add(submit.Entry{Vehicle: vin, Body: body}); withDocuments {
			c.add(submit.Entry{Type: rectype.DocumentsShared, Vehicle: vin, Body: sharing(true, "grant", granted)})
		}
	}
}

// grantee declares the field for a grant's recipient. If the user chooses a link, it generates the link's secret.
// The desk never stores that secret.
func grantee(c *composer, reader access.Reader, vins []string) jcs.Value {
	var options []form.Option
	if c.service.Website != "" {
		options = append(options, form.Option{Value: toLink, Label: i18n.M("readers.link")})
	}
	for _, member := range c.service.Log.Members(c.ctx) {
		if member.Name != c.host.Name {
			options = append(options, form.Option{Value: member.Name, Label: i18n.Raw(member.LegalName)})
		}
	}
	to := c.choose("grantee", true, options)
	switch kind := granteeKinds[reader.Who]; {
	case to == toLink && len(vins) == 1:
		var recipient jcs.Value
		c.link, recipient = vehicles.NewLink(c.service.Website, vins[0])
		return recipient
	case to == toLink:
		c.errs["grantee"] = i18n.M("record.error.link")
	case kind != "" && !slices.Contains(c.service.Log.Member(c.ctx, to).Kinds, kind):
		c.errs["grantee"] = i18n.M("record.error.grantee")
	}
	return jcs.Make().With("member", jcs.Text(to))
}

func sharing(open bool, field string, target jcs.Value) jcs.Value {
	return jcs.Make().With("open", jcs.Boolean(open)).With("with", jcs.Make().With(field, target))
}

func shareDocuments(c *composer) {
	var options []form.Option
	targetField := map[string]string{}
	for _, r := range slices.Backward(c.records()) {
		switch option := c.option(r); {
		case r.Type == rectype.AccessGranted && r.Body.Get("expires").Str > record.FormatUTC(c.now):
			reader := i18n.M("readers.link")
			if member := r.Body.Get("grantee").Get("member").Str; member != "" {
				reader = i18n.Raw(c.service.Log.Member(c.ctx, member).LegalName)
			}
			option.Label = i18n.M("record.share.grant", "reader", reader, "time", r.EventTime)
			options, targetField[option.Value] = append(options, option), "grant"
		case r.Author == c.host.Name && len(documents.Of(r)) > 0:
			option.Label = i18n.M("record.share.record", "entry", option.Label)
			options, targetField[option.Value] = append(options, option), "readers_of"
		}
	}
	targets, open := c.tick("targets", true, options), c.body("open").Get("open").Int == 1
	for _, target := range targets {
		c.record(sharing(open, targetField[target], jcs.Text(target)))
	}
}
