package drafts

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Editor identifies one open copy of a form, such as a browser tab, and the revision of the draft that it loaded.
// The page sends the same Editor with every save.
type Editor string

// NewEditor returns the Editor for a page that shows the given revision, which is 0 for an empty form.
func NewEditor(revision int64) Editor { return Editor(fmt.Sprintf("%d.%s", revision, rand.Text())) }

// hasSeen reports whether the page loaded or wrote the stored revision.
func (e Editor) hasSeen(stored Draft) bool {
	loaded, _, _ := strings.Cut(string(e), ".")
	return e == stored.Editor || loaded == strconv.FormatInt(stored.Revision, 10)
}

// Revise saves a draft and returns it as stored. If saving would overwrite input that d.Editor has not seen, Revise
// saves d under another form ID, so that both versions survive. Further saves by that editor go to the same copy.
func Revise(tx *store.Tx, d Draft) (Draft, error) {
	stored, err := Get(tx, d.Account, d.FormID)
	switch {
	case errors.Is(err, store.ErrNotFound):
	case err != nil:
		return Draft{}, err
	case stored.Path != d.Path:
		return Draft{}, ErrInvalidForm
	case stored.Values.Encode() == d.Values.Encode() && d.Editor.hasSeen(stored):
		return stored, nil
	case stored.Values.Encode() != d.Values.Encode() && !d.Editor.hasSeen(stored):
		d.FormID = DeriveID(d.FormID, "editor "+string(d.Editor))
		return Revise(tx, d)
	}
	if err := Save(tx, d); err != nil {
		return Draft{}, err
	}
	return Get(tx, d.Account, d.FormID)
}

// DeriveID derives a UUIDv7 from a valid form ID and a label. The result has the form ID's timestamp, and 72 bits
// from a hash of both arguments.
func DeriveID(formID, label string) string {
	timestamp := formID[:len("01234567-89ab")]
	hash := fmt.Sprintf("%x", sha256.Sum256([]byte(formID+"#"+label)))
	return fmt.Sprintf("%s-7%s-8%s-%s", timestamp, hash[:3], hash[3:6], hash[6:18])
}
