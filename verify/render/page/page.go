package page

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"strings"
	"time"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/render"
)

// Input holds everything that determines a report.
type Input struct {
	Report    *verify.Report
	FileName  string // base name of the proof file
	File      []byte // the proof file itself, for its size and SHA-256
	Policy    *verify.Policy
	Presented *Presented // nil if attachments were not checked
	Unit      render.Unit
	Now       time.Time     // when the report is made
	Version   string        // milepost version
	VIN       string        // the VIN that the caller expects; "" accepts any
	Allowed   bool          // true if the caller accepts a file with withheld records
	Paper     string        // paper size of a PDF, such as A4; "" for HTML
	Case      *cases.Status // a single case to print, from FindCase; nil for the whole file
	LeaseKM   int64         // as in verify.Options

	RequireWitnesses  int  // as in verify.Options
	RequireTimestamps bool // as in verify.Options

	Summary       bool   // write the one-page summary if the file verifies
	Dashboard     *int64 // as in buyer.Question
	DashboardUnit string

	Lang string // language of the report: en, fr, de or it; anything else selects English
}

//go:embed page.css
var pageCSS string

// Verify verifies File and sets Report. The subject names the expected history; "" accepts any history.
func (in *Input) Verify(subject string) {
	in.Report = verify.Verify(in.File, verify.Options{
		Policy: in.Policy, Now: in.Now, Subject: subject, AllowWithheld: in.Allowed, LeaseKM: in.LeaseKM,
		RequireWitnesses: in.RequireWitnesses, RequireTimestamps: in.RequireTimestamps,
	})
}

// HTML writes the report.
func HTML(in Input) ([]byte, error) {
	var b bytes.Buffer
	var err error
	r := newReporter(&in)
	switch v, pages := newView(r), templates[r.Language](); {
	case in.Case != nil && v.Verified:
		err = pages.ExecuteTemplate(&b, "case.html", newCasePage(r, v, in.Case))
	case in.Summary && v.Verified:
		err = pages.ExecuteTemplate(&b, "summary.html", v)
	default:
		err = pages.ExecuteTemplate(&b, "page.html", v)
	}
	if err != nil {
		return nil, fmt.Errorf("write the report: %w", err)
	}
	return b.Bytes(), nil
}

// Style returns the report's style sheet with a footer for printed pages. The footer is inserted into a CSS string
// without escaping.
func Style(footer string) template.CSS {
	return template.CSS(strings.Replace(pageCSS, "FOOTER", footer, 1))
}
