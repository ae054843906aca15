package render

// These types mirror the JSON that package judge writes. They exist to generate the schema, and a test compares them
// with real output.

type judgementForm struct {
	Format         string       `json:"format" enum:"milepost/judgement@v1"`
	AsOf           string       `json:"as_of" doc:"evaluation time"`
	Result         string       `json:"result" enum:"logical|logical_after_correction|illogical|no_judgement"`
	Reasons        []string     `json:"reasons" doc:"two-digit codes; the first determines the result"`
	Rules          string       `json:"rules" doc:"version of the rules that supplied the parameters"`
	Range          []uint64     `json:"range" doc:"log indices of the first and the last record; empty if there is none"`
	Judged         int          `json:"judged" doc:"readings that were judged"`
	Withheld       int          `json:"withheld" doc:"records of the vehicle's history whose contents are withheld"`
	Breaks         []breakForm  `json:"breaks" doc:"where readings contradict each other"`
	Corrected      []corrected  `json:"corrected" doc:"readings that a decision corrected"`
	Excluded       []excluded   `json:"excluded" doc:"readings that a decision sets aside"`
	Admitted       []admitted   `json:"admitted" doc:"readings that a decision added"`
	Flags          []flagForm   `json:"flags" doc:"observations that do not affect the result"`
	Distance       int64        `json:"distance_at_least_km" doc:"least distance covered, assuming that no reading is too high"`
	ShownOnly      *shownForm   `json:"shown_only,omitempty" doc:"with reason 12: the result for the visible records"`
	WithoutDispute *outcomeForm `json:"without_dispute,omitempty" doc:"with reason 10: the result without the open dispute"`
}

type outcomeForm struct {
	Result  string   `json:"result"`
	Reasons []string `json:"reasons"`
}

type shownForm struct {
	Result         string       `json:"result"`
	Reasons        []string     `json:"reasons"`
	WithoutDispute *outcomeForm `json:"without_dispute,omitempty" doc:"with reason 10: the result without the open dispute"`
}

type breakForm struct {
	Kind        string           `json:"kind" enum:"isolated|sustained|tied|both_sides" doc:"an isolated break identifies the suspect readings; other kinds list both sides without blaming either"`
	Why         string           `json:"why" enum:"drop|too_fast|impossible_speed"`
	Readings    []string         `json:"readings" doc:"leaf hashes"`
	Against     []string         `json:"against" doc:"leaf hashes of the readings that contradict them"`
	From        string           `json:"from" doc:"leaf hash of the reading before the mileage changed"`
	To          string           `json:"to" doc:"leaf hash of the reading after the change"`
	Amount      int64            `json:"amount_km"`
	Suggestions []suggestionForm `json:"suggestions" doc:"up to three suggested values per reading, best first; none is applied"`
}

type suggestionForm struct {
	Kind   string `json:"kind" enum:"transposed|unit_mixed|extra_digit|missing_digit|digit_typo"`
	Record string `json:"record" doc:"leaf hash of the reading"`
	Unit   string `json:"unit" enum:"KMT|SMI"`
	Value  int64  `json:"value"`
}

type corrected struct {
	Record    string `json:"record"`
	By        string `json:"by" doc:"leaf hash of the decision"`
	Entered   Value  `json:"entered"`
	Effective Value  `json:"effective"`
}

type excluded struct {
	Record string `json:"record"`
	By     string `json:"by"`
	Reason string `json:"reason" enum:"not_actual|duplicate|wrong_vehicle|withdrawn"`
}

type admitted struct {
	Record string `json:"record"`
	By     string `json:"by"`
	Kind   string `json:"kind" enum:"admitted|reattributed"`
}

type flagForm struct {
	Code    string `json:"code"`
	Record  string `json:"record,omitempty" doc:"leaf hash; absent when it is about the vehicle"`
	By      string `json:"by,omitempty" doc:"leaf hash of the decision"`
	Days    int64  `json:"days,omitempty"`
	Seconds int64  `json:"seconds,omitempty"`
	Amount  int64  `json:"amount_km,omitempty"`
	Count   int64  `json:"count,omitempty"`
}
