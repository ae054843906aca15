package cases

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// Papers lists the kinds of attachment that a case record requires. An empty string in the result means any kind.
// Pass a nil status for a record that opens a case.
func Papers(typ string, body jcs.Value, s *Status) (kinds []string) {
	name := ""
	if s != nil {
		name = s.Kind
	} else if t := record.Lookup(typ); t != nil {
		name = t.Case
	}
	def := Lookup(name)
	if def == nil {
		return nil
	}
	i := slices.IndexFunc(def.Steps, func(st Step) bool {
		on, outcome, named := strings.Cut(st.On, ":")
		return on == typ && (!named || outcome == outcomeOf(body)) && (s == nil && st.From == "" || s != nil && among(st.From, s.State))
	})
	if i < 0 {
		return nil
	}
	for need := range strings.FieldsSeq(def.Steps[i].Needs) {
		what, kind, _ := strings.Cut(need, ":")
		switch {
		case what == "attachment", what == "attachments", what == "proof":
			kinds = append(kinds, kind)
		case what == "reports" && body.Get("parts_requested").Int == 1:
			kinds = append(kinds, "defect_report", "specialist_report")
		case what == "drawing" && body.Get("unique").Int == 1:
			kinds = append(kinds, "technical_description")
		case what == "answer" && body.Get("position").Str == "denies":
			kinds = append(kinds, "answer")
		case what == "named" && len(s.Missing) > 0:
			kinds = append(kinds, s.Missing...)
		case what == "named":
			kinds = append(kinds, "")
		}
	}
	return kinds
}
