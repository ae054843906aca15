package importrun

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/internal/importing/importplan"
	"github.com/milepost-log/milepost/record/importer"
)

// Limits that keep the report short however long the file is. The plan file lists every row.
const (
	maxGroups   = 20 // distinct reasons printed for each severity
	maxExamples = 10 // line numbers printed for each reason
	maxVehicles = 5  // vehicles that are listed individually
)

func (r *run) note(format string, args ...any) {
	fmt.Fprintf(r.errs, "milepost: note: "+format+"\n", args...)
}

// report prints the plan. It also writes a draft for each correction that the report suggests.
func (r *run) report() error {
	var notes, skipped, warnings, refusals reasonGroups
	var vehicles overview
	thinned, fromEarlierFile := 0, 0
	for e := range r.plan.Entries(0) {
		line := e.Lines[0]
		if e.Correctable() {
			action := "the import drafts a correction"
			if !r.DryRun {
				path, err := r.draftCorrection(e)
				if err != nil {
					return err
				}
				action = "a correction is drafted: run milepost record sign " + path + " -o correction.record and submit it"
			}
			e.Reason.Hint = action + "; " + e.Reason.Hint
		}
		switch {
		case e.Reason.Code == importplan.CodeThinned:
			thinned++
			continue
		case e.Status == importplan.Skipped:
			skipped.add(line, importplan.Reason{Text: e.Reason.Text})
			continue
		case e.Status == importplan.Changed || e.Status == importplan.Rejected:
			refusals.add(line, e.Reason)
			continue
		case e.Status == importplan.Suspicious:
			warnings.add(line, e.Reason)
		case e.Status == importplan.Present && r.costStoredElsewhere(e.Draft.Order):
			fromEarlierFile++
		}
		for _, note := range e.Notes {
			if note.Code == "" {
				notes.add(line, note)
			} else {
				warnings.add(line, note)
			}
		}
		vehicles.add(e.Draft)
	}
	r.printFileNotes(thinned, fromEarlierFile)
	notes.print(r.errs, "note")
	skipped.print(r.errs, "skipped")
	warnings.print(r.errs, "warning")
	refusals.print(r.errs, "refused")
	r.printCounts()
	if r.DryRun {
		vehicles.print(r.out)
	} else {
		vehicles.print(r.errs) // scripts expect only the counts on standard output
	}
	return nil
}

// costStoredElsewhere reports whether a logged order has a cost whose opening is missing from this import's
// FILE.openings directory.
func (r *run) costStoredElsewhere(o *importer.Order) bool {
	if o == nil || o.Cost == "" || r.journal == nil {
		return false
	}
	_, found, _ := r.journal.Note(o.ID)
	return !found
}

func (r *run) printFileNotes(thinned, fromEarlierFile int) {
	for _, note := range r.plan.Notes {
		r.note("%s", note)
	}
	if fromEarlierFile > 0 {
		r.note("orders imported from an earlier file: %d. Keep that file's openings, which prove their costs",
			fromEarlierFile)
	}
	if thinned > 0 {
		r.note("readings from telematics that are left out: %d. One is imported per vehicle and day", thinned)
	}
	if r.Offline != nil {
		r.note("the file was not compared with the log, so logged rows count as new: %v", r.Offline)
	}
}

func (r *run) printCounts() {
	var parts []string
	for status, n := range r.plan.Counts {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, importplan.Status(status)))
		}
	}
	if len(parts) > 0 {
		fmt.Fprintf(r.errs, "plan: %s\n", strings.Join(parts, ", "))
	}
}

// reasonGroups collects reasons that differ only in names and numbers.
type reasonGroups struct {
	groups  []*reasonGroup
	last    *reasonGroup // most recently used group, cached because reasons often repeat
	omitted int          // number of reasons left out after maxGroups was reached
}

type reasonGroup struct {
	pattern string
	first   importplan.Reason
	lines   []string // the first maxExamples line numbers
	count   int
}

// details matches the parts of a reason that vary from row to row.
var details = regexp.MustCompile(`"[^"]*"|\b[A-Z0-9/]*[0-9][^ ]*|` +
	`\b(January|February|March|April|May|June|July|August|September|October|November|December)\b`)

func (g *reasonGroups) add(line int, reason importplan.Reason) {
	if g.last == nil || g.last.first != reason {
		g.last = g.find(reason)
	}
	if g.last == nil {
		g.omitted++
		return
	}
	if g.last.count++; len(g.last.lines) < maxExamples {
		g.last.lines = append(g.last.lines, strconv.Itoa(line))
	}
}

// find returns the group for a reason, or nil if the limit on groups has been reached. The first reason with a new
// code always gets a group, even beyond the limit.
func (g *reasonGroups) find(reason importplan.Reason) *reasonGroup {
	pattern := reason.Code + details.ReplaceAllString(reason.Text, "#")
	codeShown := false
	for _, group := range g.groups {
		if group.pattern == pattern {
			return group
		}
		codeShown = codeShown || group.first.Code == reason.Code
	}
	if len(g.groups) >= maxGroups && codeShown {
		return nil
	}
	group := &reasonGroup{pattern: pattern, first: reason}
	g.groups = append(g.groups, group)
	return group
}

func (g *reasonGroups) print(w io.Writer, severity string) {
	for _, group := range g.groups {
		text := group.first.Text
		if group.first.Code != "" {
			text += " [" + group.first.Code + "]"
		}
		fmt.Fprintf(w, "line %s: %s: %s\n", group.lines[0], severity, text)
		if group.first.Hint != "" {
			fmt.Fprintf(w, "  hint: %s\n", group.first.Hint)
		}
		switch others := strings.Join(group.lines[1:], ", "); {
		case group.count > len(group.lines):
			fmt.Fprintf(w, "  %d more like it, on lines %s, ...\n", group.count-1, others)
		case group.count > 2:
			fmt.Fprintf(w, "  %d more like it, on lines %s\n", group.count-1, others)
		case group.count == 2:
			fmt.Fprintf(w, "  1 more like it, on line %s\n", others)
		}
	}
	if g.omitted > 0 {
		fmt.Fprintf(w, "%s: %d more for other reasons; --plan FILE lists every row\n", severity, g.omitted)
	}
}

// overview summarises the readings by vehicle.
type overview struct {
	noun  string
	count int
	vins  map[string]struct{}
	spans []*span // the first maxVehicles vehicles
}

// span is the first and the last reading of a vehicle.
type span struct {
	count       int
	first, last importer.Draft
}

func (o *overview) add(d importer.Draft) {
	if o.vins == nil {
		o.noun, o.vins = "reading", map[string]struct{}{}
	}
	if o.count++; d.Order != nil {
		o.noun = "work order"
	}
	o.vins[string(d.VIN)] = struct{}{}
	i := slices.IndexFunc(o.spans, func(s *span) bool { return s.first.VIN == d.VIN })
	if i < 0 {
		if len(o.spans) < maxVehicles {
			o.spans = append(o.spans, &span{1, d, d})
		}
		return
	}
	s := o.spans[i]
	if s.count++; d.EventTime < s.first.EventTime {
		s.first = d
	}
	if d.EventTime >= s.last.EventTime {
		s.last = d
	}
}

func (o *overview) print(w io.Writer) {
	if o.count == 0 {
		return
	}
	describe := func(d importer.Draft) string {
		if d.Result != "read" {
			return fmt.Sprintf("%s on %.10s", strings.ReplaceAll(d.Result, "_", " "), d.EventTime)
		}
		return fmt.Sprintf("%s on %.10s", importplan.Mileage(d.Value, d.Unit), d.EventTime)
	}
	fmt.Fprintf(w, "%s of %s\n", plural(o.count, o.noun), plural(len(o.vins), "vehicle"))
	for _, s := range o.spans {
		if s.count == 1 {
			fmt.Fprintf(w, "  %s: %s\n", s.first.VIN, describe(s.first))
		} else {
			fmt.Fprintf(w, "  %s: %d, from %s to %s\n", s.first.VIN, s.count, describe(s.first), describe(s.last))
		}
	}
	if more := len(o.vins) - len(o.spans); more > 0 {
		fmt.Fprintf(w, "  and %s\n", plural(more, "more vehicle"))
	}
}

func plural(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}
