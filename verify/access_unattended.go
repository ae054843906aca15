package verify

import (
	"strings"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/verify/answers"
)

// Unattended identifies a grant, link or sale that a dealer recorded with no sign that it ever saw the vehicle. Such
// a record is valid, because an owner may use any dealer, but owners and auditors should know about it.
type Unattended struct {
	Record string `json:"record" doc:"leaf hash, in hex"`
	Member string `json:"member" doc:"the dealer"`
	Kind   string `json:"kind" doc:"grant, link or sale"`
}

// attendanceGrace is the time that a dealer has, after recording a grant or sale, to log the odometer reading from
// the same visit.
const attendanceGrace = 24 * time.Hour

// FindUnattended lists the unattended records among one vehicle's records. A record counts as attended if the same
// dealer logged a reading or work on the vehicle earlier, or up to a day later. The vehicle's manufacturer is
// exempt. The fields Record, Time and Key must be set in every element of results.
func FindUnattended(results []Result, members map[string]*Member) (found []Unattended) {
	firstWork := map[string]int64{} // maps each member to the log time of its first work on the vehicle
	for _, res := range results {
		if r := res.Record; r != nil && res.Key != nil && res.Key.Device == nil && atVehicle(r) {
			if first, ok := firstWork[r.Author]; !ok || res.Time < first {
				firstWork[r.Author] = res.Time
			}
		}
	}
	for _, res := range results {
		r, kind := res.Record, ""
		switch {
		case r == nil:
			continue
		case answers.OtherOwner(r):
			kind = "sale"
		case r.Type != rectype.AccessGranted:
			continue
		case r.Body.Get("grantee").Has("member"):
			kind = "grant"
		default:
			kind = "link"
		}
		m, vin := members[r.Author], strings.TrimPrefix(r.Vehicle(), "vehicle/")
		if m == nil || !contains(m.Kinds, "DLR") || contains(m.Kinds, "MFR") && m.makes(vin) {
			continue
		}
		if first, ok := firstWork[r.Author]; !ok || first > res.Time+attendanceGrace.Milliseconds() {
			found = append(found, Unattended{Record: Hex(r.Hash), Member: r.Author, Kind: kind})
		}
	}
	return found
}
