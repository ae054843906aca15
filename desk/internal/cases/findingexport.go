package cases

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/cases/investigation"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/ui"
	"github.com/milepost-log/milepost/internal/export"
	"github.com/milepost-log/milepost/verify"
)

// sentences joins the non-empty messages, one per line.
func sentences(p *i18n.Printer, messages ...i18n.Message) export.Cell {
	var lines []string
	for _, message := range messages {
		if !message.IsZero() {
			lines = append(lines, p.Text(message))
		}
	}
	return export.Text(strings.Join(lines, "\n"))
}

// exportList downloads every vehicle of an investigation, as XLSX or CSV.
func (p investigationPages) exportList(r *ui.Request) error {
	id, format, t := r.PathID("investigation"), cmp.Or(r.FormValue("format"), "xlsx"), r.Printer
	if format != "xlsx" && format != "csv" {
		return ui.ErrNotFound
	}
	items, err := p.Investigations.Export(r.Context(), r.Principal, id)
	if err != nil {
		return err
	}
	table := export.Table{Name: t.T("column.vehicles"), Columns: []string{
		t.T("investigation.vin"), t.T("column.vehicle"), t.T("investigation.reference"), t.T("column.state"),
		t.T("investigation.verdict"), t.T("investigation.doubt_km"), t.T("investigation.result"), t.T("investigation.note"),
	}}
	for _, item := range items {
		var doubt export.Cell // empty if unknown
		if item.Result.DoubtKM > 0 || item.State == investigation.Clear {
			doubt = export.Int(item.Result.DoubtKM)
		}
		table.Rows = append(table.Rows, []export.Cell{
			export.Text(item.VIN), export.Text(item.Result.Name), export.Text(strings.Join(item.References(), ", ")),
			sentences(t, stateLabel(item.State)), sentences(t, verdictCell(item.Result).Text), doubt,
			sentences(t, append(describeItem(item.Item, t.Language), remarks(item.Item)...)...), export.Text(item.Note),
		})
	}
	name := fmt.Sprintf("investigation-%d.%s", id, format)
	if format == "csv" {
		const byteOrderMark = "\uFEFF" // without it, Excel misreads accents
		return r.Download(name, export.CSVType, append([]byte(byteOrderMark), table.CSV()...))
	}
	content, err := export.XLSX([]export.Table{table})
	if err != nil {
		return err
	}
	return r.Download(name, export.XLSXType, content)
}

// export downloads a finding as a PDF file.
func (p findingPage) export(r *ui.Request) error {
	view, err := p.load(r, p.Investigations.ExportFinding)
	if err != nil {
		return err
	}
	content, err := export.PDF(view.document(r.Printer, i18n.Join(i18n.Raw(r.HostName), i18n.Value(p.Now()))))
	if err != nil {
		return err
	}
	return r.Download("finding-"+strings.ReplaceAll(view.VIN, "/", "_")+".pdf", export.PDFType, content)
}

func (v *findingView) document(t *i18n.Printer, issued i18n.Message) export.Document {
	doc := export.Document{
		Title: t.Text(i18n.Join(i18n.Raw(v.Result.Name), i18n.M("vehicle.vin", "vin", v.VIN))), Landscape: true,
		Notes: []string{t.Text(i18n.Join(issued, i18n.Raw(v.List.Name), stateLabel(v.State)))},
	}
	for _, fact := range v.Summary {
		doc.Notes = append(doc.Notes, sentences(t, fact.Text, fact.Detail).String())
	}
	doc.Notes = append(doc.Notes, t.T("investigation.unverified"))
	add := func(name string, columns []string, rows [][]export.Cell) {
		for i, id := range columns {
			columns[i] = t.T(id)
		}
		if len(rows) > 0 {
			doc.Tables = append(doc.Tables, export.Table{Name: t.T(name), Columns: columns, Rows: rows})
		}
	}
	var claims, entries, holders, notes [][]export.Cell
	for _, c := range v.Result.Comparisons {
		claims = append(claims, []export.Cell{export.Text(c.Reference), export.Day(c.Day), sentences(t, c.Describe())})
	}
	if v.Evidence != nil {
		for _, e := range v.Evidence.Entries {
			what := []i18n.Message{i18n.Raw(e.What), e.Source}
			for _, mark := range e.Marks {
				what = append(what, i18n.Raw(mark.Text))
			}
			entries = append(entries, []export.Cell{
				export.Text(e.Day), export.Text(e.Who), sentences(t, what...), sentences(t, e.Timing()), export.Text(e.Mileage),
				export.Text(verify.Hex(e.Records[0].Hash)[:12]),
			})
		}
		for _, h := range v.Evidence.Holders {
			holders = append(holders, []export.Cell{export.Text(h.Name), sentences(t, h.Period(), h.Remark())})
		}
	}
	for _, n := range v.Remarks {
		notes = append(notes, []export.Cell{
			export.Text(t.DateTime(n.At)), sentences(t, n.Label, i18n.Raw(n.Author)), export.Text(n.Text),
		})
	}
	add("investigation.claims", []string{"investigation.reference", "evidence.date", "investigation.result"}, claims)
	add("evidence.entries", []string{
		"evidence.date", "column.member", "evidence.what", "evidence.logged", "vehicle.mileage", "evidence.hash",
	}, entries)
	add("evidence.holders", []string{"column.member", "evidence.period"}, holders)
	add("investigation.notes", []string{"evidence.date", "column.state", "investigation.note"}, notes)
	return doc
}
