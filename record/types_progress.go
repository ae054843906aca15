package record

// The progress of a repair order.
func init() {
	states := Enum{
		"booked", "diagnosing", "awaiting_approval", "awaiting_parts", "in_progress", "ready", "collected", "cancelled",
	}
	define(Type{
		Name: "service.progress/1", Sentence: "the state of a repair order",
		Subjects: []string{"workshop"}, Writers: []string{"DLR"}, Fresh: "real time", Extension: true,
		Body: Object{
			may("expected", dayForm, "day of the appointment while booked; otherwise when the vehicle should be ready"),
			need("order", uuidForm, "identifies the repair order; its author's latest record gives the current state"),
			may("order_no", Text{32}, "number of the order, as in service.visit"),
			may("reading_in", reading, "leaf hash of the reading on arrival"),
			need("state", states, "state from event_time on; cancelled means that the vehicle did not come"),
			may("work_types", listOf(code, 50), "kinds of work, such as brakes"),
		},
		Example: `{"expected":"2026-05-06","order":"019df20c-5a00-7000-8000-000000000001","order_no":"A-1001",` +
			`"reading_in":"` + exampleHash + `","state":"awaiting_parts","work_types":["brakes"]}`,
	})
}
