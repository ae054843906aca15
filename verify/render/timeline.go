package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/internal/words"
)

// columns is the width of terminal output.
const columns = 100

// These constants give the column at which a record's description starts in the timeline, and the width of its first
// line. Continuation lines use the full width.
const (
	whatAt    = 28
	whatWidth = 38
)

// maxDetails limits the details shown per record. The evidence report shows all.
const maxDetails = 5

// Timeline writes one line per record, followed by its details and marks. Vehicle records are sorted by event time,
// or by log time if they are withheld. Other histories are in log order. The Meaning may be nil.
func Timeline(results []verify.Result, m *verify.Meaning, unit Unit) string {
	return timelines(results, timeline{unit: unit, meaning: m})
}

// TimelineWithHashes is like Timeline, but also shows each record's abbreviated leaf hash.
func TimelineWithHashes(results []verify.Result, m *verify.Meaning, unit Unit) string {
	return timelines(results, timeline{unit: unit, meaning: m, hashes: true})
}

// TimelineAtNode is like Timeline, but also shows how many of each record's attachments have not been uploaded. The
// argument missing holds these counts by leaf hash.
func TimelineAtNode(results []verify.Result, m *verify.Meaning, unit Unit, hashes bool, missing map[[32]byte]int) string {
	return timelines(results, timeline{unit: unit, meaning: m, hashes: hashes, missing: missing})
}

func timelines(results []verify.Result, of timeline) string {
	var b strings.Builder
	for i, part := range byHistory(results) {
		if i > 0 {
			fmt.Fprintf(&b, "\nAlso about this vehicle, %s:\n", headings[class(part[0].Subject)])
		}
		t := of
		for _, e := range part {
			t.entry(e)
		}
		b.WriteString(t.text())
	}
	return b.String()
}

var headings = map[string]string{
	"workshop": "for dealers, its manufacturer and arbitrators only",
	"access":   "who may read its history, and who did",
}

func class(subject string) string { return subject[:strings.IndexByte(subject+"/", '/')] }

// byHistory groups results by history. The vehicle's own history comes first, in event order.
func byHistory(results []verify.Result) (parts [][]verify.Result) {
	for _, c := range []string{"vehicle", "", "workshop", "access"} {
		var part []verify.Result
		for _, e := range results {
			at := class(e.Subject)
			if at == "notice" {
				continue // the relevant notices are reported with the other findings instead
			}
			if at == c || c == "" && at != "vehicle" && headings[at] == "" {
				part = append(part, e)
			}
		}
		if len(part) == 0 {
			continue
		}
		if c == "vehicle" {
			slices.SortStableFunc(part, func(a, b verify.Result) int { return Happened(a).Compare(Happened(b)) })
		}
		parts = append(parts, part)
	}
	return parts
}

// Happened returns a record's event time, or its log time if it is withheld.
func Happened(e verify.Result) time.Time {
	if e.Record == nil {
		return time.UnixMilli(e.Time).UTC()
	}
	return e.Record.EventTime
}

// timeline collects the lines of output. Consecutive late entries that were logged on the same day share one remark,
// so that a bulk import of old records does not produce a remark for every record.
type timeline struct {
	missing map[[32]byte]int // maps a record's leaf hash to the number of attachments not yet uploaded
	unit    Unit
	meaning *verify.Meaning
	hashes  bool

	lines []string
	late  []lateness // late entries for which the shared remark has not been written yet
}

type lateness struct {
	entered string // day on which the record was logged
	delay   time.Duration
}

func (t *timeline) text() string {
	t.flush()
	return strings.Join(t.lines, "")
}

func (t *timeline) entry(e verify.Result) {
	if e.Record == nil {
		t.flush()
		t.line(words.LogDay(e.Time), "", "(contents withheld; entered that day)", "")
		return
	}
	late, remarks := t.remarks(e)
	if t.hashes {
		remarks = append([]string{"record " + words.ShortHash(verify.Hex(e.Hash))}, remarks...)
	}
	if late == nil || len(remarks) > 0 || len(t.late) > 0 && t.late[0].entered != late.entered {
		t.flush()
	}
	what, mileage := t.describe(e.Record)
	t.line(day(e.Record.EventTime), mileage, what, e.Record.Author)
	t.details(e.Record)
	if late != nil {
		t.late = append(t.late, *late)
	}
	if len(remarks) > 0 {
		t.flush()
	}
	for _, r := range remarks {
		t.remark(r)
	}
}

func (t *timeline) line(day, mileage, what, who string) {
	texts := wrap(what, whatWidth, columns-whatAt)
	s := fmt.Sprintf("  %-10s  %12s  %-*s  %s", day, mileage, whatWidth, texts[0], who)
	t.lines = append(t.lines, strings.TrimRight(s, " ")+"\n")
	for _, more := range texts[1:] {
		t.lines = append(t.lines, strings.Repeat(" ", whatAt)+more+"\n")
	}
}

// details writes the author's text after a dash, so that it cannot be mistaken for milepost's own remarks.
func (t *timeline) details(r *record.Record) {
	all := Details(r)
	n := len(all)
	if n > maxDetails+1 {
		n = maxDetails
	}
	for _, s := range all[:n] {
		t.remark("- " + s)
	}
	if more := len(all) - n; more > 0 {
		t.remark(fmt.Sprintf("and %d more; the report has all", more))
	}
	if s := Documents(r); s != "" {
		if n := t.missing[r.Hash]; n > 0 {
			s += fmt.Sprintf("; %d not uploaded yet", n)
		}
		t.remark("- documents: " + s)
	}
}

// Documents summarises the records' attachments by kind, such as "photo (3), invoice". It returns "" if there are
// none.
func Documents(records ...*record.Record) string {
	var kinds []string
	count := map[string]int{}
	for _, r := range records {
		for _, a := range r.Attachments() {
			if count[a.Kind]++; count[a.Kind] == 1 {
				kinds = append(kinds, a.Kind)
			}
		}
	}
	for i, k := range kinds {
		if kinds[i] = plainWords(k); count[k] > 1 {
			kinds[i] += fmt.Sprintf(" (%d)", count[k])
		}
	}
	return strings.Join(kinds, ", ")
}

func (t *timeline) remark(s string) {
	t.lines = append(t.lines, hang(s, whatAt+2, whatAt+4))
}

// flush writes the shared remark for the pending late entries.
func (t *timeline) flush() {
	n := len(t.late)
	if n == 0 {
		return
	}
	low, high := t.late[0].delay, t.late[0].delay
	for _, l := range t.late {
		low, high = min(low, l.delay), max(high, l.delay)
	}
	span := lapse(low)
	if lapse(high) != span {
		span += " to " + lapse(high)
	}
	which := ""
	if n > 1 {
		which = fmt.Sprintf("these %d ", n)
	}
	t.remark(fmt.Sprintf("%sentered late, on %s: %s after", which, t.late[0].entered, span))
	t.late = nil
}

// describe is like Describe, but converts the mileage to the reader's unit.
func (t *timeline) describe(r *record.Record) (what, mileage string) {
	what, mileage = Describe(r)
	return what, t.unit.Of(r, mileage)
}

// remarks returns an entry's annotations. Lateness is returned separately, so that several late entries can share
// one remark. A decision's reasons are quoted, so that they cannot be mistaken for milepost's own remarks.
func (t *timeline) remarks(e verify.Result) (late *lateness, remarks []string) {
	if reasons := e.Record.Body.Get("reasons"); e.Record.Def != nil && reasons.Kind == jcs.String {
		remarks = append(remarks, "reasons given: \""+strings.ReplaceAll(reasons.Str, "\"", "'")+"\"")
	}
	if t.meaning != nil {
		for _, m := range t.meaning.Marks[verify.Hex(e.Hash)] {
			if m.Code == verify.MarkLate || m.Code == verify.MarkVeryLate {
				late = &lateness{words.LogDay(e.Time), time.Duration(m.Seconds) * time.Second}
				continue
			}
			explained := t.meaning.Effective.Explain(verify.Hex(e.Hash), m.Code, locale.English)
			remarks = append(remarks, cmp.Or(explained, t.describeMark(m)))
		}
		if s := CoverAtFailure(t.meaning.Answers, verify.Hex(e.Hash), t.unit); s != "" {
			remarks = append(remarks, s)
		}
	}
	if slices.Contains(e.Flags, verify.CapturedAhead) {
		remarks = append(remarks, "by its author's clock it was signed more than a day after it was entered")
	}
	if e.Verdict != verify.Valid {
		remarks = append(remarks, strings.TrimSuffix("["+string(e.Verdict)+"] "+e.Reason, " "))
	} else if e.Reason != "" {
		remarks = append(remarks, e.Reason)
	}
	return late, remarks
}

// lapse formats a duration in its largest suitable unit, rounded down.
func lapse(d time.Duration) string {
	hours := int(d / time.Hour)
	for _, s := range []struct {
		from, unit int
		word       string
	}{{2 * 365 * 24, 365 * 24, "year"}, {60 * 24, 30 * 24, "month"}, {48, 24, "day"}, {1, 1, "hour"}} {
		if hours >= s.from {
			return counted(hours/s.unit, s.word)
		}
	}
	return counted(int(d/time.Minute), "minute")
}

func counted(n int, word string) string {
	if n == 1 {
		return "1 " + word
	}
	return record.Thousands(int64(n)) + " " + word + "s"
}

func day(t time.Time) string { return t.Format(time.DateOnly) }

// hang wraps text to the page width. The arguments first and rest give the indentation of the first line and of the
// remaining lines.
func hang(s string, first, rest int) string {
	var b strings.Builder
	indent := first
	for _, line := range wrap(s, columns-first, columns-rest) {
		b.WriteString(strings.Repeat(" ", indent) + line + "\n")
		indent = rest
	}
	return b.String()
}

// wrap breaks text between words and returns at least one line. The arguments first and rest limit the width of the
// first line and of the remaining lines. A word that is longer than its line is split.
func wrap(s string, first, rest int) (lines []string) {
	var line []rune
	width := first
	next := func() {
		lines = append(lines, string(line))
		line, width = nil, rest
	}
	for _, text := range strings.Fields(s) {
		word := []rune(text)
		switch {
		case len(line) == 0:
		case len(line)+1+len(word) <= width:
			line = append(line, ' ')
		default:
			next()
		}
		for len(word) > width-len(line) {
			n := width - len(line)
			line, word = append(line, word[:n]...), word[n:]
			next()
		}
		line = append(line, word...)
	}
	return append(lines, string(line))
}
