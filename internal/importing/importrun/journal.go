package importrun

import (
	"crypto/sha256"
	"os"

	"github.com/milepost-log/milepost/internal/importing/importplan"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
)

// journal wraps an import journal so that it can store several revisions of a record. If a signed row is edited
// before it reaches the log, it is signed again under the same record ID. The journal's file format allows each ID
// only once. Each new revision is therefore stored under a key that is derived from the previous revision's key.
type journal struct {
	file *importer.Journal
	path string
}

func openJournal(path string, author importplan.Author) (*journal, error) {
	file, err := importer.OpenJournal(path, author.Origin, author.Member)
	return &journal{file, path}, err
}

// close closes the journal. It deletes an empty journal, which would otherwise prevent a different member from
// importing the file.
func (j *journal) close() {
	j.file.Close()
	if j.file.Len() == 0 {
		os.Remove(j.path)
	}
}

// revisions returns the notes of a record, oldest first, and the key for the next one.
func (j *journal) revisions(id string) (notes [][]byte, nextKey string, err error) {
	for key := id; ; {
		note, found, err := j.file.Note(key)
		if !found || err != nil {
			return notes, key, err
		}
		sum := sha256.Sum256([]byte("milepost/import-revision@v1\n" + key))
		notes, key = append(notes, note), record.FormatUUID(record.UUIDv7(0, [16]byte(sum[:16])))
	}
}

// Note returns the latest revision of a record.
func (j *journal) Note(id string) ([]byte, bool, error) {
	notes, _, err := j.revisions(id)
	if len(notes) == 0 || err != nil {
		return nil, false, err
	}
	return notes[len(notes)-1], true, nil
}

func (j *journal) add(r importplan.Signed) error {
	if r.Reused {
		return nil
	}
	_, key, err := j.revisions(r.ID)
	if err != nil {
		return err
	}
	return j.file.Add(key, r.Note)
}
