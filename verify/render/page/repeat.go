package page

import (
	"encoding/base64"
	"fmt"
	"html/template"
	"strings"
	"time"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/render"
)

// repeat holds the commands that reproduce the check.
type repeat struct {
	Version string
	Hash    []pair // hash command for each operating system
	Sum     string
	Verify  string
	Report  string
	PDF     bool   // the report is a PDF
	Attach  string // command that checks the attachments; "" if none were supplied
}

func newRepeat(in *Input, sum string) repeat {
	file := clean(in.FileName)
	vin := in.VIN
	if vin == "" {
		vin = "VIN"
	}
	r := repeat{
		Version: in.Version, Sum: sum,
		Hash: []pair{
			{"Linux", "sha256sum " + quote(file), true}, {"macOS", "shasum -a 256 " + quote(file), true}, {"Windows", "certutil -hashfile " + quote(file) + " SHA256", true},
		},
	}
	conditions := requirementFlags(in)
	if in.Allowed {
		conditions += " --allow-withheld"
	}
	r.Verify = "milepost verify " + quote(file) + " --policy trust.policy --vin " + quote(clean(vin)) + conditions
	r.Report = "milepost report " + quote(file) + " --policy trust.policy" + conditions
	if in.VIN != "" {
		r.Report += " --vin " + quote(clean(in.VIN))
	}
	switch in.Unit {
	case render.Kilometres:
		r.Report += " --unit km"
	case render.Miles:
		r.Report += " --unit mi"
	}
	if in.Dashboard != nil {
		r.Report += fmt.Sprintf(" --dashboard %d", *in.Dashboard)
		if in.DashboardUnit != "" {
			r.Report += render.Unit(in.DashboardUnit).Symbol()
		}
	}
	if in.LeaseKM > 0 {
		r.Report += fmt.Sprintf(" --lease %dkm", in.LeaseKM)
	}
	r.Report += " --at " + in.Now.UTC().Truncate(time.Second).Format(time.RFC3339)
	if p := in.Presented; p != nil && len(p.Files) > 0 {
		r.Attach = "milepost attach check " + quote(file)
		for _, f := range p.Files {
			r.Attach += " " + quote(clean(f.Name))
			r.Report += " --attachment " + quote(clean(f.Name))
		}
	}
	if in.Paper != "" {
		r.PDF = true
		r.Report += " --paper " + strings.ToLower(in.Paper) + " -o report.pdf"
	}
	return r
}

// Pictures holds the media types that the report displays.
var Pictures = map[string]bool{"image/jpeg": true, "image/png": true, "image/gif": true, "image/webp": true}

// presented holds the data of Presented in the form that the template needs.
type presented struct {
	Files   []file
	Missing []string
}

type file struct {
	Name, SHA256, Size string
	Of                 []string // records to which the file is attached
	Closed             string   // why the file could not be compared
	Picture            template.URL
}

func presentedOf(in *Input, es []*entry) *presented {
	if in.Presented == nil {
		return nil
	}
	number := map[[32]byte]int{}
	for _, e := range es {
		number[e.res.Hash] = e.No
	}
	// A record that the report does not list has no number.
	name := func(s Slot) string {
		of := words(clean(s.Kind)) + ", attachment " + record.Thousands(int64(s.Number)) + " of "
		if n := number[s.Record.Hash]; n > 0 {
			return of + fmt.Sprintf("record %d, ", n) + clean(s.Record.Type)
		}
		return of + clean(s.Record.Type) + " by " + clean(s.Record.Author) + ", id " + s.Record.ID
	}
	out := &presented{}
	for _, f := range in.Presented.Files {
		v := file{Name: clean(f.Name), SHA256: fmt.Sprintf("%x", f.SHA256), Size: count(f.Bytes, "byte")}
		for _, s := range f.Of {
			v.Of = append(v.Of, name(s))
		}
		if len(f.Of) > 0 && Pictures[f.Type] {
			v.Picture = template.URL("data:" + f.Type + ";base64," + base64.StdEncoding.EncodeToString(f.Picture))
		}
		if f.Closed > 0 {
			v.Closed = count(int64(f.Closed), "salted attachment") + " of this size could not be compared: the opening that goes with the file is missing"
		}
		out.Files = append(out.Files, v)
	}
	for _, s := range in.Presented.Missing {
		out.Missing = append(out.Missing, name(s)+", "+count(s.Bytes, "byte"))
	}
	return out
}
