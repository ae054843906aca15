package importplan

import (
	"crypto/sha256"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/internal/media"
	"github.com/milepost-log/milepost/record"
)

// These are copies of the limits that nodes enforce, so that client programs need not import the server packages. A
// test checks that the copies match the originals.
const (
	maxAhead   = 10 * time.Minute // how far an event time may be ahead of the clock
	shareFrom  = 256              // once a history has this many records, each author has a quota (share)
	shareBurst = 1 << 20          // size of the quota in bytes; telematics records may use half of it
	shareEach  = 200              // overhead in bytes that each record adds to the quota used
)

// share tracks the member's remaining quota for one history.
type share struct {
	free int   // number of records that can be added before the quota applies
	used int64 // bytes of the quota already used
}

func newShare(h *history) share {
	if h.shared {
		return share{used: h.shareUsed} // the length of the history is unknown, so assume that it is long
	}
	return share{free: shareFrom - len(h.entries), used: h.shareUsed}
}

// checkSize rejects an entry if its records are too large or would exceed the member's quota for the history.
func (v *vehiclePlanner) checkSize(e *Entry) {
	const attachmentBytes = 200 // upper bound for one attachment in a record
	var drafts []record.Draft
	d := e.Draft
	if v.addsReading(e) {
		drafts = append(drafts, d.Record())
	}
	if d.Order != nil {
		var commitments []string
		for i, line := range d.Order.Lines() {
			if commitments = append(commitments, ""); line.Cost != "" {
				commitments[i] = placeholderCommitment
			}
		}
		drafts = append(drafts, d.Visit(placeholderHash, commitments))
	}
	after, limit := v.share, int64(shareBurst)
	if d.Source == "telematics" {
		limit /= 2
	}
	for _, draft := range drafts {
		size := v.sizes.of(draft, &v.Config) + attachmentBytes*len(d.Files)
		if size > record.MaxBytes {
			e.set(Rejected, "too_large", "split the order", "the record would exceed %d bytes", record.MaxBytes)
			return
		}
		if after.free--; after.free < 0 {
			after.used += int64(size + shareEach)
		}
	}
	if after.used > limit {
		e.set(Rejected, "history_share", "import fewer readings, or run the import again later: the member's quota grows daily",
			"the rows for %s exceed this member's share of the vehicle's history", v.vin)
		return
	}
	v.share = after
}

var (
	placeholderHash       = strings.Repeat("0", 2*sha256.Size)
	placeholderCommitment = record.FormatDigest(make([]byte, sha256.Size))
)

// sizer calculates the sizes of signed records from one signed sample.
type sizer struct{ overhead int }

func (s *sizer) of(d record.Draft, c *Config) int {
	const typicalOverhead = 470 // estimate in bytes, used if there is no key to sign a sample
	variable := len(d.Body.Bytes()) + len(d.EventTime) + len(d.Precision) + len(d.Subjects[0]) + len(d.Type)
	if s.overhead == 0 {
		s.overhead = typicalOverhead
		if note, err := c.sign(d, nil); err == nil {
			s.overhead = len(note) - variable
		}
	}
	return s.overhead + variable
}

// checkAttachments rejects an entry whose files cannot be attached.
func (v *vehiclePlanner) checkAttachments(e *Entry) {
	if len(e.Draft.Files) > record.MaxAttached {
		e.set(Rejected, "too_large", "", "a record can have at most %d attachments", record.MaxAttached)
		return
	}
	for _, name := range e.Draft.Files {
		path, err := AttachmentPath(v.Directory, name)
		if err != nil {
			e.Status, e.Reason = Rejected, ReasonOf(err)
			return
		}
		switch _, location := media.CleanFile(path); location {
		case media.LocationRemoved:
			e.note(strconv.Quote(name) + " shows where it was taken; a copy without the location is attached")
		case media.LocationUnchecked:
			e.Notes = append(e.Notes, Reason{
				Code: WarnLocationUnchecked, Text: strconv.Quote(name) + " could not be checked for location data",
			})
		}
	}
}

// AttachmentPath resolves the name of an attachment to a path. The file must be readable and inside directory.
func AttachmentPath(directory, name string) (string, error) {
	path := filepath.FromSlash(strings.ReplaceAll(name, `\`, "/"))
	if directory == "" || !filepath.IsLocal(path) {
		return "", fault.New("file", name, "the row names a file outside the directory of the table").
			WithHint("move the file into that directory and use a relative path")
	}
	path = filepath.Join(directory, path)
	if err := checkReadable(path); err != nil {
		return "", fault.New("file", path, "the row names this file, but it cannot be read").Because(files.Bare(err))
	}
	return path, nil
}

func checkReadable(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() || info.Size() == 0 {
		return errors.New("it is empty or not a regular file")
	}
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	return f.Close()
}
