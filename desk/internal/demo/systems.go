package demo

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

const (
	batchDelay   = 12 * time.Hour // longest wait of a record for its batch
	batchRecords = 200
)

// systems stands for the members' own computer systems, which sign records with the members' keys and submit them
// without a desk.
type systems struct {
	node    *client.Client
	origin  string
	signers map[string]certs.Signer // by member

	entered  [][]byte  // signed records that are not submitted yet
	latest   time.Time // when the latest of them was signed
	deadline time.Time // when they must be submitted
}

func (w *world) connectSystems() {
	node, err := w.log.Client(cmp.Or(w.log.Leader(), "lyon"), garage)
	w.check(err)
	w.systems = systems{node: node, origin: w.log.Nodes["lyon"].Origin(), signers: map[string]certs.Signer{}}
	for _, member := range w.log.Cluster.Members {
		w.systems.signers[member.Name], err = w.log.Signer(member.Name)
		w.check(err)
	}
}

// enter signs a record in a member's system, and returns its leaf hash. The record is submitted before the next step
// that uses a desk.
func (w *world) enter(member string, at time.Time, recordType, vin, body string) string {
	draft := record.Draft{Type: recordType, EventTime: record.FormatTime(at.In(w.present.Location())), Precision: "second"}
	var err error
	if draft.Body, err = jcs.Read([]byte(body)); err == nil {
		draft.Subjects, err = record.Lookup(recordType).SubjectsOf(draft.Body, member, record.VehicleSubject(vin), "")
	}
	if !w.check(err) {
		return ""
	}
	return w.enterDraft(member, at, draft)
}

// enterDraft is like enter, for a record that has its own event time.
func (w *world) enterDraft(member string, at time.Time, draft record.Draft) string {
	s := &w.systems
	draft.ID, draft.Author, draft.Origin, draft.Captured = drafts.NewID(at), member, s.origin, record.FormatUTC(at)
	text, err := draft.Text()
	if !w.check(err) {
		return ""
	}
	note, err := record.Sign(text, s.signers[member])
	if !w.check(err) {
		return ""
	}
	if len(s.entered) == 0 {
		s.deadline = at.Add(batchDelay)
	}
	if s.entered = append(s.entered, note); at.After(s.latest) {
		s.latest = at
	}
	return verify.Hex(verify.LeafHash(note))
}

// submitEntered submits the records that the systems have signed, and waits until the log has accepted them.
func (w *world) submitEntered() {
	s := &w.systems
	w.advance(s.latest)
	for batch := range slices.Chunk(s.entered, batchRecords) {
		var response *client.SubmitAnswer
		accepted := w.submit(func() (err error) {
			response, err = s.node.Submit(w.ctx, batch...)
			return err
		})
		if !accepted {
			return
		}
		for _, result := range response.Records {
			if result.Error != nil {
				w.check(fault.New(result.Error.Code, "", result.Error.Error))
			}
		}
	}
	s.entered = nil
}

// submit repeats a submission while the log is unavailable, because a busy machine can cause an election. It passes
// the result to check.
func (w *world) submit(try func() error) bool {
	const attempts, pause = 120, 250 * time.Millisecond
	err := try()
	for i := 1; i < attempts && logclient.IsUnavailable(err) && w.ctx.Err() == nil; i++ {
		time.Sleep(pause)
		err = try()
	}
	return w.check(err)
}

// reading enters a mileage in kilometres, and returns its leaf hash.
func (w *world) reading(member string, at time.Time, vin, purpose string, km int) string {
	return w.readingIn("KMT", member, at, vin, purpose, km)
}

func (w *world) readingIn(unit, member string, at time.Time, vin, purpose string, value int) string {
	return w.enter(member, at, rectype.OdometerReading, vin, fmt.Sprintf(
		`{"precision": "exact", "purpose": %q, "result": "read", "source": "visual", "unit": %q, "value": %d}`,
		purpose, unit, value))
}

// followLog lets the desks that the later scenes use catch up with the log. The others have few vehicles, and catch up
// when they start to run.
func followLog(w *world) {
	w.today(func() {
		var desks errgroup.Group
		for _, member := range []string{garage, maker, insurer} {
			d := w.desks[member]
			// The first refresh marks all existing facts as outdated, so it must precede the reading of the histories.
			desks.Go(func() error { return errors.Join(d.Facts.Refresh(w.ctx), d.Model.Sync(w.ctx)) })
		}
		w.check(desks.Wait())
	})
}
