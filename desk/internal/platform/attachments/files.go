package attachments

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/media"
	"github.com/milepost-log/milepost/record"
)

const (
	MaxBytes   = 16 << 20     // size limit of one file
	MaxPerForm = 12           // maximum number of files attached to one form
	LetterType = "text/plain" // media type of text that a user typed

	chunkBytes = 256 << 10
)

// Reasons why Add rejects a file. Show them next to the form field.
var (
	ErrTooLarge = i18n.NewError("too_large", i18n.M("attachment.too_large", "megabytes", MaxBytes>>20))
	ErrType     = i18n.NewError("field", i18n.M("attachment.wrong_type"))
	ErrTooMany  = i18n.NewError("field", i18n.M("attachment.too_many", "limit", MaxPerForm))
)

var acceptedTypes = []string{
	"image/jpeg", "image/png", "image/webp", "image/avif", "image/heic", "image/heif", "application/pdf",
}

// State is a stage in the life of a file or amount. Its values are stored.
type State string

// The states, in order.
const (
	Draft    State = "draft"    // no record refers to the item
	Signed   State = "signed"   // a record refers to the item, but only the desk has the content
	Uploaded State = "uploaded" // the nodes have the content
	Erased   State = "erased"
)

// Attachment describes a file that belongs to a form or visit.
type Attachment struct {
	ID        string // a timestamp followed by random characters
	FormID    string
	Account   int64  // number of the account that uploaded the file
	Kind      string // attachment kind for the record; Add defaults it to "photo" or "document"
	MediaType string
	Size      int64
	SourceID  string // ID of the original attachment if this is a copy; otherwise empty
	State     State
	Leaf      string // leaf hash of the record, once signed
	Digest    string // salted digest in hex, once signed
	Key       record.CommitmentKey

	// MayHaveLocation is true if Add could not check a photo's metadata for GPS coordinates. The field is not
	// stored.
	MayHaveLocation bool
}

// IsPhoto reports whether the file is an image.
func (a Attachment) IsPhoto() bool { return strings.HasPrefix(a.MediaType, "image/") }

const columns = "id, form_id, account, kind, media_type, size, source_id, state, coalesce(leaf, ''), digest, " +
	"commitment_key"

func scan(row store.Row) (a Attachment, err error) {
	var key []byte
	err = row.Scan(&a.ID, &a.FormID, &a.Account, &a.Kind, &a.MediaType, &a.Size, &a.SourceID, &a.State, &a.Leaf,
		&a.Digest, &key)
	copy(a.Key[:], key)
	return a, err
}

// Add validates and stores a user's file. It first removes any location metadata, modifying content in place. The
// caller sets FormID and Account, and optionally Kind and SourceID. Adding the same file again returns the existing
// attachment.
func Add(tx *store.Tx, a Attachment, content []byte) (Attachment, error) {
	if len(content) > MaxBytes {
		return a, ErrTooLarge
	}
	if a.MediaType = media.DetectType(content); !slices.Contains(acceptedTypes, a.MediaType) {
		return a, ErrType
	}
	a.MayHaveLocation = a.IsPhoto() && media.RemoveLocation(content) == media.LocationUnchecked
	if a.Kind == "" {
		a.Kind = DefaultKind(a.MediaType)
	}
	same, err := store.All(tx, scan, `SELECT `+columns+` FROM attachments
		WHERE form_id = ? AND kind = ? AND content_hash = ?`, a.FormID, a.Kind, contentHash(content))
	if err != nil {
		return a, err
	}
	if len(same) > 0 {
		return same[0], nil
	}
	unsigned, err := Unsigned(tx, a.FormID)
	if err != nil {
		return a, err
	}
	if len(unsigned) >= MaxPerForm {
		return a, ErrTooMany
	}
	a.State = Draft
	return Insert(tx, a, content)
}

// DefaultKind returns the kind of a file that the user did not classify.
func DefaultKind(mediaType string) string {
	if strings.HasPrefix(mediaType, "image/") {
		return "photo"
	}
	return "document"
}

// Insert stores an attachment without validation, and generates an ID if it has none. Content is nil for a file that
// only the nodes store.
func Insert(tx *store.Tx, a Attachment, content []byte) (Attachment, error) {
	if a.ID == "" {
		var random [16]byte
		rand.Read(random[:])
		a.ID = fmt.Sprintf("%012x%x", tx.Now().UnixMilli(), random)
	}
	hash := ""
	if content != nil {
		a.Size, hash = int64(len(content)), contentHash(content)
	}
	err := tx.Exec(`INSERT INTO attachments (id, form_id, account, kind, media_type, size, source_id, content_hash,
		created_at, state, leaf, digest, commitment_key) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, nullif(?, ''), ?, ?)`,
		a.ID, a.FormID, a.Account, a.Kind, a.MediaType, a.Size, a.SourceID, hash,
		tx.Now(), a.State, a.Leaf, a.Digest, a.Key[:])
	for offset := 0; err == nil && offset < len(content); offset += chunkBytes {
		err = tx.Exec(`INSERT INTO attachment_chunks (attachment_id, position, content) VALUES (?, ?, ?)`,
			a.ID, offset, content[offset:min(offset+chunkBytes, len(content))])
	}
	return a, err
}

func contentHash(content []byte) string { return fmt.Sprintf("%x", sha256.Sum256(content)) }

// Get returns one attachment of a form, or store.ErrNotFound.
func Get(tx *store.Tx, formID, id string) (Attachment, error) {
	return store.One(tx, scan, `SELECT `+columns+` FROM attachments WHERE id = ? AND form_id = ?`, id, formID)
}

func byDigest(tx *store.Tx, leaf, digest string) (Attachment, error) {
	return store.One(tx, scan, `SELECT `+columns+` FROM attachments WHERE leaf = ? AND digest = ?`, leaf, digest)
}

// recordOf returns the record that refers to a signed file.
func recordOf(tx *store.Tx, a Attachment) (*record.Record, error) {
	note, err := store.Value[[]byte](tx, `SELECT note FROM records WHERE leaf = ?`, a.Leaf)
	if err != nil {
		return nil, err
	}
	return record.Open(note)
}

// List returns the attachments of a form in every state, oldest first.
func List(tx *store.Tx, formID string) ([]Attachment, error) {
	return store.All(tx, scan, `SELECT `+columns+` FROM attachments WHERE form_id = ? ORDER BY rowid`, formID)
}

// Unsigned returns the attachments of a form that no record refers to yet, oldest first.
func Unsigned(tx *store.Tx, formID string) ([]Attachment, error) {
	all, err := List(tx, formID)
	return slices.DeleteFunc(all, func(a Attachment) bool { return a.State != Draft }), err
}

// Remove deletes an attachment, unless it is signed.
func Remove(tx *store.Tx, formID, id string) error {
	tx.Purge()
	return tx.Exec(`DELETE FROM attachments WHERE id = ? AND form_id = ? AND state = 'draft'`, id, formID)
}

// RemoveUnsigned deletes all unsigned attachments of a form.
func RemoveUnsigned(tx *store.Tx, formID string) error {
	return tx.Exec(`DELETE FROM attachments WHERE form_id = ? AND state = 'draft'`, formID)
}

// MoveUnsigned transfers the unsigned attachments of one form to another.
func MoveUnsigned(tx *store.Tx, from, to string) error {
	return tx.Exec(`UPDATE attachments SET form_id = ? WHERE form_id = ? AND state = 'draft'`, to, from)
}

// localContent returns the desk's copy of a file, or store.ErrNotFound if it no longer has one.
func localContent(tx *store.Tx, id string) ([]byte, error) {
	chunks, err := store.All(tx, store.Column[[]byte],
		`SELECT content FROM attachment_chunks WHERE attachment_id = ? ORDER BY position`, id)
	if err == nil && len(chunks) == 0 {
		return nil, store.ErrNotFound
	}
	return bytes.Join(chunks, nil), err
}

// Commit sets the file's Key and Digest for the record with the given ID, and returns the reference to include in
// that record. Call Bind once the record is stored.
func (a *Attachment) Commit(tx *store.Tx, recordID string) (record.Attachment, error) {
	content, err := localContent(tx, a.ID)
	if err != nil {
		return record.Attachment{}, err
	}
	rand.Read(a.Key[:])
	hash := a.Key.Hash(recordID, record.AttachmentField)
	hash.Write(content)
	digest := hash.Sum(nil)
	a.Digest = hex.EncodeToString(digest)
	return record.Attachment{
		Bytes: a.Size, Digest: record.FormatDigest(digest), Kind: a.Kind, MediaType: a.MediaType, Salted: true,
	}, nil
}

// Bind marks a file as part of a signed record. Call Attachment.Commit first. A file can belong to only one record.
func Bind(tx *store.Tx, a Attachment, leaf string) error {
	bound, err := tx.ExecCount(`UPDATE attachments SET state = 'signed', leaf = ?, digest = ?, commitment_key = ?
		WHERE id = ? AND state = 'draft'`, leaf, a.Digest, a.Key[:], a.ID)
	if err == nil && bound == 0 {
		return store.ErrConflict
	}
	return err
}

// Unbind returns the files of a refused record to the draft state. Letters are deleted instead, because they are
// regenerated from the form. Attachments whose content the desk no longer has are deleted too.
func Unbind(tx *store.Tx, leaf string) error {
	err := tx.Exec(`DELETE FROM attachments WHERE leaf = ? AND (media_type = ? OR state <> 'signed')`, leaf, LetterType)
	if err != nil {
		return err
	}
	return tx.Exec(`UPDATE attachments SET state = 'draft', leaf = NULL, digest = '', commitment_key = NULL
		WHERE leaf = ?`, leaf)
}
