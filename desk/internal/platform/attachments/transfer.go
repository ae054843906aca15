package attachments

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// uploadJob names the job that uploads a record's files and amounts. The job's key is the record's leaf hash.
const uploadJob = "upload"

// Reasons why content cannot be fetched.
var (
	ErrErased  error = i18n.NewError("document_erased", i18n.M("attachment.erased"))
	ErrMissing error = i18n.NewError("no_document", i18n.M("attachment.missing")).
			WithHint(i18n.M("attachment.missing.hint"))
	ErrMismatch error = i18n.NewError("unexpected", i18n.M("attachment.mismatch"))
)

// Service transfers content between the desk and the nodes.
type Service struct {
	// OnAmountErased lets features erase the figures behind an amount of the record with the given leaf hash.
	OnAmountErased []func(tx *store.Tx, leaf string) error

	db    *store.DB
	log   *logclient.Client
	queue *jobs.Queue
}

// New returns a service and registers its upload job.
func New(db *store.DB, log *logclient.Client, queue *jobs.Queue) *Service {
	s := &Service{db: db, log: log, queue: queue}
	queue.Handle(uploadJob, s.upload)
	return s
}

// transferTimeout returns the time allowed for transferring a file of the given size. It is long enough for a
// connection of 16 kB/s.
func transferTimeout(size int64) time.Duration { return time.Duration(30+size/16_000) * time.Second }

// AwaitingUpload counts the files and amounts of a record that the nodes do not store yet.
func AwaitingUpload(tx *store.Tx, leaf string) (int, error) {
	return store.Value[int](tx, `SELECT (SELECT count(*) FROM attachments WHERE leaf = ?1 AND state = 'signed')
		+ (SELECT count(*) FROM amounts WHERE leaf = ?1 AND state = 'signed')`, leaf)
}

// QueuedUploads counts the records whose upload has not finished.
func QueuedUploads(tx *store.Tx) (int, error) {
	return store.Value[int](tx, `SELECT count(*) FROM jobs WHERE kind = ?`, uploadJob)
}

// ScheduleUpload queues the files and amounts of a record that the log has accepted.
func (s *Service) ScheduleUpload(tx *store.Tx, leaf string) error {
	if count, err := AwaitingUpload(tx, leaf); count == 0 || err != nil {
		return err
	}
	return s.queue.Enqueue(tx, uploadJob, leaf)
}

// ScheduleAllUploads queues every accepted record that has content to upload. It scans all records and is intended
// for migrations, which run before the job queue starts.
func ScheduleAllUploads(tx *store.Tx) error {
	return tx.Exec(`INSERT INTO jobs (kind, key, created_at) SELECT ?, leaf, ? FROM records
		WHERE state = 'accepted' AND leaf IN (
			SELECT leaf FROM attachments WHERE state = 'signed' UNION SELECT leaf FROM amounts WHERE state = 'signed')`,
		uploadJob, tx.Now())
}

func (s *Service) upload(ctx context.Context, leaf string) error {
	var amounts []Amount
	var files []Attachment
	err := s.db.View(ctx, func(tx *store.Tx) (err error) {
		if amounts, err = Amounts(tx, leaf); err != nil {
			return err
		}
		files, err = store.All(tx, scan, `SELECT `+columns+` FROM attachments WHERE leaf = ? AND state = 'signed'`, leaf)
		return err
	})
	if err != nil {
		return err
	}
	// Continue after a failure, so that one rejected item does not block the upload of the others.
	var failures []error
	for _, amount := range amounts {
		if amount.State == Signed {
			failures = append(failures, s.put(ctx, leaf, amount.digest, amount.key, []byte(amount.Value)))
		}
	}
	for _, file := range files {
		content, err := store.Read(ctx, s.db, func(tx *store.Tx) ([]byte, error) { return localContent(tx, file.ID) })
		if err == nil {
			err = s.put(ctx, leaf, file.Digest, file.Key, content)
		}
		failures = append(failures, err)
	}
	return errors.Join(failures...)
}

// put uploads one item and records the outcome.
func (s *Service) put(ctx context.Context, leaf, digest string, key record.CommitmentKey, content []byte) error {
	size := int64(len(content))
	err := s.log.DoWithin(ctx, transferTimeout(size), func(ctx context.Context, node *client.Client) error {
		_, err := node.PutDocument(ctx, leaf, digest, key, size, bytes.NewReader(content), 0)
		return err
	})
	switch {
	case err == nil:
		return s.db.Update(ctx, func(tx *store.Tx) error { return markUploaded(tx, leaf, digest) })
	case fault.Code(err) == "document_erased":
		return s.db.Update(ctx, func(tx *store.Tx) error { return s.Erase(tx, leaf, digest) })
	case logclient.IsUnavailable(err), fault.Code(err) == "not_allowed":
		// Retry "not_allowed" like an outage, because the log may enable document storage later.
		return jobs.Unavailable(err)
	}
	return err
}

func markUploaded(tx *store.Tx, leaf, digest string) error {
	for _, statement := range []string{
		`UPDATE amounts SET state = 'uploaded' WHERE leaf = ? AND digest = ? AND state = 'signed'`,
		`UPDATE attachments SET state = 'uploaded' WHERE leaf = ? AND digest = ? AND state = 'signed'`,
		`DELETE FROM attachment_chunks
			WHERE attachment_id IN (SELECT id FROM attachments WHERE leaf = ? AND digest = ?)`,
	} {
		if err := tx.Exec(statement, leaf, digest); err != nil {
			return err
		}
	}
	return nil
}

// Content returns a file that was uploaded to this desk. If the database no longer has the file, Content fetches it
// from the nodes.
func (s *Service) Content(ctx context.Context, a Attachment) ([]byte, error) {
	if a.State == Draft {
		return store.Read(ctx, s.db, func(tx *store.Tx) ([]byte, error) { return localContent(tx, a.ID) })
	}
	r, err := store.Read(ctx, s.db, func(tx *store.Tx) (*record.Record, error) { return recordOf(tx, a) })
	if err != nil {
		return nil, err
	}
	return s.Fetch(ctx, r, slices.IndexFunc(r.Attachments(), func(reference record.Attachment) bool {
		digest, err := hexDigest(reference.Digest)
		return err == nil && digest == a.Digest
	}))
}

// Fetch returns the content of r.Attachments()[index], even if another member signed the record. It fails with
// ErrErased, ErrMissing, ErrMismatch, store.ErrNotFound or an error for which logclient.IsUnavailable is true.
func (s *Service) Fetch(ctx context.Context, r *record.Record, index int) ([]byte, error) {
	references := r.Attachments()
	if index < 0 || index >= len(references) {
		return nil, store.ErrNotFound
	}
	digest, err := hexDigest(references[index].Digest)
	if err != nil {
		return nil, err
	}
	content, err := store.Read(ctx, s.db, func(tx *store.Tx) ([]byte, error) {
		local, err := byDigest(tx, verify.Hex(r.Hash), digest)
		if err != nil {
			return nil, err
		}
		if local.State == Erased {
			return nil, ErrErased
		}
		return localContent(tx, local.ID)
	})
	if !errors.Is(err, store.ErrNotFound) {
		return content, err
	}
	return s.download(ctx, r, references[index], digest)
}

func (s *Service) download(
	ctx context.Context, r *record.Record, reference record.Attachment, digest string,
) (content []byte, err error) {
	hash := sha256.New()
	err = s.log.DoWithin(ctx, transferTimeout(reference.Bytes), func(ctx context.Context, node *client.Client) error {
		return node.Document(ctx, verify.Hex(r.Hash), digest, func(key record.CommitmentKey, body io.Reader) (err error) {
			if reference.Salted {
				hash = key.Hash(r.ID, record.AttachmentField)
			}
			content, err = io.ReadAll(io.LimitReader(body, reference.Bytes+1))
			return err
		})
	})
	switch {
	case logclient.IsUnavailable(err):
		return nil, err
	case fault.Code(err) == "document_erased":
		return nil, ErrErased
	case err != nil:
		return nil, ErrMissing
	}
	hash.Write(content)
	if record.FormatDigest(hash.Sum(nil)) != reference.Digest {
		return nil, ErrMismatch
	}
	return content, nil
}
