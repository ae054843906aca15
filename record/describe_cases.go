package record

import (
	"cmp"
	"strings"

	"github.com/milepost-log/milepost/internal/locale"
)

// caseDescribers describe corrections, disputes, warranty claims and part orders.
var caseDescribers = map[string]func(describer) Description{
	"case.evidence":  describeSubmission,
	"case.message":   describeSubmission,
	"case.withdrawn": describeSubmission,
	"correction.requested": func(d describer) Description {
		title := d.title("", "reason", d.code("reason"))
		return titled(d.Labelled(title, d.correctionIn("claim", "correction.claimed")))
	},
	"correction.decided": func(d describer) Description {
		title := d.Labelled(d.title(d.text("outcome")), d.correctionIn("effective", "correction.effective"))
		return titled(d.Clauses(title, d.correctionIn("admits", "correction.admitted")))
	},
	"correction.withdrawn": func(d describer) Description {
		return titled(d.title("", "record", d.hash("target"), "reason", d.code("reason")))
	},
	"record.reattributed": describeReattribution,
	"dispute.opened": func(d describer) Description {
		return titled(d.Plural(d.id, d.length("targets"),
			"party", d.Code("party", d.text("for")), "claim", d.code("claim"), "arbitrator", d.text("arbitrator")))
	},
	"dispute.answered": describeBy("position"),
	"dispute.decided":  func(d describer) Description { return titled(d.title("", "findings", d.findings())) },
	"dispute.appealed": describePlain,
	"dispute.appeal_decided": func(d describer) Description {
		return titled(d.title("", "outcome", d.Code("appeal", d.text("outcome")), "findings", d.findings()))
	},
	"warranty.cover": describeCover,
	"warranty.claim": describeClaim,
	"warranty.status": func(d describer) Description {
		title := d.title("", "status", d.Code("claim.status", d.text("status")))
		return titled(d.Labelled(title, d.codes("missing")), d.optional("reason", d.code))
	},
	"warranty.assessed": func(d describer) Description {
		var covered int64
		for _, line := range d.body.Get("lines").List {
			covered += line.Get("covered").Int
		}
		return titled(d.title("", "covered", Thousands(covered), "lines", Thousands(d.length("lines"))))
	},
	"warranty.job_report":        describePlain,
	"warranty.payment_requested": describePlain,
	"warranty.paid":              describePlain,
	"warranty.appealed":          describePlain,
	"warranty.appeal_decided": func(d describer) Description {
		return titled(d.title("", "outcome", d.Code("appeal", d.text("outcome"))))
	},
	"part.order": func(d describer) Description {
		title := d.title("", "status", d.code("status"))
		if d.body.Has("part_no") {
			title = d.title("placed", "part", d.text("part_no"))
		}
		return titled(title, d.when(d.flag("unique"), "order.unique"), d.optional("expected", d.day),
			d.optional("reason", d.code))
	},
	"part.return": func(d describer) Description {
		return titled(d.title("", "status", d.code("status")), d.optional("reason", d.code))
	},
}

func describeAmendment(d describer) Description {
	title := d.title("", "record", d.hash("target"), "reason", d.code("reason"))
	def, replacement := Lookup(d.text("replacement_type")), d.body.Get("replacement")
	if def == nil || def.Governed() || def.Field("replacement") != nil {
		return titled(title)
	}
	version, mileage := def.Describe(replacement, string(d.Language)), d.within(replacement)
	if replacement.Has("reading") {
		mileage = d.within(replacement.Get("reading"))
	}
	date, _, _ := strings.Cut(d.text("event_time"), "T")
	return titled(title).with(locale.List(version.Title, mileage.mileage())).with(version.Details...).
		with(d.when(date != "", "correction.date", "date", d.Day(date)))
}

func describeSubmission(d describer) Description {
	return titled(d.title("", "case", d.hash("case")), d.optional("reason", d.code))
}

// correctionIn formats a message with the value, unit and time that a field claims or sets. It returns "" if the field
// has none of them.
func (d describer) correctionIn(field, id string, pairs ...string) string {
	c := d.within(d.body.Get(field))
	correction := locale.List(
		cmp.Or(c.mileage(), c.when(c.body.Has("unit"), "correction.unit."+c.text("unit"))),
		c.when(c.body.Has("event_time"), "correction.time", "time", c.text("event_time")),
	)
	return d.when(correction != "", id, append(pairs, "correction", correction)...)
}

// findings counts an arbitrator's findings by result, and lists the corrections.
func (d describer) findings() string {
	var phrases, corrections []string
	count := map[string]int64{}
	for _, object := range d.body.Get("findings").List {
		finding := d.within(object)
		count[finding.text("finding")]++
		corrections = append(corrections,
			finding.correctionIn("effective", "findings.corrected", "record", finding.hash("target")))
	}
	for _, result := range []string{"actual", "not_actual", "undetermined"} {
		if count[result] > 0 {
			phrases = append(phrases, d.Plural("findings."+result, count[result]))
		}
	}
	return locale.List(append(phrases, corrections...)...)
}

func describeReattribution(d describer) Description {
	unknown := d.T("reattributed.unknown")
	from, to, mileage := unknown, cmp.Or(d.text("to_vehicle"), unknown), ""
	if carried, err := openCarried(d.body); err == nil {
		from, mileage = strings.TrimPrefix(carried.Vehicle(), "vehicle/"), d.within(carried.Body).mileage()
	}
	if mileage == "" {
		return titled(d.title("unread", "from", from, "to", to))
	}
	return titled(d.title("", "reading", mileage, "from", from, "to", to))
}

func describeCover(d describer) Description {
	return titled(
		d.title("", "coverage", d.code("coverage"), "start", d.day("starts"), "end", d.day("ends")),
		d.when(d.body.Has("limit_km"), "cover.limit", "distance", d.kilometres("limit_km")),
	).with(d.Clauses(
		d.when(d.body.Has("parts_groups"), "cover.groups", "groups", d.codes("parts_groups")),
		d.when(d.body.Has("exclusions"), "cover.exclusions", "groups", d.codes("exclusions")),
		d.when(!d.flag("transferable"), "cover.personal"),
	))
}

func describeClaim(d describer) Description {
	title := locale.List(d.Plural(d.id, d.length("lines"), "order", d.text("order_no")),
		d.when(d.flag("parts_requested"), "claim.parts"))
	amended := d.when(d.body.Has("prior"), "claim.version", "version", d.number("version"), "prior", d.hash("prior"))
	return titled(d.Clauses(title, amended)).with(d.optional("failure_date", d.day)).with(d.workLines()...)
}
