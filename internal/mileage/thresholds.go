package mileage

const (
	km         = 1_000_000 // one kilometre in millimetres
	year       = 365       // one year in days
	daySeconds = 86_400
)

// Thresholds for explaining a decrease. Percentages are of the vehicle's usual pace unless stated otherwise.
const (
	tolerance = 100 * km // decreases below this distance are ignored
	// smallDifference is the largest decrease that is attributed to rounding or a wrong date. A rollback of this
	// size would not be worthwhile.
	smallDifference = 2_000 * km
	roundFigure     = 5_000 // people round mileages to multiples of this many kilometres or miles
	roundingPercent = 5     // rounding changes a mileage by less than this percentage

	retestDays     = 60 // period in which a retest may repeat a wrong value
	retestReadings = 4  // a wrong value may appear in at most this many readings

	onPacePercent   = 60  // minimum pace of the history once the suspect reading is removed
	offPacePercent  = 150 // a step at or above this pace is unusual for the vehicle
	recoveryPercent = 200 // a low reading is an error if the next step is at least this fast

	impossiblePace = 1_000 * km
	defaultPace    = 15_000 * km / year // assumed when the history is too short to measure a pace

	rolloverMarginPercent = 25   // readings within this percentage of the odometer's range count as near the rollover
	lastFiveDigitYear     = 2000 // newer vehicles are assumed to have at least six digits
)

// Thresholds for the evidence that the verdict Yes requires.
const (
	promptDays = 5 // a record is prompt if it is logged within this many days of its event

	minObservedDays    = 180        // shortest period that the readings of a used vehicle must span
	minObservedPercent = 25         // minimum percentage of the vehicle's life that the readings must span
	firstInspection    = 4 * year   // a vehicle needs no reading for this long after it was built
	newVehicle         = 5_000 * km // a vehicle counts as new if its first reading is below this distance

	staleDays = 2*year + 90 // maximum age of the last reading; allows for a late two-yearly inspection

	longGapDays    = 2 * year // longer gaps between readings are reported if the pace is abnormally low
	gapPacePercent = 40
	maxGapDays     = 5 * year // longer gaps between readings are always reported

	stationaryDays     = 300
	stationaryDistance = 161 * km // 100 miles
	stationaryPercent  = 10

	jumpDistance = 20_000 * km
	jumpPercent  = 400
	extremePace  = 200_000 * km / year // faster jumps are reported even if later readings confirm them

	otherSourcePercent = 2 // percentage by which a control unit or document may exceed the odometer
)
