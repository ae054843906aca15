package effective

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// removeUnsupportedRemedies removes each recall remedy whose work is no longer in force. A workshop logs that work twice:
// as a job of its visit, and as a step in the recall. A finding that the remedy itself is true takes precedence.
func (h *History) removeUnsupportedRemedies() {
	for i := range h.entries {
		remedy := &h.entries[i]
		if remedy.Original.Type != rectype.RecallRemedied || remedy.Current == nil || remedy.Finding != nil {
			continue
		}
		var removed *Entry
		for j := range h.entries {
			visit := &h.entries[j]
			if carriesOut(visit.Current, remedy.Original) {
				removed = nil
				break
			}
			if carriesOut(visit.Original, remedy.Original) {
				removed = visit
			}
		}
		if removed == nil {
			continue
		}
		remedy.Current, remedy.State, remedy.Visit = nil, Withdrawn, removed
		if removed.State == StruckOut {
			remedy.State = StruckOut
		}
	}
}

// carriesOut reports whether a record is the visit at which a remedy was carried out. The record may be nil.
func carriesOut(visit, remedy *record.Record) bool {
	if visit == nil || visit.Type != rectype.ServiceVisit || visit.Author != remedy.Author {
		return false
	}
	reading := remedy.Body.Get("reading_ref").Str
	if reading != visit.Body.Get("reading_in").Str && reading != visit.Body.Get("reading_out").Str {
		return false
	}
	return slices.ContainsFunc(remedy.Subjects, func(subject string) bool {
		number, isCampaign := strings.CutPrefix(subject, record.CampaignSubject(""))
		return isCampaign && ListsRecall(visit, number)
	})
}

// ListsRecall reports whether a visit has a job for the campaign with the given number. The visit may be nil.
func ListsRecall(visit *record.Record, number string) bool {
	return visit != nil && slices.ContainsFunc(visit.Body.Get("lines").List, func(line jcs.Value) bool {
		return line.Get("campaign").Str == number
	})
}

// remarkOnRemedy explains why a remedy was removed together with the work of its visit.
func (visit *Entry) remarkOnRemedy() Remark {
	if f := visit.Finding; f != nil && visit.State == StruckOut {
		return Remark{Code: RemarkStruckOut, By: f.Decision, Case: f.Case, Index: f.Index, Author: f.Arbitrator}
	}
	return visit.Corrections[len(visit.Corrections)-1].remark(RemarkWithdrawn, nil)
}
