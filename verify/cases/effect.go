package cases

// Kinds of effect.
const (
	Replaced     = "replaced"     // the value, unit or event time is corrected
	Excluded     = "excluded"     // the reading is excluded from the judgement; see Reason
	Admitted     = "admitted"     // a decision adds a reading that was never logged
	Reattributed = "reattributed" // a reading entered for another vehicle belongs to this vehicle
	Confirmed    = "confirmed"    // an arbitrator ruled that the reading is the actual mileage

	// undone is an effect that only this package uses. While it is in force, it cancels the effects of the case
	// whose ID is in Effect.Reason.
	undone = "undone"
)

// Effect is the consequence of a decision for a reading. The original record remains unchanged.
type Effect struct {
	Target string `json:"target,omitempty"` // hex leaf hash of the odometer.reading; "" if Kind is Admitted
	By     string `json:"by"`               // hex leaf hash of the deciding record
	Case   string `json:"case"`             // id of the case, hex
	Index  uint64 `json:"index"`            // log index of the deciding record
	Kind   string `json:"kind"`
	Reason string `json:"reason,omitempty"` // for Excluded: not_actual, duplicate or wrong_vehicle

	// The following fields hold the reading's values after the decision. A Replaced effect sets only the corrected
	// fields, and an Admitted effect sets all of them.
	Value     *int64 `json:"value,omitempty"`
	Unit      string `json:"unit,omitempty"`       // KMT or SMI
	Precision string `json:"precision,omitempty"`  // for Admitted: exact, rounded_10, and so on
	EventTime string `json:"event_time,omitempty"` // includes the UTC offset

	Author string `json:"author,omitempty"` // for Admitted: the deciding member
	Note   string `json:"note,omitempty"`   // for Reattributed: the reading's original note
}
