package damage

import (
	"testing"
	"time"

	"github.com/milepost-log/milepost/desk/internal/register/vehiclefacts"
)

func TestReportFollowsAReplacedClaimUntilItsAppealWindowCloses(t *testing.T) {
	deadline := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	claims := []vehiclefacts.Claim{{ID: "a", ReplacedBy: "c"}, {ID: "b"}, {ID: "c", AppealUntil: deadline}}
	report := Report{Claim: findClaim(claims, "a")}
	if !report.appealable(deadline.Add(-time.Second)) || report.appealable(deadline) {
		t.Errorf("claim = %+v, want c, open to appeal only before the deadline", report.Claim)
	}
	if claim := findClaim(claims, ""); claim != nil {
		t.Errorf("a report without a claim shows %+v", claim)
	}
}
