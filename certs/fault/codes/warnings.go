package codes

// Warnings returns the warnings that an author may see before submitting a record.
func Warnings() Section { return warnings }

var warnings = Section{Title: "Warnings",
	Do: "check the record; warnings do not block submission, and a reading can acknowledge them in `confirmed`",
	Codes: []Code{
		{Name: "first_record", Means: "this is the first record for the VIN", Do: "check the VIN against the vehicle"},
		{Name: "check_digit", Means: "the VIN's check digit does not match", Do: "check the VIN against the vehicle"},
		{Name: "noncharacter", Means: "the text contains a Unicode noncharacter, such as U+FFFF (RFC 7493)"},
		{Name: "entered_twice",
			Means: "the author has already entered an order, claim, test or return with this number for the vehicle"},
		{Name: "drop", Means: "the reading conflicts with other readings: the mileage would decrease"},
		{Name: "rate", Means: "the reading implies an implausible distance for the time between readings"},
		{Name: "rate_impossible", Means: "the reading implies an impossible distance for the time between readings"},
		{Name: "jump", Means: "the distance since the previous reading is unusually large"},
		{Name: "static", Means: "the mileage has barely changed over a long period"},
		{Name: "duplicate", Means: "the author has already entered this reading"},
		{Name: "unit_changed", Means: "the previous reading uses a different unit"},
		{Name: "sentinel", Means: "the value looks like a placeholder"},
		{Name: "late", Means: "the event is being recorded late"},
		{Name: "very_late", Means: "the event is being recorded very late"},
		{Name: "future_dated", Means: "the event is dated in the future"},
		{Name: "replacement_unattested",
			Means: "no other member recorded a reading shortly before the odometer was replaced"},
		{Name: "rollover_unattested",
			Means: "no other member recorded a reading shortly before the odometer rolled over"},
		{Name: "rollover_implausible", Means: "the odometer was too far below its maximum to roll over"},
	}}
