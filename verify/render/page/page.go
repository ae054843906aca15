package page

import (
	"bytes"
	"embed"
	"fmt"
	"html/template"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/render"
)

// Input is all that a report is made of.
type Input struct {
	Report    *verify.Report
	FileName  string // of the proof file, without its directory
	File      []byte // the proof file itself, for its size and SHA-256
	Policy    *verify.Policy
	Presented *Presented // nil if no attachments were handed in or looked for
	Unit      render.Unit
	Now       time.Time     // when the report is made
	Version   string        // of the program
	VIN       string        // that the caller means; "" takes the file's word for it
	Allowed   bool          // withheld records are accepted
	Paper     string        // of a PDF, the size of its sheets, such as A4; "" for a page
	Case      *cases.Status // of a printed case: FindCase; nil for the report of the whole file
	LeaseKM   int64         // that the caller says a lease contract allows, as verify.Options has it; 0 for none

	Summary       bool   // write the one-page summary if the file verifies
	Dashboard     *int64 // as in buyer.Question
	DashboardUnit string
}

//go:embed *.html
var templates embed.FS

//go:embed page.css
var pageCSS string

// tmpl is parsed when a page is written, and not at every start of a program.
var tmpl = sync.OnceValue(func() *template.Template { return template.Must(template.ParseFS(templates, "*.html")) })

// Verify makes the verifier's report, which the page is about. The subject is
// the history that the caller means by VIN; "" if none is meant.
func (in *Input) Verify(subject string) {
	in.Report = verify.Verify(in.File, verify.Options{
		Policy: in.Policy, Now: in.Now, Subject: subject, AllowWithheld: in.Allowed, LeaseKM: in.LeaseKM,
	})
}

// HTML writes the report.
func HTML(in Input) ([]byte, error) {
	var b bytes.Buffer
	var data any
	name, v := "page.html", newView(&in)
	if data = v; in.Case != nil && v.Verified {
		name, data = "case.html", newCasePage(v, &in, in.Case)
	} else if in.Summary && v.Verified {
		name = "summary.html"
	}
	if err := tmpl().ExecuteTemplate(&b, name, data); err != nil {
		return nil, fmt.Errorf("write the report: %w", err)
	}
	return b.Bytes(), nil
}

// Style is the page's style sheet, for other pages that are to look like it,
// with the footer that paper carries on each sheet. It goes into the sheet as
// it is, in quotes.
func Style(footer string) template.CSS {
	return template.CSS(strings.Replace(pageCSS, "FOOTER", footer, 1))
}
