package fsm

import (
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/record"
)

// A proof file holds whole histories, and at most 64 MiB: of the vehicle, and
// of each member that wrote about it. Whoever could fill one of these would
// make a car unprovable for ever, to hide one record in it. And whoever reads a
// car waits for all grants on it, and for what its authors announced. So of a
// history that has grown long each author has a share, which grows with time.
const (
	ShareFrom  = 256     // entries that a history has before anything is counted: few ever do
	ShareBurst = 1 << 20 // bytes that an author may add to it at once
	shareDaily = 8 << 10 // and that come back with each day of log time
	ShareEach  = 200     // what an entry takes in a file beside its note
)

// ShareState keeps what an author has taken of a long history: subject, a
// blank, author; uint64 bytes || uint64 log time, ms.
const ShareState = "share/"

// Share is what an author has taken of one history.
type Share struct {
	Used int64 // bytes that have not come back yet
	At   int64 // as of this log time, ms
}

// Take adds a record's bytes, if there is room for them.
func (s Share) Take(bytes, at int64) (after Share, ok bool) {
	const day = 24 * 60 * 60 * 1000
	back := (at - s.At) / 1000 * shareDaily / (day / 1000)
	after = Share{max(s.Used-back, 0) + bytes, at}
	return after, after.Used <= ShareBurst
}

// HasShares reports whether a record of a history counts. What governors record
// does not, nor what ends a grant or says that it was used, nor a maker's plans,
// which are many.
func HasShares(r *record.Record, subject string) bool {
	switch class, _, _ := strings.Cut(subject, "/"); class {
	case "vehicle", "workshop":
		return true
	case "member":
		return subject == record.MemberSubject(r.Author)
	}
	return r.Type == "access.granted/1" || r.Type == "outage.declared/1"
}

// sharesOf counts a record against its author's share of each long history,
// and returns the states to put once the record may stand.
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
	return fault.New("history_share", "", fmt.Sprintf("%s has added so much to %s that proof files would grow too large", r.Author, subject)).
		WithHint(fmt.Sprintf("%d kB more may come each day: leave out what nobody needs, and put large texts into attachments", shareDaily>>10))
}
