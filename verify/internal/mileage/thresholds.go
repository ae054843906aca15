package mileage

import "github.com/milepost-log/milepost/internal/scalar"

const (
	km         = scalar.Kilometre // one kilometre in millimetres
	year       = 365              // one year in days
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
	magnitude       = 8   // a value that is off by this factor is wrong by an order of magnitude

	firstUseDays = year + year/2 // a longer period after the first reading may be a lease, with a pace of its own

	impossiblePace      = 1_000 * km
	impossibleLorryPace = 2_000 * km         // for a vehicle in long-haul use, which may have two drivers
	defaultPace         = 15_000 * km / year // assumed when the history is too short to measure a pace

	rolloverMarginPercent = 25   // readings within this percentage of the odometer's range count as near the rollover
	lastFiveDigitYear     = 2000 // newer vehicles are assumed to have at least six digits
)

// Thresholds for late records.
const (
	promptDays = 5    // a record is late if it is logged more than this many days after its event
	freshDays  = 180  // a late record cannot earn the verdict Yes for this long after it was logged
	tradeDays  = year // a trader's late records cannot do so for this long after the trade

	// The history is judged again at the start of this many batches of late records, and after as many members' last
	// batches. The limit is lower for long histories, because the work of each judgement can be quadratic.
	batchViews       = 4
	batchViewsIfLong = 2
	longHistory      = 2_000 // readings
)

// Thresholds for old, small findings.
const (
	expiryDays = 2 * year // a small finding becomes a note after this period of higher readings
	maxExpired = 2        // a history with more small anomalies than this retains all of them

	maxExpiredDistance = 20_000 * km // a period of little use that could hide more than this never expires
	maxExpiredPercent  = 20          // the same limit, as a percentage of the vehicle's total distance
)

// Thresholds for the evidence that the verdict Yes requires.
const (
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
