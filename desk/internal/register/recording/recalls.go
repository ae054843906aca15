package recording

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/register/recalls"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// maxListedCandidates limits the number of vehicles that get their own checkbox on the form. The user can confirm
// the remaining vehicles as a group, or add them later.
const maxListedCandidates = 100

// campaign declares a field for a recall number and returns that recall. The result is empty if the recall has not
// been published.
func campaign(c *composer) recalls.Campaign {
	c.input(form.Field{Name: "campaign", Kind: form.Text, Required: true})
	number := cmp.Or(strings.TrimSpace(c.values.Get("campaign")), c.initial["campaign"])
	if _, err := record.SubjectClass(record.CampaignSubject(number)); err != nil {
		c.errs["campaign"] = i18n.M("record.error.campaign")
		return recalls.Campaign{}
	}
	found, err := c.service.Recalls.Get(c.ctx, c.request.By, number)
	if !errors.Is(err, store.ErrNotFound) {
		c.fail(err)
	}
	found.Number = number
	return found
}

func publishedCampaign(c *composer) recalls.Campaign {
	found := campaign(c)
	if found.Case == "" {
		c.errs["campaign"] = i18n.M("record.error.unpublished")
	}
	return found
}

// affectedVehicles declares the fields for adding vehicles to a recall. Vehicles that match the recall's notice are
// offered but not preselected. Vehicles already in the recall are left out.
func affectedVehicles(c *composer, recall recalls.Campaign) (vins []string) {
	candidates, err := c.service.Recalls.Candidates(c.ctx, c.request.By, recall, maxVehicles)
	if !c.fail(err) && len(candidates) > 0 {
		options := []form.Option{{Value: "all", Label: i18n.M("recall.candidates.all", "count", len(candidates))}}
		for _, candidate := range candidates[:min(len(candidates), maxListedCandidates)] {
			options = append(options, form.Option{Value: candidate.VIN, Label: candidate.Label()})
		}
		chosen := c.tick("candidates", false, options)
		for _, candidate := range candidates {
			if slices.Contains(chosen, "all") || slices.Contains(chosen, candidate.VIN) {
				vins = append(vins, candidate.VIN)
			}
		}
	}
	vins = slices.DeleteFunc(append(vins, c.vins(false)...), func(vin string) bool { return recall.Vehicles[vin] != nil })
	if len(vins) > maxVehicles {
		c.errs["vins"] = errTooManyVehicles
	}
	slices.Sort(vins)
	return slices.Compact(vins)
}

func addAffected(c *composer, number string, published jcs.Value, vins []string) {
	for _, vin := range vins {
		c.add(submit.Entry{Type: rectype.RecallAffects, Vehicle: vin, Campaign: number, Body: jcs.Make().With("case", published)})
	}
}

func publishRecall(c *composer) {
	c.public = true
	recall := campaign(c)
	if recall.Case != "" {
		c.errs["campaign"] = i18n.M("record.error.published")
	}
	if notice, err := c.service.Recalls.Notice(c.ctx, c.request.By, recall.Number); err == nil {
		proposeNotice(c, notice)
	} else if !errors.Is(err, store.ErrNotFound) {
		c.fail(err)
	}
	body := c.body("component", "defect", "consequence", "remedy", "safety", "authority")
	vins := affectedVehicles(c, recall)
	total := fieldOf(c.schema(), "affected")
	total.Optional = true
	affected := max(c.value(total).Int, int64(len(vins)))
	if affected == 0 && c.errs["vins"].IsZero() {
		c.errs["vins"] = i18n.M("form.required")
	}
	published := c.record(body.With("campaign", jcs.Text(recall.Number)).With("affected", jcs.Number(affected)))
	addAffected(c, recall.Number, published, vins)
}

// proposeNotice prefills the form from an NHTSA notice. If a text has to be shortened to fit in a record, the form
// also shows the original text.
func proposeNotice(c *composer, notice recalls.Recall) {
	c.initial["authority"], c.initial["safety"] = "NHTSA", "yes"
	if notice.Affected > 0 {
		c.initial["affected"] = strconv.FormatInt(notice.Affected, 10)
	}
	c.note("none", i18n.M("recall.models", "models", notice.ModelNames()))
	for _, text := range []struct {
		name, full string
		shorten    func(string, int) string
	}{
		{"component", strings.Join(notice.Components, "; "), recalls.FirstSentences},
		// Retain the end of the text, because its first sentences only list the models.
		{"defect", notice.Defect, recalls.LastSentences},
		{"consequence", notice.Warning(), recalls.FirstSentences},
		{"remedy", notice.Remedy, recalls.FirstSentences},
	} {
		c.initial[text.name] = text.shorten(text.full, fieldOf(c.schema(), text.name).Kind.(record.Text).Max)
		if c.initial[text.name] != text.full {
			c.spec.Facts = append(c.spec.Facts, form.Fact{
				Tone: "warn", Text: i18n.M("recall.shortened", "field", c.message(text.name)), Detail: i18n.Raw(text.full),
			})
		}
	}
}

func extendRecall(c *composer) {
	recall := publishedCampaign(c)
	addAffected(c, recall.Number, jcs.Text(recall.Case), affectedVehicles(c, recall))
}

// continueRecall adds a record for each listed vehicle, all of which must have been logged in one of the given states.
func continueRecall(c *composer, recall recalls.Campaign, body jcs.Value, states ...string) {
	for _, vin := range c.vins(true) {
		status := recall.Vehicles[vin]
		if status == nil || !slices.Contains(states, status.Logged) {
			c.errs["vins"] = i18n.M("record.error.recall_state", "vin", vin)
			if status != nil && status.AwaitsReopening() {
				c.errs["vins"] = i18n.M("record.error.reopen_first", "vin", vin)
			}
			return
		}
		c.add(submit.Entry{
			Vehicle: vin, Campaign: recall.Number,
			Body: body.With("case", jcs.Text(recall.Case)).With("prev", jcs.Text(status.Last)),
		})
	}
}

func notifyRecall(c *composer) {
	continueRecall(c, publishedCampaign(c), c.body("means"), "open", "notified")
}

func liftRecall(c *composer) {
	recall, reason := publishedCampaign(c), c.code("reason", "vin_by_mistake", "scrapped", "other")
	continueRecall(c, recall, jcs.Make().With("reason", reason), "open", "notified")
}

// reopenRecall proposes the vehicles whose remedy is no longer in force, unless the user came from another vehicle.
func reopenRecall(c *composer) {
	recall := publishedCampaign(c)
	if recall.ToReopen > 0 && c.initial["vins"] == "" {
		var vins []string
		for vin, vehicle := range recall.Vehicles {
			if vehicle.AwaitsReopening() {
				vins = append(vins, vin)
			}
		}
		slices.Sort(vins)
		c.initial["vins"], c.initial["reason"] = strings.Join(vins[:min(len(vins), maxVehicles)], "\n"), "remedy_withdrawn"
		c.note("warn", i18n.M("record.reopen.proposed"))
	}
	reason := c.code("reason", "remedy_failed", "remedy_withdrawn", "other")
	continueRecall(c, recall, jcs.Make().With("again", jcs.Boolean(true)).With("reason", reason), "remedied")
}

func closeRecall(c *composer) {
	recall := publishedCampaign(c)
	c.add(submit.Entry{Campaign: recall.Number, Body: jcs.Make().
		With("case", jcs.Text(recall.Case)).
		With("prev", jcs.Text(recall.Case)).
		With("reason", c.code("reason", "all_found", "other")),
	})
}
