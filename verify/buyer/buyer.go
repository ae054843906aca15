package buyer

import (
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
)

// Ask is the buyer's question in English. Answer.Question returns it in the answer's language.
const Ask = "May I trust this mileage?"

// State is the verdict in one word.
type State string

// The possible verdicts.
const (
	Yes     State = "yes"
	Careful State = "careful"
	No      State = "no"
	CantSay State = "cant_say"
)

// Question holds the buyer's inputs. The verdict is computed from these inputs and the verification report.
type Question struct {
	File []byte    // the submitted bytes, used to recognise a photo or a PDF; may be nil
	VIN  string    // the VIN read from the car; "" if none was entered
	Now  time.Time // current time on the reader's device
	Unit string    // unit of all distances, KMT or SMI; "" for the unit of the odometer
	Lang string    // language of all sentences: en, fr, de or it; anything else selects English

	Dashboard     *int64 // the value on the dashboard today; nil if none was entered
	DashboardUnit string // unit of Dashboard; "" selects the same unit as the answer
}

// Answer is the verdict with its explanation.
type Answer struct {
	State    State    `json:"state" enum:"yes|careful|no|cant_say" doc:"the verdict; the most serious finding decides"`
	Sentence string   `json:"sentence" doc:"the main reason, in one sentence"`
	More     []string `json:"more,omitempty" doc:"further explanation"`
	Do       []string `json:"do" doc:"advice, most important first"`
	Reasons  []Reason `json:"reasons" doc:"all findings, most serious first"`
	Notes    []Reason `json:"notes,omitempty" doc:"old, small findings that later readings outweigh; they do not affect the verdict"`

	NotCounted []NotCounted `json:"not_counted,omitempty" doc:"late records that had no part in the verdict, in log order"`

	DashboardAtLeastKM *int64 `json:"dashboard_at_least_km,omitempty" doc:"the lowest value that the dashboard should show; absent if no reading is reliable"`
	CoveredAtLeastKM   *int64 `json:"covered_at_least_km,omitempty" doc:"with no: the least distance that the car has covered, whatever its dashboard shows"`
	TotalKM            *int64 `json:"total_km,omitempty" doc:"with any verdict: the distance that the readings show, including earlier odometers and excluding probable entry errors"`
	InDoubtKM          *int64 `json:"in_doubt_km,omitempty" doc:"the largest distance that any finding puts in doubt; absent if no finding has a known size"`

	LastReading   *DatedDistance `json:"last_reading,omitempty" doc:"the latest judged reading, after any correction"`
	Decrease      *DatedDistance `json:"decrease,omitempty" doc:"the largest decrease, whatever its explanation, and the date of the lower reading"`
	Damage        *Damage        `json:"damage,omitempty" doc:"the most severe damage or write-off that was reported"`
	DashboardUnit string         `json:"dashboard_unit,omitempty" enum:"KMT|SMI" doc:"the unit assumed for a dashboard value that is entered without one"`

	Evidence *Evidence `json:"evidence,omitempty" doc:"the extent of the evidence; absent if there is no usable reading"`
	Compared *Reason   `json:"dashboard,omitempty" doc:"the result for an entered dashboard value: consistent, lower, slightly_lower, rolled_over, stationary, higher or unknown"`
	Beside   []Beside  `json:"beside" doc:"other facts that a buyer needs: theft, write-off, recalls, inspection"`

	// Dashboard and Covered repeat the two distances above in the reader's unit. LastRead is the latest reading as it
	// was entered. Each is zero if it does not apply.
	Dashboard, Covered, LastRead Figure `json:"-"`

	report   *verify.Report // nil if the answer was decoded from JSON
	question Question
}

// Reason is one finding.
type Reason struct {
	Code      string `json:"code"`
	Sentence  string `json:"sentence"`
	InDoubtKM int64  `json:"in_doubt_km,omitempty" doc:"the distance that the finding puts in doubt; absent if unknown"`
	Date      string `json:"date,omitempty" doc:"the day on which the problem became visible, as YYYY-MM-DD"`
}

// NotCounted is a record that was logged late and had no part in the verdict.
type NotCounted struct {
	Record   string `json:"record" doc:"leaf hash, in hex"`
	Code     string `json:"code" enum:"backdated|late" doc:"backdated: it would have softened a finding or lowered a figure; late: it is too new to earn yes"`
	Sentence string `json:"sentence"`
}

// Damage is a report of damage to the vehicle.
type Damage struct {
	Severity string `json:"severity" doc:"minor, moderate, severe, or a write-off: total_loss, salvage, flood or scrapped"`
	Date     string `json:"date" doc:"YYYY-MM-DD"`
}

// DatedDistance is a distance and the day to which it belongs.
type DatedDistance struct {
	KM   int64  `json:"km"`
	Date string `json:"date" doc:"YYYY-MM-DD"`
}

// Evidence summarises the readings on which a verdict rests.
type Evidence struct {
	Sources        int    `json:"sources" doc:"members that supplied usable readings"`
	Readings       int    `json:"readings"`
	LateReadings   int    `json:"late_readings,omitempty" doc:"further readings that are not counted yet, because they were logged late"`
	DaysCovered    int64  `json:"days_covered" doc:"from the first usable reading to the last"`
	LongestGapDays int64  `json:"longest_gap_days" doc:"longest period without a reading, including the time since the last"`
	FileAgeDays    *int64 `json:"file_age_days,omitempty" doc:"absent if unknown"`
	Sentence       string `json:"sentence" doc:"the same in one line"`
}

// Sign is the severity of a fact.
type Sign string

// The severity levels.
const (
	Good Sign = "good"
	Warn Sign = "warn"
	Bad  Sign = "bad"
)

// Beside is a fact about the vehicle other than its mileage.
type Beside struct {
	Code     string `json:"code"`
	Sign     Sign   `json:"sign" enum:"good|warn|bad"`
	Sentence string `json:"sentence"`
}

// Figure is a distance. Text is the exact form in which it appears in the answer's sentences.
type Figure struct {
	Value int64
	Unit  string // KMT or SMI
	Text  string // such as 84,210 km
}

// Of returns the verdict for a proof file, given the file's verification report. It returns nil if the question is
// not about a vehicle, for example if the file describes a recall campaign and no VIN was entered.
func Of(r *verify.Report, q Question) *Answer {
	recall := r.Subject != "" && !strings.HasPrefix(r.Subject, "vehicle/")
	if recall && (q.VIN == "" || r.Genuine) || strings.HasPrefix(q.VIN, "campaign/") {
		return nil
	}
	a := &Answer{Beside: []Beside{}, report: r, question: q}
	if !r.Genuine || r.Found == nil {
		a.explain([]finding{unverified(r, q)})
		return a
	}
	newCar(r, q).answer(a)
	return a
}

// In returns the same answer in another language. A nil answer, or one decoded from JSON, is returned unchanged.
func (a *Answer) In(lang string) *Answer {
	if a == nil || a.report == nil {
		return a
	}
	q := a.question
	if q.Lang = lang; q.language() == a.question.language() {
		same := *a
		return &same
	}
	return Of(a.report, q)
}

// Lang returns the code of the answer's language.
func (a *Answer) Lang() string { return string(a.question.language()) }

// Question returns the buyer's question in the answer's language.
func (a *Answer) Question() string { return a.question.language().Text("question", nil) }

// Lead returns the word with which the heading begins, such as "No."
func (a *Answer) Lead() string {
	if a.State == "" {
		return ""
	}
	return a.question.language().Text("lead."+string(a.State), nil)
}

// Rest returns the part of the heading that follows Lead. This equals Sentence unless the verdict is Yes, in which
// case Sentence already begins with the lead word.
func (a *Answer) Rest() string { return strings.TrimPrefix(a.Sentence, a.Lead()+" ") }

func (q *Question) language() locale.Language {
	l, _ := locale.Parse(q.Lang)
	return l
}
