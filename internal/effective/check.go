package effective

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
)

// Obstacle is the reason why a type of record cannot be withdrawn or amended.
type Obstacle string

// The obstacles.
const (
	CaseStep     Obstacle = "case_step"
	LiftedRecall Obstacle = "lifted_recall"
	IsCorrection Obstacle = "correction"
	AccessRecord Obstacle = "access"
	Erasure      Obstacle = "erasure"
	NoEntry      Obstacle = "no_entry"
)

// obstacles holds the reason and the remedy for each obstacle.
var obstacles = map[Obstacle][2]string{
	CaseStep:     {"it is a step in a case, on which the other parties rely", "continue the case: withdraw it, file a new version, appeal or dispute the decision"},
	LiftedRecall: {"a lifted recall is closed permanently", "publish a new recall"},
	IsCorrection: {"it is itself a correction", "correct the original entry again"},
	AccessRecord: {"it documents who could read the history", "revoke a grant with `milepost access revoke`, or issue a new document"},
	Erasure:      {"it orders or confirms that data is erased or retained", "release a hold with hold.released; an erasure cannot be undone"},
	NoEntry:      {"it is not a known entry about a vehicle", "publish a newer record instead"},
}

// ObstacleOf returns the reason why a type cannot be corrected, or "" if it can.
func ObstacleOf(recordType string) Obstacle {
	switch recordType {
	case rectype.RecallAffects, rectype.RecallNotified, rectype.RecallRemedied:
		return ""
	case rectype.RecallLifted:
		return LiftedRecall
	case rectype.CorrectionWithdrawn, rectype.CorrectionAmended:
		return IsCorrection
	case rectype.PersonalErased, rectype.DocumentErased, rectype.HoldPlaced, rectype.HoldReleased:
		return Erasure
	}
	switch def := record.Lookup(recordType); {
	case def != nil && def.Subjects[0] == "access":
		return AccessRecord
	case def == nil || def.Subjects[0] != "vehicle" && def.Subjects[0] != "workshop":
		return NoEntry
	case def.Case != "":
		return CaseStep
	}
	return ""
}

// Correctable fails with the code not_correctable if records of a type cannot be withdrawn or amended.
func Correctable(recordType string) error {
	obstacle := ObstacleOf(recordType)
	if obstacle == "" {
		return nil
	}
	return fault.New("not_correctable", "body.target", recordType+" cannot be withdrawn or amended: "+obstacles[obstacle][0]).
		WithHint(obstacles[obstacle][1])
}

// MayCorrect fails unless a member may withdraw or amend a record. The codes are not_correctable and not_author.
func MayCorrect(member string, target *record.Record) error {
	if err := Correctable(target.Type); err != nil {
		return err
	}
	if member != target.Author {
		return fault.New("not_author", "body.target", "only "+target.Author+" can withdraw or amend this entry").
			WithHint("ask that member, or dispute the entry with `milepost record dispute`")
	}
	return nil
}

// Check fails unless a withdrawal or amendment is valid for its target. It does not tell whether the correction takes
// effect. The codes are those of MayCorrect, and field.
func Check(correction, target *record.Record) error {
	if err := MayCorrect(correction.Author, target); err != nil {
		return err
	}
	if subject := subjectOf(target); len(correction.Subjects) > 0 && correction.Subjects[0] != subject {
		return fault.New("field", "subjects", "a correction belongs to the history of its entry, "+subject)
	}
	version := amendedVersion(correction, target)
	if version == nil {
		return nil
	}
	if version.Type != target.Type && !(rectype.IsReading(version.Type) && rectype.IsReading(target.Type)) {
		return fault.New("field", "body.replacement_type", "the entry has the type "+target.Type)
	}
	for _, f := range target.Def.Body {
		if !Amendable(target.Type, f) && !sameValue(version.Body.Get(f.Name), target.Body.Get(f.Name)) {
			return fault.New("field", "body.replacement."+f.Name, "an amendment cannot change this field").
				WithHint("withdraw the entry and enter it again")
		}
	}
	if version.Def.Rule != nil {
		return version.Def.Rule(version)
	}
	return nil
}

// Amendable reports whether an amendment may change a field. References and identifiers link an entry with others. Of a
// reading, only the mileage can change, because its other fields are evidence for or against that mileage.
func Amendable(recordType string, f record.Field) bool {
	if rectype.IsReading(recordType) {
		return f.Name == "value" || f.Name == "unit"
	}
	_, isReference := f.Kind.(record.Ref)
	return !isReference && !slices.Contains([]string{"case", "prev", "again", "order"}, f.Name)
}

// subjectOf returns the vehicle or workshop history of an entry.
func subjectOf(r *record.Record) string {
	i := slices.IndexFunc(r.Subjects, func(s string) bool { return !strings.HasPrefix(s, "campaign/") })
	if i < 0 {
		return ""
	}
	return r.Subjects[i]
}
