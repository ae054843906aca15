package importplan

// Codes of the warnings that only an import gives. Package codes explains them.
const (
	WarnVerdictWorse      = "verdict_worse"
	WarnDateChanged       = "date_changed"
	WarnPossibleTotal     = "possible_total"
	WarnCostUnchecked     = "cost_unchecked"
	WarnLocationUnchecked = "location_unchecked"
)
