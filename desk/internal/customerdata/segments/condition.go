package segments

import (
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/milepost-log/milepost/desk/internal/customerdata/facts"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/scalar"
)

const (
	maxTextLength = 120 // characters in a name or value
	maxDays       = 3650
)

// Operator compares a field with a value. Its values are stored.
type Operator string

// The operators. The value of the last four is a number of days from today.
const (
	Is        Operator = "is"
	IsNot     Operator = "is_not"
	Contains  Operator = "contains"
	AtLeast   Operator = "at_least"
	AtMost    Operator = "at_most"
	From      Operator = "from"
	Until     Operator = "until"
	InLast    Operator = "in_last"
	InNext    Operator = "in_next"
	DueWithin Operator = "due_within" // like InNext, but includes the past
	OlderThan Operator = "older_than"
)

// Operators lists every operator.
var Operators = []Operator{Is, IsNot, Contains, AtLeast, AtMost, From, Until, InLast, InNext, DueWithin, OlderThan}

var operatorsByType = map[facts.Type][]Operator{
	facts.Text:   {Is, IsNot, Contains},
	facts.Number: {Is, IsNot, AtLeast, AtMost},
	facts.Amount: {Is, AtLeast, AtMost},
	facts.Day:    {Is, From, Until, InLast, InNext, DueWithin, OlderThan},
}

// Label returns the operator's name for display.
func (o Operator) Label() i18n.Message { return i18n.M("segments.operator." + string(o)) }

func (o Operator) countsDays() bool {
	return o == InLast || o == InNext || o == DueWithin || o == OlderThan
}

// Condition tests one field. A fact that lacks the field never matches.
type Condition struct {
	Kind     string   `json:"kind"`
	Field    string   `json:"field"`
	Operator Operator `json:"operator"`
	Value    string   `json:"value"`
	Exclude  bool     `json:"exclude"` // a match removes the customer from the segment
}

// Label describes the condition for display.
func (c Condition) Label() i18n.Message {
	field, value := FieldLabel(c.Kind, c.Field), i18n.Raw(c.Value)
	if c.Operator.countsDays() {
		days, _ := strconv.Atoi(c.Value)
		return i18n.M("segments.days."+string(c.Operator), "field", field, "count", days)
	}
	if fieldType(c.Field) == facts.Day {
		value = i18n.Value(i18n.Day(c.Value))
	}
	return i18n.M("segments.condition", "field", field, "operator", c.Operator.Label(), "value", value)
}

// Normalised rewrites a typed date, distance or number in its stored form. It leaves invalid values unchanged.
func (c Condition) Normalised() Condition {
	switch t := fieldType(c.Field); {
	case c.Operator.countsDays():
	case t == facts.Day:
		c.Value = scalar.NormaliseDay(c.Value)
	case t == facts.Number:
		if d, ok := scalar.ParseDistance(c.Value); ok && (d.Unit == "" || c.Field == "mileage") {
			c.Value = strconv.FormatInt(d.In("KMT"), 10)
		}
	}
	return c
}

// checkOperator returns a message if the operator does not apply to the field.
func (c Condition) checkOperator() i18n.Message {
	applicable := operatorsByType[fieldType(c.Field)]
	if slices.Contains(applicable, c.Operator) {
		return i18n.Message{}
	}
	var labels []i18n.Message
	for _, operator := range applicable {
		labels = append(labels, operator.Label())
	}
	return i18n.M("segments.error.operator", "operators", i18n.Or(labels...))
}

// checkValue returns a message if the value does not have the form that the field and operator need.
func (c Condition) checkValue() i18n.Message {
	if problem := checkText(c.Value); !problem.IsZero() {
		return problem
	}
	number, numberErr := strconv.ParseUint(c.Value, 10, 32)
	switch t := fieldType(c.Field); {
	case c.Operator.countsDays():
		if numberErr != nil || number < 1 || number > maxDays {
			return i18n.M("flows.error.range", "limit", maxDays)
		}
	case t == facts.Number && numberErr != nil:
		return i18n.M("segments.error.number")
	case t == facts.Day && !isDay(c.Value):
		return i18n.M("segments.error.day")
	case t == facts.Amount:
		if amount, ok := scalar.ParseAmount(c.Value, ""); !ok || amount.Currency == "" {
			return i18n.M("segments.error.amount")
		}
	}
	return i18n.Message{}
}

func checkText(text string) i18n.Message {
	switch {
	case strings.TrimSpace(text) == "":
		return i18n.M("form.required")
	case utf8.RuneCountInString(text) > maxTextLength:
		return i18n.M("segments.error.length", "limit", maxTextLength)
	case !utf8.ValidString(text), strings.ContainsFunc(text, unicode.IsControl):
		return i18n.M("fact.error.value")
	}
	return i18n.Message{}
}

func isDay(text string) bool {
	_, err := time.Parse(time.DateOnly, text)
	return err == nil
}

var comparisons = map[Operator]string{
	Is: " = ", IsNot: " <> ", AtLeast: " >= ", AtMost: " <= ", From: " >= ", Until: " <= ",
}

// test returns the SQL expression for a validated condition on the fact f.
func (q *query) test(c Condition) string {
	field := `(f.fields ->> ` + q.bind("$."+c.Field) + `)`
	number, _ := strconv.Atoi(c.Value)
	day := func(offset int) string { return q.bind(dayOf(q.now.AddDate(0, 0, offset))) }
	switch t := fieldType(c.Field); {
	case c.Operator == InLast:
		return field + ` BETWEEN ` + day(-number) + ` AND ` + day(0)
	case c.Operator == InNext:
		return field + ` BETWEEN ` + day(0) + ` AND ` + day(number)
	case c.Operator == DueWithin:
		return field + ` <= ` + day(number)
	case c.Operator == OlderThan:
		return field + ` < ` + day(-number)
	case t == facts.Day:
		return field + comparisons[c.Operator] + q.bind(c.Value)
	case t == facts.Number:
		return `CAST(` + field + ` AS INTEGER)` + comparisons[c.Operator] + q.bind(number)
	case t == facts.Amount:
		amount, _ := scalar.ParseAmount(c.Value, "")
		return `round(100 * CAST(` + field + ` AS REAL))` + comparisons[c.Operator] + q.bind(amount.Hundredths) +
			` AND ` + field + ` GLOB ` + q.bind("* "+globPattern(amount.Currency))
	case c.Operator == Contains:
		return field + ` GLOB ` + q.bind("*"+globPattern(c.Value)+"*")
	case c.Operator == IsNot:
		return field + ` NOT GLOB ` + q.bind(globPattern(c.Value))
	}
	return field + ` GLOB ` + q.bind(globPattern(c.Value))
}

// globPattern returns a pattern that matches the text in any case. SQLite's LIKE would fold only ASCII letters.
func globPattern(text string) string {
	var pattern strings.Builder
	for _, r := range text {
		variants := string(r)
		for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
			variants += string(other)
		}
		if variants != string(r) || strings.ContainsRune("*?[", r) {
			variants = "[" + variants + "]"
		}
		pattern.WriteString(variants)
	}
	return pattern.String()
}
