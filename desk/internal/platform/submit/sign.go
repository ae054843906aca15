package submit

import (
	"crypto/rand"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// Entry is a record to be signed.
type Entry struct {
	Type    string // for a reading, the version is chosen by its value
	Vehicle string // VIN or short/NUMBER
	Subject string // optional subject, such as "workshop/VIN", for types that allow overriding the default
	Body    jcs.Value
	Refs    []string // leaf hashes of related records

	Campaign string // number of the recall, for the recall types
	Day      string // date of an earlier event, such as 2026-05-04; empty means the current time

	Attachments []attachments.Attachment // unsigned files
	Letters     map[string]string        // texts to attach, by attachment kind
	Amounts     []Amount
}

// Amount is a price that stays off-log. The record's body receives a commitment to it.
type Amount struct {
	Field string // such as "cost"
	Value string // such as "312.40 EUR"
	Line  int    // index into the body's lines, NoLine or Envelope
}

// NoLine is the value of Amount.Line for an amount that belongs to the whole record instead of a line item.
const NoLine = -1

// Envelope is the value of Amount.Line for an amount that the body has no field for. The commitment is added to the
// record's list "personal", which every record type has.
const Envelope = -2

// Tx is a write transaction to which changes can be applied.
type Tx struct {
	*store.Tx
	Zone    *time.Location // the member's time zone
	service *Service
}

// Writer signs the records of one change.
type Writer struct {
	*store.Tx
	zone    *time.Location
	service *Service
	change  Change
	signed  int // number of records signed so far
}

// Sign signs an entry with the user's key and queues it for the log. Later entries may refer to its leaf hash.
func (w *Writer) Sign(entry Entry) (Record, error) {
	entry, err := w.citeStandIns(entry)
	if err != nil {
		return Record{}, err
	}
	id := recordID(w.change.FormID, w.signed)
	w.signed++
	openings, outside := entry.commitAmounts(id)
	text, err := w.service.recordText(w.change.By, entry, id, w.Now().In(w.zone))
	if err == nil && len(outside) > 0 {
		text, err = record.Commit(text, outside...)
	}
	if err != nil {
		return Record{}, err
	}
	text, files, err := w.attach(text, id, entry)
	if err != nil {
		return Record{}, err
	}
	note, err := w.service.sign(w.Tx, w.change.By.SigningAccount(), text)
	if err != nil {
		return Record{}, err
	}
	return w.Queue(entry.Vehicle, note, openings, files...)
}

// Queue stores a record that is already signed with the user's key, with the amounts and files that it commits to.
func (w *Writer) Queue(
	vehicle string, note []byte, openings []record.Opening, files ...attachments.Attachment,
) (Record, error) {
	stored, err := Insert(w.Tx, Record{
		FormID: w.change.FormID, Account: w.change.By.SigningAccount(), Vehicle: vehicle, State: Pending, Note: note,
	})
	if err != nil {
		return Record{}, err
	}
	for _, file := range files {
		if err := attachments.Bind(w.Tx, file, stored.Leaf); err != nil {
			return Record{}, err
		}
	}
	for _, opening := range openings {
		if err := attachments.InsertAmount(w.Tx, stored.Leaf, opening, attachments.Signed); err != nil {
			return Record{}, err
		}
	}
	return stored, w.service.cfg.Jobs.Enqueue(w.Tx, submitJob, stored.FormID)
}

// attach stores the entry's letters. It then adds references to the letters and files to the record's text.
func (w *Writer) attach(text, id string, entry Entry) (_ string, files []attachments.Attachment, err error) {
	files = slices.Clone(entry.Attachments)
	for _, kind := range slices.Sorted(maps.Keys(entry.Letters)) {
		if entry.Letters[kind] == "" {
			continue
		}
		letter, err := attachments.Insert(w.Tx, attachments.Attachment{
			FormID: baseID(w.change.FormID), Account: w.change.By.Account, Kind: kind,
			MediaType: attachments.LetterType, State: attachments.Draft,
		}, []byte(entry.Letters[kind]))
		if err != nil {
			return "", nil, err
		}
		files = append(files, letter)
	}
	if len(files) == 0 {
		return text, nil, nil
	}
	references := make([]record.Attachment, len(files))
	for i := range files {
		if references[i], err = files[i].Commit(w.Tx, id); err != nil {
			return "", nil, err
		}
	}
	text, err = record.Attach(text, references...)
	return text, files, err
}

// commitAmounts computes a commitment for each amount, adds it to the record's body, and returns the openings. The
// second result repeats those that belong in the envelope instead.
func (e *Entry) commitAmounts(recordID string) (openings, outside []record.Opening) {
	if e.Type == rectype.CorrectionAmended { // the amounts belong to the amended body
		amended := Entry{Body: e.Body.Get("replacement"), Amounts: e.Amounts}
		openings, outside = amended.commitAmounts(recordID)
		e.Body = e.Body.With("replacement", amended.Body)
		return openings, outside
	}
	for _, amount := range e.Amounts {
		var key record.CommitmentKey
		rand.Read(key[:])
		opening := record.NewOpening(key, recordID, amount.Field, amount.Value)
		openings = append(openings, opening)
		switch amount.Line {
		case Envelope:
			outside = append(outside, opening)
		case NoLine:
			e.Body = e.Body.With(amount.Field, jcs.Text(opening.Commitment))
		default:
			lines := slices.Clone(e.Body.Get("lines").List)
			lines[amount.Line] = lines[amount.Line].With(amount.Field, jcs.Text(opening.Commitment))
			e.Body = e.Body.With("lines", jcs.Array(lines...))
		}
	}
	return openings, outside
}

func (s *Service) recordText(by authz.Principal, entry Entry, id string, now time.Time) (string, error) {
	if entry.Type == rectype.OdometerReading {
		entry.Type = recbody.ReadingType(entry.Body)
	}
	definition, author := record.Lookup(entry.Type), s.cfg.Log.Name()
	if definition == nil {
		return "", record.ErrUnknownType(entry.Type)
	}
	subjects, err := definition.SubjectsOf(entry.Body, author,
		record.VehicleSubject(entry.Vehicle), record.CampaignSubject(entry.Campaign))
	if err != nil {
		return "", err
	}
	class, _, _ := strings.Cut(entry.Subject, "/")
	for _, alternative := range definition.Or {
		if slices.Equal(alternative, []string{class}) && class != definition.Subjects[0] {
			subjects = []string{entry.Subject}
		}
	}
	draft := record.Draft{
		Actor: by.Actor(), Author: author, Origin: s.cfg.Origin, ID: id, Type: entry.Type, Subjects: subjects,
		Body: entry.Body, Captured: record.FormatUTC(now), EventTime: record.FormatTime(now), Precision: "second",
	}
	if entry.Day != "" {
		if draft.EventTime, draft.Precision, err = record.When(entry.Day, now.Location()); err != nil {
			return "", err
		}
	}
	if len(entry.Refs) > 0 {
		draft.More = []jcs.Field{{Name: "refs", Value: jcs.Texts(entry.Refs)}}
	}
	return draft.Text()
}

func (s *Service) sign(tx *store.Tx, account int64, text string) ([]byte, error) {
	signer, err := s.cfg.Signer(tx, account)
	if err != nil {
		return nil, err
	}
	return record.Sign(text, signer)
}

// baseID removes the "/STEP" suffix from a form ID.
func baseID(formID string) string {
	base, _, _ := strings.Cut(formID, "/")
	return base
}

// recordID derives the UUIDv7 of a form's nth record.
func recordID(formID string, n int) string { return drafts.DeriveID(formID, strconv.Itoa(n)) }
