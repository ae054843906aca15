package imports

import (
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/privacy"
	"github.com/milepost-log/milepost/internal/importing/importplan"
)

// Texts returns the order number and the kinds of work that a work order would put on the log.
func Texts(entry importplan.Entry) []string {
	order := entry.Draft.Order
	if order == nil {
		return nil
	}
	texts := []string{order.OrderNo}
	for _, line := range order.Lines() {
		texts = append(texts, strings.ReplaceAll(line.WorkType, "_", " "))
	}
	return texts
}

// checkTexts refuses a plan that would put contact details on the log.
func checkTexts(plan *importplan.Plan) error {
	for entry := range plan.Entries(0, importplan.New, importplan.Suspicious) {
		// The first text is the order number. It gets a less strict check, because it may resemble a phone number.
		check := privacy.CheckIdentifier
		for _, text := range Texts(entry) {
			if problem := check(text); !problem.IsZero() {
				return form.Errors{"file": i18n.M("import.line_error", "line", entry.Lines[0], "reason", problem)}
			}
			check = privacy.Check
		}
	}
	return nil
}
