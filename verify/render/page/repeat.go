package page

import (
	"encoding/base64"
	"fmt"
	"html/template"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/render"
)

// repeat holds the commands that reproduce the check.
type repeat struct {
	Version string
	Hash    facts // hash command for each operating system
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
		Hash: facts{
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
	if lang, _ := locale.Parse(in.Lang); lang != locale.English {
		r.Report += " --lang " + string(lang)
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

func presentedOf(r *reporter) *presented {
	if r.in.Presented == nil {
		return nil
	}
	out := &presented{}
	for _, f := range r.in.Presented.Files {
		v := file{Name: clean(f.Name), SHA256: fmt.Sprintf("%x", f.SHA256), Size: r.Plural("report.bytes", f.Bytes)}
		for _, s := range f.Of {
			v.Of = append(v.Of, slotName(r, s))
		}
		if len(f.Of) > 0 && Pictures[f.Type] {
			v.Picture = template.URL("data:" + f.Type + ";base64," + base64.StdEncoding.EncodeToString(f.Picture))
		}
		if f.Closed > 0 {
			v.Closed = r.Plural("files.closed", int64(f.Closed))
		}
		out.Files = append(out.Files, v)
	}
	for _, s := range r.in.Presented.Missing {
		out.Missing = append(out.Missing, locale.List(slotName(r, s), r.Plural("report.bytes", s.Bytes)))
	}
	return out
}

// slotName names an attachment by its record's number or, if the report does not list that record, by its ID.
func slotName(r *reporter, s Slot) string {
	id, number := "files.slot.unlisted", ""
	if e := r.byHash[verify.Hex(s.Record.Hash)]; e != nil {
		id, number = "files.slot", strconv.Itoa(e.No)
	}
	return clean(r.T(id, "kind", r.Code("code", s.Kind), "position", strconv.Itoa(s.Number), "number", number,
		"type", s.Record.Type, "author", s.Record.Author, "id", s.Record.ID))
}
