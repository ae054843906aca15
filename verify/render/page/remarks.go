package page

import (
	"cmp"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/verify"
)

// remark is an annotation, in a short form for the history table and a long form for the record's details.
type remark struct{ brief, long string }

// remarksOn returns a record's annotations.
func remarksOn(r *reporter, e *entry) (remarks []remark) {
	if e.res.Verdict != verify.Valid {
		remarks = append(remarks, remark{brief: validity(r, e.res.Verdict)}) // the details already show the verdict
	}
	if slices.Contains(e.res.Flags, verify.CapturedAhead) {
		remarks = append(remarks, newRemark(r, "clock"))
	}
	m := r.meaning
	if m == nil {
		return remarks
	}
	for _, mark := range m.Marks[e.hash] {
		if text := clean(m.Effective.Explain(e.hash, mark.Code, r.Language)); text != "" {
			remarks = append(remarks, remark{strings.TrimSuffix(text, "."), text})
		} else {
			remarks = append(remarks, markRemark(r, mark))
		}
	}
	if cover := r.CoverAtFailure(m.Answers, e.hash); cover != "" {
		remarks = append(remarks, remark{clean(cover), sentence(cover)})
	}
	return remarks
}

// newRemark formats the message remark.NAME. The long form is remark.NAME.long, or else the short form as a sentence.
func newRemark(r *reporter, name string, pairs ...string) remark {
	id := "remark." + name
	brief := cmp.Or(r.When(locale.Has(id), id, pairs...), r.Code("remark", name))
	return remark{clean(brief), cmp.Or(r.When(locale.Has(id+".long"), id+".long", pairs...), sentence(brief))}
}

func markRemark(r *reporter, m verify.Mark) remark {
	switch {
	case m.Code == verify.MarkLate, m.Code == verify.MarkVeryLate:
		return newRemark(r, "late", "delay", r.span(m.Seconds))
	case m.Code == verify.MarkAhead:
		return newRemark(r, "ahead", "delay", r.span(max(m.Seconds, -m.Seconds)))
	case m.Code == verify.MarkDisputed && m.Unclear:
		return newRemark(r, "unclear")
	}
	return newRemark(r, m.Code, "index", r.Number(int64(m.Index)), "reason", r.Code("exclusion", m.Reason),
		"effective", r.value(m.Effective), "entered", r.value(m.Entered))
}
