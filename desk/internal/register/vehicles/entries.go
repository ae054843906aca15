package vehicles

import (
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// RecordReadings lets a user open the record forms and the pages of entries.
var RecordReadings = authz.Permit("records.readings", authz.Handlers)

// EntryPath returns the URL path of the staff's page about an entry.
func EntryPath(vin, leaf string) string { return Path(vin) + "/entries/" + leaf }

// Version describes one version of an entry in a line, with its date and mileage.
func Version(r *record.Record) i18n.Message { return i18n.Value(version{r}) }

type version struct{ record *record.Record }

func (v version) Format(l locale.Language) string { return effective.Summary(v.record, l) }

// TitleIn is like Title, but names a withdrawal or amendment by the entry that it concerns.
func TitleIn(history *readmodel.History, r *record.Record) i18n.Message {
	switch c := history.Meaning.Effective.Correction(verify.Hex(r.Hash)); {
	case c == nil || c.Target == nil:
		return Title(r)
	case c.Version == nil:
		return i18n.M("entry.title.withdrawal", "entry", Version(c.Target.Original))
	default:
		return i18n.M("entry.title.amendment", "entry", Version(c.Version))
	}
}

// PendingCorrection returns the author's latest correction if it still awaits a decision, or else nil.
func PendingCorrection(e *effective.Entry) *effective.Correction {
	n := len(e.Corrections)
	if n == 0 || e.Corrections[n-1].Outcome != effective.NeedsDecision || e.State == effective.StruckOut {
		return nil
	}
	return e.Corrections[n-1]
}

// EntryStatus states in a few words what has happened to an entry. It is zero if nothing has.
func EntryStatus(e *effective.Entry) form.Fact {
	switch {
	case PendingCorrection(e) != nil:
		return form.Fact{Tone: "warn", Text: i18n.M("entry.state.pending")}
	case e.State != effective.Unchanged:
		return form.Fact{Tone: "none", Text: i18n.M("entry.state." + string(e.State))}
	case e.Finding != nil && e.Finding.True:
		return form.Fact{Tone: "good", Text: i18n.M("entry.state.confirmed")}
	}
	return form.Fact{}
}

// FindingOn states an arbitrator's finding on an entry.
func FindingOn(finding *effective.Finding) form.Fact {
	if finding.True {
		return form.Fact{Tone: "good", Text: i18n.M("entry.found_true")}
	}
	return form.Fact{Tone: "bad", Text: i18n.M("entry.found_untrue")}
}

// SameEvent returns the leaf hashes of the records that the history lists in one row with a given record.
func SameEvent(history *readmodel.History, lang i18n.Language, leaf string) (leaves []string) {
	for _, event := range history.In(lang).Events {
		if slices.ContainsFunc(event.Records, func(r *verify.Result) bool { return verify.Hex(r.Hash) == leaf }) {
			for _, r := range event.Records {
				leaves = append(leaves, verify.Hex(r.Hash))
			}
		}
	}
	return leaves
}
