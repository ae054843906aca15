package fsm

import (
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

const AccessRead = rectype.AccessRead

// ReadKeys is the prefix of the state keys that end in "<VIN> <member> <day>". Such a key exists once the log has
// recorded that the member read the vehicle's history on that day.
const ReadKeys = "read/"

// readState returns the state key for a read record, or "" for any other record.
func readState(r *record.Record) string {
	if r.Type != AccessRead {
		return ""
	}
	return ReadKeys + strings.TrimPrefix(r.Vehicle(), "vehicle/") + " " + r.Body.Get("member").Str + " " + r.EventTime.UTC().Format(time.DateOnly)
}

// RefuseRead rejects an access.read record if the member is unknown, or if the log already has a read for the same
// member, vehicle and day. The callback must report whether a state key exists.
func RefuseRead(a *verify.Authority, r *record.Record, known func(key string) bool) error {
	key := readState(r)
	if key == "" {
		return nil
	}
	if m := r.Body.Get("member").Str; a.Members[m] == nil {
		return fault.New("no_member", "body.member", m+" is not an admitted member")
	}
	if known(key) {
		return fault.New("read_twice", "body.member", "a read of this vehicle by this member is already recorded for this day")
	}
	return nil
}

// Lists reports whether the log's rules enable a record type.
func (s *Machine) Lists(typ string) (listed bool) {
	s.WithAuthority(func(a *verify.Authority) {
		listed = a.Governance != nil && slices.Contains(a.Governance.Rules.Types, typ)
	})
	return listed
}
