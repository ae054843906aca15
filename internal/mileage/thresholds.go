package mileage

const (
	km         = 1_000_000 // millimetres
	year       = 365       // days
	daySeconds = 86_400
)

// Thresholds for explaining a decrease. Percentages are of the vehicle's usual pace unless stated otherwise.
const (
	tolerance       = 100 * km   // a smaller decrease is ignored
	smallDifference = 2_000 * km // a decrease up to this is rounding or a wrong date, too little to be worth a fraud
	roundFigure     = 5_000      // people round to multiples of this many units
	roundingPercent = 5          // rounding changes a mileage by less than this percentage

	retestDays     = 60 // a wrong value may be copied for this long
	retestReadings = 4  // a wrong value may appear in at most this many readings

	onPacePercent   = 60  // without the suspect reading, the history must continue at least at this pace
	offPacePercent  = 150 // a step at this pace or more is out of character
	recoveryPercent = 200 // a low reading is an error if the next step is at least this fast

	impossiblePace = 1_000 * km
	defaultPace    = 15_000 * km / year // assumed when the history is too short to have a pace

	rolloverMarginPercent = 25   // share of the odometer's range on either side of zero in which a rollover is plausible
	lastFiveDigitYear     = 2000 // newer vehicles are assumed to have at least six digits
)

// Thresholds for the evidence that Yes requires.
const (
	promptDays = 5 // a record logged within this many days of its event was made at the time

	minObservedDays    = 180        // shortest period that the readings of a used vehicle must span
	minObservedPercent = 25         // least share of the vehicle's life that the readings must span
	firstInspection    = 4 * year   // a vehicle may go unseen for this long after it was built
	newVehicle         = 5_000 * km // a vehicle first read below this has been observed from new

	staleDays = 2*year + 90 // maximum age of the last reading: a two-yearly inspection may be a little overdue

	longGapDays    = 2 * year // a longer gap must show a normal pace
	gapPacePercent = 40
	maxGapDays     = 5 * year // a longer gap is a finding at any pace

	stationaryDays     = 300
	stationaryDistance = 161 * km // 100 miles
	stationaryPercent  = 10

	jumpDistance = 20_000 * km
	jumpPercent  = 400
	extremePace  = 200_000 * km / year // a jump at this pace is a finding even if later readings continue from it

	otherSourcePercent = 2 // share by which a control unit or a document may exceed the odometer
)
