package fsm

import (
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/record"
)

// Quotas on long histories. A proof file contains complete histories and is limited to 64 MiB, so an author could
// hide a record by flooding a history until it no longer fits in a proof file. Long grant and notice histories also
// slow down reads. Each author therefore has a quota per long history, which refills over time.
const (
	ShareFrom  = 256     // history length at which quotas start to apply
	ShareBurst = 1 << 20 // bytes that an author may add in one burst
	shareDaily = 8 << 10 // bytes refilled per day of log time
	ShareEach  = 200     // overhead of one entry in a proof file, in bytes
)

// ShareState is the prefix of the state keys that store quota usage. Each key ends in "<subject> <author>". The
// value consists of two uint64 numbers: the bytes used, and the log time in milliseconds.
const ShareState = "share/"

// Share is an author's quota usage in one history.
type Share struct {
	Used int64 // bytes charged to the quota and not yet refilled
	At   int64 // log time at which Used was computed, in milliseconds
}

// Take charges a record's size to the quota. It returns false if the remaining quota is too small.
func (s Share) Take(bytes, at int64) (after Share, ok bool) {
	const day = 24 * 60 * 60 * 1000
	back := (at - s.At) / 1000 * shareDaily / (day / 1000)
	after = Share{max(s.Used-back, 0) + bytes, at}
	return after, after.Used <= ShareBurst
}

// HasShares reports whether a record counts toward its author's quota in a history. The exemptions are governance
// records, manufacturers' plans, and records that end a grant or log its use.
func HasShares(r *record.Record, subject string) bool {
	switch class, _, _ := strings.Cut(subject, "/"); class {
	case "vehicle", "workshop":
		return true
	case "member":
		// A governor may have the member's name, and the member must not be able to use up the quota for a decision.
		return subject == record.MemberSubject(r.Author) && !r.Unchained()
	}
	return r.Type == rectype.AccessGranted || r.Type == rectype.OutageDeclared
}

// sharesOf charges a record to its author's quota in each long history, and returns the state to store if the record
// is accepted.
func sharesOf(tx *log.Tx, r *record.Record, at int64) (states map[string][]byte, refused, err error) {
	for _, subject := range r.Subjects {
		if !HasShares(r, subject) {
			continue
		}
		long, err := tx.AtLeast(subject, ShareFrom)
		if err != nil {
			return nil, nil, err
		}
		if !long {
			continue
		}
		key := ShareState + subject + " " + r.Author
		var before Share
		if v := tx.State(key); len(v) == 16 {
			before = Share{int64(binary.BigEndian.Uint64(v)), int64(binary.BigEndian.Uint64(v[8:]))}
		}
		after, ok := before.Take(int64(len(r.Note))+ShareEach, at)
		if !ok {
			return nil, NoShare(r, subject), nil
		}
		if states == nil {
			states = map[string][]byte{}
		}
		states[key] = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, uint64(after.Used)), uint64(after.At))
	}
	return states, nil, nil
}

func NoShare(r *record.Record, subject string) error {
	advice := "omit unnecessary data and put long texts in attachments"
	if r.Def != nil && r.Def.Governed() {
		advice = "the governors can still add and revoke the member's keys; see docs/guides/operator/sizing.md"
	}
	return fault.New("history_share", "", fmt.Sprintf("%s has added so much to %s that proof files would grow too large", r.Author, subject)).
		WithHint(fmt.Sprintf("the quota refills by %d kB a day; %s", shareDaily>>10, advice))
}
