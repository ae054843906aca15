package mileage_test

import (
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/simulate"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/internal/mileage"
)

// The rules are tested through their verdicts, in verify/buyer/testdata/verdicts.txt. This test covers the results that
// reports use directly.
func TestPhotoRulesOutATypingError(t *testing.T) {
	for source, wantTypo := range map[string]bool{"visual": true, "photo": false} {
		h := simulate.History{Now: time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)}
		var hashes []string
		for i, value := range []int64{38_000, 52_100, 168_300, 82_800, 96_000} {
			field := jcs.Field{Name: "source", Value: jcs.Text(source)}
			hashes = append(hashes, h.Read("garage", h.Now.AddDate(i-4, 0, 0), value, "KMT", field))
		}
		r := h.Report()
		a := mileage.Analyse(r.Found, r.Results)
		suggested := len(a.Suggestions(&r.Found.Judgement.Breaks[0])) > 0
		counted := a.Total().Base.Hash == hashes[2]
		if suggested != wantTypo || a.Mistyped(hashes[2]) != wantTypo || counted == wantTypo {
			t.Errorf("%s: repair suggested %v, mistyped %v, counted %v", source, suggested, a.Mistyped(hashes[2]), counted)
		}
	}
}
