package attachments

import "github.com/milepost-log/milepost/internal/desk/store"

// Erase deletes the file or amount that the log reports as erased, together with unsigned copies of the file in
// drafts. A marker remains, so that pages can state that the item was erased. Unknown items are ignored.
func Erase(tx *store.Tx, leaf, digest string) error {
	for _, statement := range []string{
		`DELETE FROM attachments WHERE state = 'draft'
			AND content_hash IN (SELECT content_hash FROM attachments WHERE leaf = ? AND digest = ?)`,
		`DELETE FROM attachment_chunks
			WHERE attachment_id IN (SELECT id FROM attachments WHERE leaf = ? AND digest = ?)`,
		`UPDATE attachments SET state = 'erased', content_hash = '', commitment_key = NULL
			WHERE leaf = ? AND digest = ?`,
		`UPDATE amounts SET state = 'erased', value = '', commitment_key = NULL WHERE leaf = ? AND digest = ?`,
	} {
		if err := tx.Exec(statement, leaf, digest); err != nil {
			return err
		}
	}
	// The fingerprint is a hash of the form's input, from which a short amount could be guessed.
	known, err := tx.ExecCount(`UPDATE submissions SET fingerprint = ''
		WHERE form_id IN (SELECT form_id FROM records WHERE leaf = ?)`, leaf)
	if known > 0 {
		tx.Purge()
	}
	return err
}
