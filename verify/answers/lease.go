package answers

import (
	"cmp"

	"github.com/milepost-log/milepost/internal/rectype"
)

// Lease is one lease of the vehicle.
type Lease struct {
	Begins      string `json:"begins"`
	Ends        string `json:"ends,omitempty" doc:"day on which the lease ended; absent if the history shows no end"`
	BeginRecord string `json:"begin_record" doc:"leaf hash of the vehicle.sold"`
	EndRecord   string `json:"end_record,omitempty" doc:"leaf hash of the ownership.changed"`
	From        *int64 `json:"from_km,omitempty"`
	To          *int64 `json:"to_km,omitempty" doc:"at the return, or at the latest reading if the lease continues"`
	KM          *int64 `json:"km,omitempty" doc:"distance driven on the lease; absent if unknown"`
	Allowed     int64  `json:"allowed_km,omitempty" doc:"the allowance supplied by the caller; contracts are not on the log"`
	Excess      int64  `json:"excess_km,omitempty" doc:"distance beyond the allowance"`
	Doubt       bool   `json:"doubt,omitempty" doc:"a reading used for the lease contradicts others, or was set aside"`
}

// leases finds the start and end records of each lease, and the odometer readings that they reference. If the end
// record references no reading, a lease_end reading from that day or the day before is used.
func (h *history) leases() (out []Lease) {
	var from mileage
	open := false
	returned := map[string]string{} // maps a day to the hash of that day's lease_end reading
	for _, r := range h.of(rectype.OdometerReading, rectype.OdometerReading2) {
		if r.Body.Get("purpose").Str == "lease_end" {
			returned[r.day] = r.hash
		}
	}
	for _, e := range h.of(rectype.VehicleSold, rectype.OwnershipChanged) {
		switch kind := e.Body.Get("kind").Str; {
		case kind == "lease_start":
			from = h.at(e.Body.Get("reading_ref").Str)
			out, open = append(out, Lease{Begins: e.day, BeginRecord: e.hash, Allowed: h.in.LeaseKM}), true
		case kind == "lease_end" && open:
			l := &out[len(out)-1]
			l.Ends, l.EndRecord = e.day, e.hash
			l.cover(from, h.at(cmp.Or(e.Body.Get("reading_ref").Str, returned[e.day], returned[days(e.day, -1)])))
			open = false
		}
	}
	if open {
		out[len(out)-1].cover(from, h.newest())
	}
	return out
}

func (l *Lease) cover(from, to mileage) {
	l.From, l.To, l.Doubt = from.km(), to.km(), from.doubt || to.doubt
	mm, known := to.since(from)
	if !known || mm < 0 {
		return
	}
	l.KM = km(mm)
	if l.Allowed > 0 {
		l.Excess = max(0, *l.KM-l.Allowed)
	}
}
