package demo

import (
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

const (
	batchDelay   = 110 * time.Hour // longest wait for a batch; a record is late after five days
	batchRecords = 200
)

// systems stands for the members' own computer systems, which sign records with the members' keys and submit them
// without a desk.
type systems struct {
	node    *client.Client
	origin  string
	signers map[string]certs.Signer // by member

	entered  [][]byte  // signed records that are not submitted yet
	latest   time.Time // latest event time among them
	deadline time.Time // when they must be submitted
}

func (w *world) connectSystems() {
	node, err := w.log.Client(w.log.Leader(), garage)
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
	s := &w.systems
	note, err := s.sign(member, at, recordType, vin, body)
	if err != nil {
		w.check(fmt.Errorf("sign %s for %s: %w", recordType, vin, err))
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

func (s *systems) sign(member string, at time.Time, recordType, vin, body string) (note []byte, err error) {
	draft := record.Draft{
		ID: drafts.NewID(at), Author: member, Origin: s.origin, Type: recordType,
		Captured: record.FormatUTC(at), EventTime: record.FormatUTC(at), Precision: "second",
	}
	if draft.Body, err = jcs.Read([]byte(body)); err != nil {
		return nil, err
	}
	draft.Subjects, err = record.Lookup(recordType).SubjectsOf(draft.Body, member, record.VehicleSubject(vin), "")
	if err != nil {
		return nil, err
	}
	text, err := draft.Text()
	if err != nil {
		return nil, err
	}
	return record.Sign(text, s.signers[member])
}

// submitEntered submits the records that the systems have signed, and waits until the log has accepted them.
func (w *world) submitEntered() {
	s := &w.systems
	w.advance(s.latest)
	for batch := range slices.Chunk(s.entered, batchRecords) {
		response, err := s.node.SubmitAgain(w.ctx, batch...)
		if !w.check(err) {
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

// reading enters a mileage in kilometres, and returns its leaf hash.
func (w *world) reading(member string, at time.Time, vin, purpose string, km int) string {
	return w.readingIn("KMT", member, at, vin, purpose, km)
}

func (w *world) readingIn(unit, member string, at time.Time, vin, purpose string, value int) string {
	return w.enter(member, at, rectype.OdometerReading, vin, fmt.Sprintf(
		`{"precision": "exact", "purpose": %q, "result": "read", "source": "visual", "unit": %q, "value": %d}`,
		purpose, unit, value))
}

// followLog lets every desk catch up with the log.
func followLog(w *world) {
	w.today(func() {
		var desks errgroup.Group
		for _, d := range w.desks {
			desks.Go(func() error { return d.Model.Sync(w.ctx) })
		}
		w.check(desks.Wait())
	})
}
