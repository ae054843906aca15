package api

import (
	"context"
	"fmt"
	"io"
	"mime"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// postRecords accepts one record as text, or several as {"notes":[...]}. A follower forwards them to the leader.
func (srv *Server) postRecords(w http.ResponseWriter, r *http.Request, c Caller) error {
	ctx, cancel := context.WithTimeout(r.Context(), AnswerTimeout)
	defer cancel()
	if r.Header.Get(client.ForwardedHeader) != "" && !srv.Leads() {
		// The leader has just changed. The client must retry, because a request is never forwarded twice.
		return ErrNoLeader
	}
	who, stranger := srv.callerName(c, r)
	notes, bulk, done, err := srv.readNotes(r, who)
	defer done()
	if err != nil {
		return err
	}
	if c.signer != "" && slices.ContainsFunc(notes, isOrdinary) {
		return errSignerOnly
	}
	out, err := srv.Accept(ctx, who, notes)
	if err != nil {
		return err
	}
	srv.addEndedGrants(out, notes)
	if bulk {
		srv.countRefused(c, who, stranger, out.Refused())
	}
	if !bulk && out.Records[0].Error != nil {
		e := out.Records[0].Error
		return fault.New(e.Code, "", e.Error).WithHint(e.Hint)
	}
	WriteJSON(w, http.StatusOK, out)
	return nil
}

// isOrdinary reports whether a note is anything but a record of the governance history or a member's history.
func isOrdinary(note []byte) bool {
	r, err := record.Open(note)
	return err != nil || r.Def == nil || !r.Def.Governed()
}

// readNotes reads a submission if it fits in the caller's memory quota. Call the returned function to release the
// memory.
func (srv *Server) readNotes(r *http.Request, who string) (notes [][]byte, bulk bool, done func(), err error) {
	size := int(r.ContentLength)
	if size < 0 || size > maxBody {
		size = maxBody
	}
	if !srv.bodies.Take(who, size) {
		return nil, false, func() {}, ErrBusy
	}
	done = func() { srv.bodies.Give(who, size) }
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, false, done, ReadError(err)
	}
	if media, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); media != "application/json" {
		return [][]byte{body}, false, done, nil
	}
	notes, err = bulkNotes(body)
	return notes, true, done, err
}

// Accept submits records directly if this node leads, and forwards them otherwise.
func (srv *Server) Accept(ctx context.Context, who string, notes [][]byte) (out *client.SubmitAnswer, err error) {
	switch {
	case srv.MayTake() != nil:
		err = srv.MayTake()
	case srv.Leads():
		out, err = srv.Submit(ctx, who, notes)
	default:
		out, err = srv.forward(ctx, who, notes)
	}
	return out, err
}

// ReadError wraps a failure to read the request body.
func ReadError(err error) error {
	return fmt.Errorf("read the request: %w", &bodyError{err})
}

// bodyError marks a truncated request body as the client's error rather than an internal one.
type bodyError struct{ err error }

func (e *bodyError) Error() string { return e.err.Error() }
func (e *bodyError) Unwrap() []error {
	return []error{e.err, fault.New("body", "", "the body could not be read")}
}

func bulkNotes(body []byte) ([][]byte, error) {
	notes, err := client.ParseNotes(body)
	if err == nil && (len(notes) == 0 || len(notes) > client.MaxNotes) {
		err = fault.New("request_form", "notes", fmt.Sprintf("expected 1 to %d records, got %d", client.MaxNotes, len(notes)))
	}
	return notes, err
}

// precheck parses a record and runs the checks that do not depend on its position in the log. The state machine
// repeats these checks, except those that depend on the clock or on the state of peers.
func (srv *Server) precheck(note []byte) (*record.Record, error) {
	r, err := record.Open(note)
	if err != nil {
		return nil, err
	}
	if r.Def == nil {
		return nil, record.ErrUnknownType(r.Type)
	}
	now := srv.Now()
	if err := CheckTimes(r, now); err != nil {
		return nil, err
	}
	if err := srv.AllFollow(r); err != nil {
		return nil, err
	}
	if strings.HasPrefix(r.Type, "node.") {
		if err := cluster.CheckRegistered(r, srv.NodesNow()); err != nil {
			return nil, err
		}
	}
	if !srv.State.Precheck(r) {
		// The fast check does not cover governance records or explain refusals, so run the full check.
		srv.State.WithAuthority(func(a *verify.Authority) {
			at := verify.Place{Index: verify.MaxIndex, Time: now.UnixMilli()}
			err = a.Check(r, at, srv.State.Sigs.Verify)
		})
		switch fault.Code(err) {
		case "signature", "origin", "key_revoked", "not_allowed":
			return nil, err
		}
		// Other errors may only mean that this node has not applied a recent record yet.
	}
	return r, nil
}

// CheckTimes returns an error with the code future if a record's event time is more than 10 minutes ahead of now, or if
// its signing time is more than a day ahead.
func CheckTimes(r *record.Record, now time.Time) error {
	if r.EventTime.After(now.Add(MaxAhead)) {
		return fault.New("future", "event_time", "the event is in the future: "+record.FormatTime(r.EventTime)).
			WithHint("check the clock and the time zone of the workshop system")
	}
	if r.Captured.After(now.Add(24 * time.Hour)) {
		return fault.New("future", "captured_time", "the record was signed over a day ahead of this node's clock").
			WithHint("check the clock of the machine that signs")
	}
	return nil
}

// precheckAll runs precheck on the records in parallel. The slice errs holds the reason for each refusal, and the
// last result reports a temporary failure of the node.
func (srv *Server) precheckAll(ctx context.Context, who string, notes [][]byte) (recs []*record.Record, errs []error, err error) {
	recs, errs = make([]*record.Record, len(notes)), make([]error, len(notes))
	const chunk = 32
	var parts []func()
	for lo := 0; lo < len(notes); lo += chunk {
		parts = append(parts, func() {
			for i := lo; i < min(lo+chunk, len(notes)); i++ {
				recs[i], errs[i] = srv.precheck(notes[i])
			}
		})
	}
	return recs, errs, srv.inTurn(ctx, who, parts...)
}

// inTurn runs the given functions on the worker pool, which serves callers in turn. Functions that have not started
// when ctx ends are skipped.
func (srv *Server) inTurn(ctx context.Context, who string, parts ...func()) error {
	done := make(chan any, len(parts)) // receives the panic value of each function, or nil
	for i, part := range parts {
		parts[i] = func() {
			defer func() { done <- recover() }() // a panic aborts the request, not the process
			if ctx.Err() == nil {
				part()
			}
		}
	}
	srv.work.Push(who, parts...)
	for range parts {
		select {
		case panicked := <-done:
			if panicked != nil {
				panic(panicked)
			}
		case <-srv.Ctx.Done():
			return ErrStopping
		}
	}
	if ctx.Err() != nil {
		return ErrBusy // nothing has been proposed yet, so the records were certainly not stored
	}
	return nil
}

// runFairly runs one piece of a request's work through inTurn and returns its error.
func (srv *Server) runFairly(r *http.Request, c Caller, work func() error) error {
	who, _ := srv.callerName(c, r)
	var result error
	if err := srv.inTurn(r.Context(), who, func() { result = work() }); err != nil {
		// Do not read the result, because the work may still be running and writing to it.
		return err
	}
	return result
}

// worker runs the functions that inTurn has queued.
func (srv *Server) worker(ctx context.Context) {
	for {
		if part, ok := srv.work.Pop(); ok {
			part()
			continue
		}
		select {
		case <-ctx.Done():
			return
		case <-srv.work.Wake:
		}
	}
}

// Submit runs on the leader. It checks and proposes the records, then waits for a cosigned checkpoint that covers
// them.
func (srv *Server) Submit(ctx context.Context, who string, notes [][]byte) (*client.SubmitAnswer, error) {
	if srv.Says != nil {
		if out := srv.Says(notes); out != nil {
			return out, nil
		}
	}
	// Reserve capacity before checking signatures, which is the most expensive step.
	if !srv.Places.Take(who, len(notes)) {
		return nil, ErrBusy
	}
	defer srv.Places.Give(who, len(notes))
	out := &client.SubmitAnswer{Records: make([]client.RecordAnswer, len(notes))}
	recs, errs, err := srv.precheckAll(ctx, who, notes)
	if err != nil {
		return nil, err
	}
	answered, size, err := srv.screen(recs, errs)
	if err != nil {
		return nil, err
	}
	out.Size = size
	var good []*record.Record
	var slots []int
	for i, r := range recs {
		if errs[i] == nil && answered[i] == nil && r.Type == rectype.NodeRemoved {
			if errs[i], err = srv.prepareRemoval(ctx, r); err != nil {
				return nil, err
			}
		}
		switch {
		case answered[i] != nil:
			if out.Records[i] = *answered[i]; answered[i].Error != nil {
				srv.Refusals(answered[i].Error.Code)
			}
		case errs[i] == nil:
			good, slots = append(good, recs[i]), append(slots, i)
		default:
			out.Records[i] = refusedAnswer(errs[i])
			srv.Refusals(fault.Code(errs[i]))
		}
	}
	answers, err := srv.Propose(ctx, who, good)
	if err != nil {
		return nil, err
	}
	for i, a := range answers {
		o := a.Outcome
		switch {
		case o.Err != nil && IsOutage(o.Err):
			return nil, o.Err
		case o.Err != nil:
			out.Records[slots[i]] = refusedAnswer(o.Err)
		default:
			status := "accepted"
			if o.Present {
				status = "present"
			}
			out.Records[slots[i]] = client.RecordAnswer{Status: status, Index: &o.Index, LeafHash: verify.Hex(o.Hash)}
			out.Size = max(out.Size, a.Size)
		}
	}
	// A record is acknowledged only when it is on a majority of disks and covered by a cosigned checkpoint.
	if err := srv.Acknowledged(ctx, out.Size); err != nil {
		return nil, err
	}
	return out, srv.Heads.View(func(h *heads.Head) error { srv.coveredBy(h, out); return nil })
}

// coveredBy adds the checkpoint to a response.
func (srv *Server) coveredBy(h *heads.Head, a *client.SubmitAnswer) {
	a.Size = h.Size
	a.Checkpoint = (&verify.Checkpoint{Origin: srv.Origin, Size: h.Size, Root: h.View.Root}).Text()
}

func refusedAnswer(err error) client.RecordAnswer {
	body := ErrorBody(err)
	return client.RecordAnswer{Status: "refused", Error: &body}
}

// IsOutage reports whether an error is a failure of the service rather than a refusal of the record.
func IsOutage(err error) bool {
	return HTTPStatus(fault.Code(err)) >= http.StatusInternalServerError
}

// forward sends a submission to the leader. A single record is prechecked first, so that the leader does not receive it
// if it is invalid.
func (srv *Server) forward(ctx context.Context, who string, notes [][]byte) (*client.SubmitAnswer, error) {
	if len(notes) == 1 {
		_, errs, err := srv.precheckAll(ctx, who, notes)
		if err != nil {
			return nil, err
		}
		if errs[0] != nil {
			srv.Refusals(fault.Code(errs[0]))
			return &client.SubmitAnswer{Records: []client.RecordAnswer{refusedAnswer(errs[0])}}, nil
		}
	}
	id, leader := srv.LeaderClient()
	if leader == nil {
		return nil, srv.NoLeader()
	}
	out, err := leader.Forward(ctx, who, notes)
	switch fault.Code(err) {
	case "unreachable", "stopping", "wrong_server_key": // the leader may be rotating its key
		return nil, ErrNoLeader
	}
	if err != nil {
		return nil, err
	}
	// Wait until this follower has also published the checkpoint, so that the client can read its own writes here.
	if err := srv.WaitPublished(ctx, out.Size, client.ErrUnknown); err != nil {
		return nil, err
	}
	if err := srv.checkAnswer(out, notes); err != nil {
		srv.Blame(id, out.Size, err)
		return nil, client.ErrUnknown
	}
	return out, nil
}

// checkAnswer verifies the leader's response: every accepted record must be in this node's tree. It then puts this
// node's checkpoint in the response.
func (srv *Server) checkAnswer(out *client.SubmitAnswer, notes [][]byte) error {
	return srv.Heads.View(func(h *heads.Head) error {
		for i, a := range out.Records {
			if a.Status == "refused" {
				continue
			}
			if a.Index != nil && *a.Index < h.Size {
				leaf, err := h.View.LeafHash(*a.Index)
				if err != nil {
					return err
				}
				if a.LeafHash == verify.Hex(leaf) && (leaf == verify.LeafHash(notes[i]) || sameText(h.View, *a.Index, notes[i])) {
					continue
				}
			}
			return fault.New("unexpected", "", "the leader acknowledged a record that is not at the reported log index")
		}
		srv.coveredBy(h, out)
		return nil
	})
}

// sameText reports whether a note equals the record at a log index apart from its signatures. This happens when a
// client signs the same record again.
func sameText(view *log.View, index uint64, note []byte) bool {
	leaf, err := view.Leaf(index)
	if err != nil {
		return false
	}
	there, err := certs.ParseNote(leaf, record.MaxBytes, record.MaxSignatures)
	if err != nil {
		return false
	}
	sent, err := certs.ParseNote(note, record.MaxBytes, record.MaxSignatures)
	return err == nil && sent.Text == there.Text
}
