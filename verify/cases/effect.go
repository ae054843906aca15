package cases

// Kinds of effect.
const (
	Replaced     = "replaced"     // the value, unit or event time is corrected
	Excluded     = "excluded"     // the reading is excluded from the judgement; see Reason
	Admitted     = "admitted"     // a decision admits an off-log reading
	Reattributed = "reattributed" // a reading entered for another vehicle belongs here
	Confirmed    = "confirmed"    // an arbitrator found the reading actual

	// undone is an internal effect. While in force, it cancels the effects of the case named in Reason.
	undone = "undone"
)

// Effect is the consequence of a decision for a reading. The original record remains unchanged.
type Effect struct {
	Target string `json:"target,omitempty"` // leaf hash of the odometer.reading, hex; "" when admitted
	By     string `json:"by"`               // leaf hash of the record that decided, hex
	Case   string `json:"case"`             // id of the case, hex
	Index  uint64 `json:"index"`            // log index of By
	Kind   string `json:"kind"`
	Reason string `json:"reason,omitempty"` // for Excluded: not_actual, duplicate or wrong_vehicle

	// The effective values: only the corrected fields for Replaced, and all fields for Admitted.
	Value     *int64 `json:"value,omitempty"`
	Unit      string `json:"unit,omitempty"`       // KMT or SMI
	Precision string `json:"precision,omitempty"`  // for Admitted: exact, rounded_10 ...
	EventTime string `json:"event_time,omitempty"` // with offset

	Author string `json:"author,omitempty"` // for Admitted: the deciding member
	Note   string `json:"note,omitempty"`   // for Reattributed: the reading's original note
}
