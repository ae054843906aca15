package submit

import (
	"context"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
)

// submitJob is queued once per form, with the form ID as its key.
const submitJob = "submit"

// Batches are small enough to complete on a slow connection.
const (
	batchRecords = 32
	batchBytes   = 64 << 10
)

// submitPending submits all pending records, not only those of the job's own form, because a record may refer to
// records that were signed before it.
func (s *Service) submitPending(ctx context.Context, _ string) error {
	for {
		batch, err := store.Read(ctx, s.cfg.DB, nextBatch)
		if len(batch) == 0 || err != nil {
			return err
		}
		var notes [][]byte
		for _, r := range batch {
			notes = append(notes, r.Note)
		}
		response, err := s.cfg.Log.SubmitEach(ctx, notes...)
		if logclient.IsUnavailable(err) {
			return jobs.Unavailable(err)
		}
		if err != nil {
			return err
		}
		err = s.cfg.DB.Update(ctx, func(tx *store.Tx) error { return s.storeResponses(tx, batch, response.Records) })
		if err != nil {
			return err
		}
	}
}

func nextBatch(tx *store.Tx) ([]Record, error) {
	batch, err := store.All(tx, scan, selectRecords+` WHERE `+inState+` ORDER BY r.id LIMIT ?`, Pending, batchRecords)
	size := 0
	for i, r := range batch {
		if size += len(r.Note); i > 0 && size > batchBytes {
			return batch[:i], err
		}
	}
	return batch, err
}

func (s *Service) storeResponses(tx *store.Tx, batch []Record, responses []client.RecordAnswer) (err error) {
	mismatch := fault.New("unexpected", "", "the node's response does not match the submitted records")
	if len(responses) != len(batch) {
		return mismatch
	}
	for i, response := range responses {
		acknowledged := response.Status == "accepted" || response.Status == "present"
		switch r := batch[i]; {
		case acknowledged && response.Index != nil && response.LeafHash == r.Leaf:
			err = s.accept(tx, r, *response.Index)
		case response.Status == "refused" && response.Error != nil:
			err = s.refuse(tx, r, response.Error)
		default:
			err = mismatch
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) accept(tx *store.Tx, r Record, index uint64) error {
	err := tx.Exec(`UPDATE records SET state = 'accepted', log_index = ?, refusal = NULL WHERE id = ?`, index, r.ID)
	if err != nil {
		return err
	}
	if s.cfg.OnAccepted != nil {
		s.cfg.OnAccepted(r.Vehicle)
	}
	if err := s.cfg.Attachments.ScheduleUpload(tx, r.Leaf); err != nil {
		return err
	}
	// The partial index keeps this check cheap for a form with thousands of accepted records.
	unfinished, err := store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM records INDEXED BY records_outstanding
		WHERE state <> 'accepted' AND form_id >= ? AND form_id < ?)`, r.FormID, r.FormID+"0")
	if err != nil || unfinished {
		return err
	}
	// Delete the draft, because its copies of letters and amounts would otherwise survive an erasure.
	if err := drafts.Delete(tx, r.FormID); err != nil {
		return err
	}
	return attachments.RemoveUnsigned(tx, r.FormID)
}

func (s *Service) refuse(tx *store.Tx, r Record, reason *client.ErrorBody) error {
	if reason.Code == "origin" || reason.Code == "reference" {
		if replaced, err := s.signAgain(tx, r); replaced || err != nil {
			return err
		}
	}
	return tx.Exec(`UPDATE records SET state = 'refused', log_index = NULL, refusal = ? WHERE id = ?`,
		store.JSON(reason), r.ID)
}

// enqueuePending ensures that every form with a pending record has a job.
func (s *Service) enqueuePending(tx *store.Tx) error {
	forms, err := store.All(tx, store.Column[string], `SELECT r.form_id FROM records r WHERE `+inState, Pending)
	if err != nil {
		return err
	}
	for _, formID := range forms {
		if err := s.cfg.Jobs.Enqueue(tx, submitJob, formID); err != nil {
			return err
		}
	}
	return nil
}
