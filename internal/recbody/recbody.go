// Package recbody reads the bodies of odometer readings and workshop visits into structs, so that a misspelt field
// does not compile.
//
// The readers validate nothing: package record does that when it opens a record. An absent field is zero. Each reader
// looks up all its fields, so code that needs only one field of every record in the log should use jcs.Value.Get.
package recbody

import (
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/internal/scalar"
	"github.com/milepost-log/milepost/record/jcs"
)

// Reading is the body of an odometer reading.
type Reading struct {
	Result, Purpose, Source string
	HasValue                bool // false if the odometer could not be read; zero is a valid Value
	Value                   int64
	Unit, Precision         string
}

// ReadingOf reads an odometer reading, or an object with some of its fields, such as the claim of a correction.
func ReadingOf(body jcs.Value) Reading {
	return Reading{
		Result: body.Get("result").Str, Purpose: body.Get("purpose").Str, Source: body.Get("source").Str,
		HasValue: body.Has("value"), Value: body.Get("value").Int,
		Unit: body.Get("unit").Str, Precision: body.Get("precision").Str,
	}
}

// ReadingType returns the version of odometer.reading that a body needs. It prefers version 1, which every verifier knows.
func ReadingType(body jcs.Value) string {
	if max(body.Get("value").Int, body.Get("ecu_km").Int) > scalar.MaxOdometer {
		return rectype.OdometerReading2
	}
	return rectype.OdometerReading
}

// ReadingIn returns the reading that a record of any type contains or, like an external document, quotes.
func ReadingIn(recordType string, body jcs.Value) Reading {
	if !rectype.IsReading(recordType) {
		body = body.Get("reading")
	}
	return ReadingOf(body)
}

// Visit is the body of a workshop visit, without its lines; see LinesOf.
type Visit struct {
	OrderNo, ServiceType  string
	OpenedAt              string // RFC 3339
	ReadingIn, ReadingOut string // leaf hashes
	HasNextService        bool
	NextServiceDate       string
	NextServiceKM         int64
}

// VisitOf reads a workshop visit.
func VisitOf(body jcs.Value) Visit {
	next := body.Get("next_service")
	return Visit{
		OrderNo: body.Get("order_no").Str, ServiceType: body.Get("service_type").Str, OpenedAt: body.Get("opened_at").Str,
		ReadingIn: body.Get("reading_in").Str, ReadingOut: body.Get("reading_out").Str,
		HasNextService: next.Kind != 0, NextServiceDate: next.Get("date").Str, NextServiceKM: next.Get("km").Int,
	}
}

// Line is one line of work in a visit or a warranty claim.
type Line struct {
	WorkType, OpCode, Pay        string
	Complaint, Cause, Correction string
	Cost                         string // commitment to the cost
	HasHours                     bool
	Hours100                     int64 // hundredths of an hour
	PartNumbers                  []string
}

// LinesOf reads the lines of a visit or a warranty claim.
func LinesOf(body jcs.Value) []Line {
	objects := body.Get("lines").List
	lines := make([]Line, len(objects))
	for i, line := range objects {
		lines[i] = Line{
			WorkType: line.Get("work_type").Str, OpCode: line.Get("op_code").Str, Pay: line.Get("pay").Str,
			Complaint: line.Get("complaint").Str, Cause: line.Get("cause").Str, Correction: line.Get("correction").Str,
			Cost: line.Get("cost").Str, HasHours: line.Has("hours_100"), Hours100: line.Get("hours_100").Int,
		}
		for _, part := range line.Get("parts").List {
			lines[i].PartNumbers = append(lines[i].PartNumbers, part.Get("no").Str)
		}
	}
	return lines
}

// LineAmounts names the value to which a decision on a warranty claim commits if it reduces a line. The value lists the
// approved amount of each line, such as "300.00 0.00", in the currency of the decision's value "amount".
const LineAmounts = "line_amounts"
