package attachments

import (
	"encoding/hex"
	"errors"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/record"
)

// Erase deletes a file or amount after the log has reported its erasure. It also deletes any copies of the file that
// belong to drafts or to rejected records. A marker remains, so that pages can state that the item was erased.
// Unknown items are ignored.
func (s *Service) Erase(tx *store.Tx, leaf, digest string) error {
	// Clear the fingerprint too: it is a hash of the form's input, so it could be used to guess a short amount.
	known, err := tx.ExecCount(`UPDATE submissions SET fingerprint = ''
		WHERE form_id IN (SELECT form_id FROM records WHERE leaf = ?)`, leaf)
	if known == 0 || err != nil {
		return err
	}
	tx.Purge()
	file, err := byDigest(tx, leaf, digest)
	if errors.Is(err, store.ErrNotFound) {
		err := tx.Exec(`UPDATE amounts SET state = 'erased', value = '', commitment_key = NULL
			WHERE leaf = ? AND digest = ?`, leaf, digest)
		for _, hook := range s.OnAmountErased {
			err = errors.Join(err, hook(tx, leaf))
		}
		return err
	}
	if err != nil {
		return err
	}
	if err := eraseCopies(tx, file); err != nil {
		return err
	}
	return eraseFile(tx, file)
}

func eraseFile(tx *store.Tx, file Attachment) error {
	if file.State == Draft {
		return Remove(tx, file.FormID, file.ID)
	}
	if err := tx.Exec(`DELETE FROM attachment_chunks WHERE attachment_id = ?`, file.ID); err != nil {
		return err
	}
	return tx.Exec(`UPDATE attachments SET state = 'erased', content_hash = '', commitment_key = NULL WHERE id = ?`,
		file.ID)
}

// eraseCopies erases the copies of a file that belong to drafts or to rejected records. It recognises a copy by its
// digest.
func eraseCopies(tx *store.Tx, original Attachment) error {
	r, err := recordOf(tx, original)
	if err != nil {
		return err
	}
	candidates, err := store.All(tx, scan, `SELECT `+columns+` FROM attachments a
		WHERE state IN ('draft', 'signed') AND size = ?
		AND NOT EXISTS (SELECT 1 FROM records r WHERE r.leaf = a.leaf AND r.state <> 'refused')`, original.Size)
	if err != nil {
		return err
	}
	for _, candidate := range candidates {
		content, err := localContent(tx, candidate.ID)
		if err != nil {
			return err
		}
		hash := original.Key.Hash(r.ID, record.AttachmentField)
		hash.Write(content)
		if hex.EncodeToString(hash.Sum(nil)) != original.Digest {
			continue
		}
		if err := eraseFile(tx, candidate); err != nil {
			return err
		}
	}
	return nil
}
