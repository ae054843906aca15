package work

import (
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Field connects a value to its control on a form.
type Field struct {
	Name  string // without the row number
	Value *string
	Price bool // only users who may see prices have this control
}

// Fields lists the job's editable values, other than its lines.
func (j *Job) Fields() []Field {
	return []Field{
		{"work", &j.Work, false}, {"pay", &j.Pay, false}, {"hours", &j.Hours, false}, {"part", &j.Part, false},
		{"rate", &j.Rate, true}, {"price", &j.Price, true}, {"vat", &j.VAT, true}, {"discount", &j.Discount, true},
		{"campaign", &j.Campaign, false}, {"operation", &j.Operation, false}, {"origin", &j.Origin, false},
		{"ecu", &j.ControlUnit, false}, {"version", &j.Version, false},
	}
}

// Fields lists the line's editable values.
func (l *Line) Fields() []Field {
	return []Field{
		{"number", &l.Number, false}, {"name", &l.Name, false}, {"quantity", &l.Quantity, false},
		{"unit", &l.Unit, false}, {"price", &l.Price, true},
	}
}

// JobField returns the name of a job's control, such as "price2".
func JobField(name string, row int) string { return name + strconv.Itoa(row) }

// LineField returns the name of a line's control, such as "price2_0".
func LineField(name string, row, line int) string {
	return JobField(name, row) + "_" + strconv.Itoa(line)
}

var (
	validID   = regexp.MustCompile(`^[a-zA-Z0-9]{1,24}$`)
	validUnit = regexp.MustCompile(`^[A-Z0-9]{2,3}$`)
)

// ParseJobs reads the jobs of a form, and accepts any input. Each job and line has the index of its row, so the result
// may have empty ones. A job's ID is empty if the form has none for it.
func ParseJobs(values url.Values) (jobs []Job) {
	seen := map[string]bool{}
	readID := func(field, scope string) string {
		id := values.Get(field)
		if !validID.MatchString(id) || seen[scope+id] {
			return ""
		}
		seen[scope+id] = true
		return id
	}
	for row := range MaxJobs {
		if !values.Has(JobField("work", row)) && !values.Has(JobField("part", row)) {
			continue
		}
		job := Job{ID: readID(JobField("job", row), "")}
		for _, field := range job.Fields() {
			*field.Value = SingleLine(values.Get(JobField(field.Name, row)))
		}
		if !slices.Contains(Payers, job.Pay) {
			job.Pay = Customer
		}
		if !slices.Contains(PartOrigins, job.Origin) {
			job.Origin = ""
		}
		for i := 0; i < MaxLines && values.Has(LineField("number", row, i)); i++ {
			line := Line{ID: readID(LineField("line", row, i), strconv.Itoa(row)+"/")}
			if line.ID == "" {
				line.ID = PositionID(i)
			}
			for _, field := range line.Fields() {
				*field.Value = SingleLine(values.Get(LineField(field.Name, row, i)))
			}
			if !validUnit.MatchString(line.Unit) {
				line.Unit = ""
			}
			job.Lines = append(job.Lines, line)
		}
		jobs = append(append(jobs, make([]Job, row-len(jobs))...), job)
	}
	return jobs
}

// PriceFields returns the names of the posted fields that hold a price.
func PriceFields(values url.Values) (names []string) {
	for name := range values {
		if strings.HasPrefix(name, "price") || strings.HasPrefix(name, "discount") {
			names = append(names, name)
		}
	}
	return names
}

// SingleLine trims text and replaces control characters, such as the tabs in text pasted from a spreadsheet.
func SingleLine(text string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text))
}
