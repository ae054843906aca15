package importer

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"unicode/utf8"

	"github.com/gofrs/flock"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

// Journal stores the signed notes of an import, so that an interrupted run can resubmit identical bytes. Signing a
// row again would change the record's signing time, and the log refuses a different record with the same ID.
//
// For each row of a batch, call Note to look for an existing note. If there is none, sign the row and call Add. Call
// Sync before submitting the batch.
//
// The file is append-only, with one JSON object per line. The first line holds the format, origin and author. Each
// further line holds a record's ID and note. A crash can leave an incomplete last line. That record was never
// submitted, and OpenJournal removes the line. Only one process can use a journal, and its methods are not safe for
// concurrent use.
type Journal struct {
	lock   *flock.Flock
	f      *os.File
	index  map[[16]byte]extent // position of each note, by record ID
	size   int64
	broken error // first write error, after which the end of the file is unknown
}

// extent packs the offset and the length of a line into one word, because a journal can have millions of lines.
type extent int64

const extentLengthBits = 20 // enough for maxJournalLine

func newExtent(offset int64, length int) extent {
	return extent(offset<<extentLengthBits | int64(length))
}

func (e extent) offset() int64 { return int64(e >> extentLengthBits) }
func (e extent) length() int   { return int(e & (1<<extentLengthBits - 1)) }

// indexKey returns the key of an ID in the index. An invalid ID gives a key that is never stored.
func indexKey(id string) [16]byte {
	key, _ := record.ParseUUID(id)
	return key
}

const (
	journalFormat = "milepost/import-journal@v1"
	// maxJournalLine allows for the largest note, even if JSON escaping expands every byte to six bytes.
	maxJournalLine = 6*record.MaxBytes + 1024
)

type journalHead struct {
	Format string `json:"format"`
	Origin string `json:"origin"`
	Author string `json:"author"`
}

type journalLine struct {
	ID   string `json:"id"`
	Note string `json:"note"`
}

// OpenJournal opens the journal of one author and log, or creates it with mode 0600. It fails with journal_busy if
// another process holds it, journal_other if it belongs to another log or author, and journal_broken if a complete
// line is unreadable.
func OpenJournal(path, origin, author string) (*Journal, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open the import journal: %w", err)
	}
	j := &Journal{f: f, lock: journalLock(path), index: map[[16]byte]extent{}}
	if err := j.open(path, journalHead{journalFormat, origin, author}); err != nil {
		return nil, errors.Join(err, j.Close())
	}
	return j, nil
}

// journalLock returns the lock on the journal file itself, which earlier versions also take. Windows needs a separate
// file, because its locks would block the journal's own reads and writes.
func journalLock(path string) *flock.Flock {
	if runtime.GOOS == "windows" {
		path += ".lock"
	}
	return flock.New(path, flock.SetFlag(os.O_RDWR|os.O_CREATE))
}

func (j *Journal) open(path string, head journalHead) error {
	if locked, err := j.lock.TryLock(); !locked {
		return fault.New("journal_busy", path, "another process is importing with this journal").Because(err)
	}
	if err := j.load(path, head); err != nil {
		return err
	}
	// Remove any incomplete last line and continue from there.
	if err := j.f.Truncate(j.size); err != nil {
		return fmt.Errorf("import journal %s: %w", path, err)
	}
	if _, err := j.f.Seek(j.size, io.SeekStart); err != nil {
		return fmt.Errorf("import journal %s: %w", path, err)
	}
	if j.size > 0 {
		return nil
	}
	if _, err := j.write(head); err != nil {
		return err
	}
	if err := j.Sync(); err != nil {
		return err
	}
	if err := durable.SyncDir(filepath.Dir(path)); err != nil {
		return fmt.Errorf("import journal: %w", err)
	}
	return nil
}

// load indexes all complete lines and sets size to the end of the last one.
func (j *Journal) load(path string, head journalHead) error {
	in := bufio.NewReaderSize(j.f, maxJournalLine)
	for n := 1; ; n++ {
		text, err := in.ReadSlice('\n')
		if err == io.EOF {
			if n == 1 && !isPartialHeader(head, text) {
				return fault.New("journal_other", path, "this file is not an import journal").
					WithHint("name another file as the journal")
			}
			return nil
		}
		broken := func(why error) error {
			return fault.New("journal_broken", fmt.Sprintf("%s, line %d", path, n),
				"this line of the import journal cannot be read").
				Because(why).WithHint("keep a copy, then delete this line: its record is signed again, and not entered twice if the log has it")
		}
		if errors.Is(err, bufio.ErrBufferFull) {
			return broken(errors.New("the line is too long"))
		}
		if err != nil {
			return fmt.Errorf("import journal %s: %w", path, err)
		}
		if n == 1 {
			var have journalHead
			if err := strictJSON(text, &have); err != nil || have.Format != journalFormat {
				return fault.New("journal_other", path, "this file is not an import journal").
					WithHint("name another file as the journal").Because(err)
			}
			if have != head {
				return fault.New("journal_other", path,
					fmt.Sprintf("this journal belongs to %.100q and the log %.200q", have.Author, have.Origin)).
					WithHint("name another file as the journal")
			}
		} else {
			var l journalLine
			if err := strictJSON(text, &l); err != nil {
				return broken(err)
			}
			if err := record.CheckUUIDv7(l.ID); err != nil {
				return broken(err)
			}
			if _, twice := j.index[indexKey(l.ID)]; twice || l.Note == "" {
				return broken(errors.New("the ID is duplicated, or the note is empty"))
			}
			j.index[indexKey(l.ID)] = newExtent(j.size, len(text))
		}
		j.size += int64(len(text))
	}
}

// isPartialHeader reports whether a file could be the result of a crash while the header was being written. Such a
// file holds a prefix of the header, or only zeros. Any other file was specified by mistake and must not be
// truncated.
func isPartialHeader(head journalHead, text []byte) bool {
	whole, err := json.Marshal(head)
	return err == nil && bytes.HasPrefix(whole, text) || len(bytes.Trim(text, "\x00")) == 0
}

// strictJSON decodes exactly one object and rejects unknown fields.
func strictJSON(text []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		return err
	}
	if _, err := d.Token(); err != io.EOF {
		return errors.New("unexpected data after the object")
	}
	return nil
}

// Len returns the number of notes.
func (j *Journal) Len() int { return len(j.index) }

// Note returns the signed note for a record ID, and reports whether the journal contains it.
func (j *Journal) Note(id string) ([]byte, bool, error) {
	p, ok := j.index[indexKey(id)]
	if !ok {
		return nil, false, nil
	}
	text := make([]byte, p.length())
	if _, err := j.f.ReadAt(text, p.offset()); err != nil {
		return nil, false, fmt.Errorf("import journal: %w", err)
	}
	var l journalLine
	if err := strictJSON(text, &l); err != nil {
		return nil, false, fmt.Errorf("import journal: %w", err)
	}
	return []byte(l.Note), true, nil
}

// Add appends the note for a new ID. The note is durable after the next Sync. After a write error, the journal must
// be reopened.
func (j *Journal) Add(id string, note []byte) error {
	if err := record.CheckUUIDv7(id); err != nil {
		return err
	}
	if _, twice := j.index[indexKey(id)]; twice || len(note) == 0 || len(note) > record.MaxBytes || !utf8.Valid(note) {
		return fmt.Errorf("import journal: %s already has a note, or the note is not 1 to %d bytes of UTF-8", id, record.MaxBytes)
	}
	at := j.size
	n, err := j.write(journalLine{id, string(note)})
	if err == nil {
		j.index[indexKey(id)] = newExtent(at, n)
	}
	return err
}

func (j *Journal) write(v any) (int, error) {
	if j.broken != nil {
		return 0, j.broken
	}
	text, err := json.Marshal(v)
	if err != nil {
		return 0, fmt.Errorf("import journal: %w", err)
	}
	text = append(text, '\n')
	if _, err := j.f.Write(text); err != nil {
		j.broken = fmt.Errorf("import journal: %w", err)
		return 0, j.broken
	}
	j.size += int64(len(text))
	return len(text), nil
}

// Sync makes all added notes durable.
func (j *Journal) Sync() error {
	if j.broken != nil {
		return j.broken
	}
	if err := j.f.Sync(); err != nil {
		// The state of the file is now unknown, and a second sync could wrongly report success.
		j.broken = fmt.Errorf("import journal: %w", err)
	}
	return j.broken
}

// Close releases the journal, without a Sync.
func (j *Journal) Close() error { return errors.Join(j.f.Close(), j.lock.Unlock()) }
