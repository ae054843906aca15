package api

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// These limits cap the work done for one page of the feed. The page size alone would not, because most of the
// scanned changes may be hidden from the caller.
const (
	maxFeedLeaves  = 2000   // leaves scanned
	maxFeedRecords = 10_000 // history records loaded to check the caller's read rights
)

// errPageFull ends an iteration early.
var errPageFull = errors.New("the page is full")

// getChanges serves the change feed. Its cursor is the number of leaves already scanned.
func (srv *Server) getChanges(w http.ResponseWriter, r *http.Request, c Caller) error {
	query := r.URL.Query()
	fromNow := query.Get("after") == client.CursorNow
	if fromNow {
		query.Del("after")
	}
	p, err := parsePage(query, srv.Origin, "changes", client.MaxPage)
	if err != nil {
		return err
	}
	var from uint64
	if p.after != "" {
		if from, err = strconv.ParseUint(p.after, 10, 62); err != nil {
			return errCursor
		}
	}
	if err := srv.Strict(r); err != nil {
		return err
	}
	reader, err := srv.readerOf(r, c)
	if err != nil {
		return err
	}
	return srv.Heads.View(func(h *heads.Head) error {
		if fromNow {
			from = h.Size
		}
		if from > h.Size {
			return ErrLate
		}
		f := &feed{srv: srv, head: h, reader: reader, next: from, changes: []client.Change{}, vehicles: map[string]*reading{}}
		if err := srv.runFairly(r, c, func() error { return f.scan(p.limit) }); err != nil {
			return err
		}
		next := p.cursor(strconv.FormatUint(f.next, 10))
		w.Header().Set(nextHeader, next)
		w.Header().Set(client.SizeHeader, strconv.FormatUint(h.Size, 10))
		WriteJSON(w, http.StatusOK, client.ChangesAnswer{Size: h.Size, Changes: f.changes, Next: next, More: f.next < h.Size})
		return nil
	})
}

// feed builds one page of changes. It uses the reader's current rights, even for records that were logged when the
// reader had different rights.
type feed struct {
	srv    *Server
	head   *heads.Head
	reader verify.Reader

	next     uint64 // index of the first leaf not scanned yet
	changes  []client.Change
	vehicles map[string]*reading // cached read checks, keyed by vehicle subject
	loaded   int                 // records loaded for the read checks
}

// scan collects changes until it reaches a limit or the end of the published tree. It never splits one record's
// changes over two pages, so a page can contain more changes than requested.
func (f *feed) scan(limit int) error {
	end := min(f.next+maxFeedLeaves, f.head.Size)
	var indices []uint64
	for index := f.next; index < end; index++ {
		if !f.head.View.IsSeal(index + 1) {
			indices = append(indices, index)
		}
	}
	f.next = end
	err := f.head.View.Leaves(indices, func(index uint64, leaf []byte) error {
		if len(f.changes) >= limit || f.loaded >= maxFeedRecords {
			f.next = index
			return errPageFull
		}
		rec, err := record.Open(leaf)
		if err != nil {
			return fmt.Errorf("record at log index %d: %w", index, err)
		}
		return f.addRecord(index, rec)
	})
	if errors.Is(err, errPageFull) {
		return nil
	}
	return err
}

// addRecord adds the changes that one record causes for the reader.
func (f *feed) addRecord(index uint64, rec *record.Record) error {
	if rec.Type == fsm.AccessRead || rec.Type == rectype.AccessUsed {
		// Reads are not reported as changes. Otherwise a client that reads the history after each change would loop
		// forever.
		return nil
	}
	for _, subject := range rec.Subjects {
		change := client.Change{Index: index, Subject: subject, Kind: client.ChangeRecords}
		class, vin, _ := strings.Cut(subject, "/")
		if class != "vehicle" && class != "workshop" && class != "access" {
			if verify.MayReadMembers(f.reader) == nil {
				f.changes = append(f.changes, change)
			}
			continue
		}
		vehicle := record.VehicleSubject(vin)
		rd, err := f.readingOf(vehicle)
		if err != nil {
			return err
		}
		if rd.shows(rec) || rd.mayOpen(record.ClassOf(class)) {
			f.changes = append(f.changes, change)
		}
		if rd.rightsChangedBy(rec) {
			f.changes = append(f.changes, client.Change{Index: index, Subject: vehicle, Kind: client.ChangeRights})
		}
		if err := f.addErasures(rd, change, rec); err != nil {
			return err
		}
	}
	return nil
}

func (f *feed) readingOf(vehicle string) (*reading, error) {
	if rd := f.vehicles[vehicle]; rd != nil {
		return rd, nil
	}
	rd, err := f.srv.newReading(f.reader, f.head, vehicle)
	if err != nil {
		return nil, err
	}
	f.vehicles[vehicle] = rd
	f.loaded += rd.count + len(rd.on.Grants)
	return rd, nil
}

// addErasures adds a change for each document that rec erased. It omits a document if the reader may not see the
// record to which the document belongs. The list of documents comes from the stored state rather than from rec,
// because a personal.erased record erases nothing while a hold is in force.
func (f *feed) addErasures(rd *reading, change client.Change, rec *record.Record) error {
	if rec.Type != fsm.DocumentErased && rec.Type != rectype.PersonalErased {
		return nil
	}
	change.Kind, change.Record = client.ChangeErased, rec.Body.Get("record").Str
	prefix := fsm.ErasedState + change.Record + "/"
	return f.head.View.States(prefix, func(key string, erasedBy []byte) error {
		if string(erasedBy) != verify.Hex(rec.Hash) {
			return nil
		}
		target, _, err := recordAt(f.head.View, change.Record)
		if err == nil && rd.shows(target) {
			change.Digest = strings.TrimPrefix(key, prefix)
			f.changes = append(f.changes, change)
		}
		return err
	})
}

// rightsChangedBy reports whether a record creates or ends a grant to the reader, or changes which documents are
// shared with the reader.
func (rd *reading) rightsChangedBy(rec *record.Record) bool {
	hash := verify.Hex(rec.Hash)
	grant := hash
	switch rec.Type {
	case rectype.AccessRevoked:
		grant = rec.Body.Get("grant").Str
	case rectype.DocumentsShared:
		if grant = rec.Body.Get("with").Get("grant").Str; grant == "" { // shared with all readers of a record
			return rd.mayOpen(verify.ClassVehicle) || len(rd.cases()) > 0
		}
	}
	return slices.ContainsFunc(rd.memberGrants(), func(g verify.Grant) bool {
		// A former grantee must not learn of a sale that happened after its grant had ended.
		return g.Hash == grant || g.Sold == hash && !g.Revoked && rec.Captured.UnixMilli() < g.Expires
	})
}
