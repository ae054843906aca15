package visits

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/desk/internal/workshop/work"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record/jcs"
)

// The kinds of job. Each job's key is the ID of a visit.
const (
	progressJob = "visit.progress" // publishes a change that a client made
	remedyJob   = "visit.remedy"   // marks recalls as remedied once the repair order is closed
	recheckJob  = "visit.recheck"  // compares an offline check-in with the log
)

var errPending = jobs.Unavailable(errors.New("the visit's records have not reached the log yet"))

// HandleJobs registers the service's jobs. Call it once, before using the service.
func (s *Service) HandleJobs(queue *jobs.Queue) {
	s.jobs = queue
	queue.Handle(progressJob, s.publishForClient)
	queue.Handle(remedyJob, s.remedyRecalls)
	queue.Handle(recheckJob, s.recheck)
}

func (s *Service) publishForClient(ctx context.Context, id string) error {
	signer, err := s.ClientSigner(ctx)
	if err != nil || !signer.Can(authz.SignRecords) {
		// If the portal has no signing key, the progress is published the next time that staff change it.
		return err
	}
	return s.commit(ctx, id, func(tx *submit.Tx) error {
		v, err := loadUnchecked(tx.Tx, id)
		if err != nil {
			return err
		}
		return publishProgress(tx, signer, v)
	})
}

// settledHistory returns the vehicle's history once the log has responded to all records of a visit. The history is
// nil if the log accepted none of them.
func (s *Service) settledHistory(ctx context.Context, id string) (*readmodel.History, error) {
	outcome, err := s.Submit.Await(ctx, id)
	switch {
	case err != nil:
		return nil, err
	case outcome.Has(submit.Pending):
		return nil, errPending
	case !outcome.Has(submit.Accepted):
		return nil, nil
	}
	vehicle := outcome.Records[0].Vehicle
	s.Model.Invalidate(vehicle)
	history, err := s.Model.History(ctx, vehicle)
	if logclient.IsUnavailable(err) {
		return nil, jobs.Unavailable(err)
	}
	return history, err
}

// recheck flags an order for reception staff if the vehicle is stolen or the reading contradicts the vehicle's
// history.
func (s *Service) recheck(ctx context.Context, id string) error {
	history, err := s.settledHistory(ctx, id)
	if history == nil {
		return err
	}
	return s.commit(ctx, id, func(tx *submit.Tx) error {
		v, err := loadUnchecked(tx.Tx, id)
		if err != nil {
			return err
		}
		v.Flagged = history.Stolen() || history.Contradicts(v.ReadingLeaf())
		if v.Reading() != nil {
			// Publish the progress now. It may have been skipped during the outage, when the desk could not find out
			// whether the log accepts progress records.
			if err := publishProgress(tx, authz.Principal{Account: v.Account, Role: authz.Workshop}, v); err != nil {
				return err
			}
		}
		return Put(tx.Tx, v)
	})
}

// remedyRecalls signs a recall.remedied record for each open recall that a closed order names. This runs as a
// background job because the new record must reference the recall's latest record, and the desk cannot fetch that
// record during an outage.
func (s *Service) remedyRecalls(ctx context.Context, id string) error {
	for changed := true; changed; {
		history, err := s.settledHistory(ctx, id)
		if history == nil {
			return err
		}
		err = s.Submit.Transact(ctx, func(tx *submit.Tx) (err error) {
			changed, err = signRemedies(tx, id, history)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func signRemedies(tx *submit.Tx, id string, history *readmodel.History) (changed bool, err error) {
	v, err := loadUnchecked(tx.Tx, id)
	if err != nil || v.WorkID == 0 {
		return false, err
	}
	if v.Work() == nil {
		return false, v.Outcome.Err() // sending the refused work again also restarts this job
	}
	for _, recall := range history.RecallsToRemedy(v.Work().Leaf) {
		i := slices.IndexFunc(v.Done(), func(job work.Job) bool { return job.Campaign == recall.Campaign })
		step := "/recall-" + recall.Published
		earlier := v.stepRecord(step)
		overtaken := earlier != nil && earlier.State == submit.Refused && !bytes.Contains(earlier.Note, []byte(recall.Last))
		if i < 0 || earlier != nil && !overtaken {
			continue
		}
		if recall.AwaitsReopening { // the log would refuse the remedy until the manufacturer has acted
			parked, err := jobs.Park(tx.Tx, history.Subject(), remedyJob, id)
			if err != nil {
				return false, err
			}
			changed = changed || parked
			continue
		}
		if err := submit.Retract(tx.Tx, v.ID+step); err != nil {
			return false, err
		}
		entry := submit.Entry{Type: rectype.RecallRemedied, Vehicle: v.Vehicle, Campaign: recall.Campaign, Body: jcs.Make(
			text("case", recall.Published), text("op_code", cmp.Or(v.Done()[i].Operation, recall.Campaign)),
			text("prev", recall.Last), text("reading_ref", v.ReadingLeaf()),
		)}
		closer := authz.Principal{Account: v.Work().Account, Role: authz.Workshop}
		if _, err := v.signStep(tx, closer, step, "visit.recall_remedied", entry); err != nil {
			return false, err
		}
		changed = true
	}
	return changed, nil
}
