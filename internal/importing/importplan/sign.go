package importplan

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/attachment"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/importer"
	"github.com/milepost-log/milepost/verify"
)

// Signed is a signed record. The caller must store its openings durably before it submits the note.
type Signed struct {
	ID       string
	Note     []byte
	Openings []record.Opening // for the costs and attachments that the record commits to
	Reused   bool             // the note comes from the Journal, and its openings are already stored
}

// Journal gives access to the records that were signed by an earlier, interrupted import.
type Journal interface {
	Note(id string) (note []byte, found bool, err error)
}

// Signer signs the entries of one plan. It is not safe for concurrent use.
type Signer struct {
	plan     *Plan
	journal  Journal
	readings map[string]string // maps the record ID of each signed shared reading to its leaf hash
}

// NewSigner returns a Signer that reuses signed notes from journal when they match the plan. The journal may be nil.
func (p *Plan) NewSigner(journal Journal) *Signer {
	return &Signer{plan: p, journal: journal, readings: map[string]string{}}
}

// Sign returns the records of a new or suspicious entry. Records must be submitted in the order in which they were
// signed, because a visit refers to its reading.
func (s *Signer) Sign(e Entry) ([]Signed, error) {
	d := e.Draft
	if !e.Status.Signs() {
		return nil, fmt.Errorf("sign line %d: the row is %s", e.Lines[0], e.Status)
	}
	if d.Order == nil {
		reading, err := s.signReading(d, d.Files)
		return []Signed{reading}, err
	}
	var records []Signed
	hash := e.Logged.Hash
	if hash == "" {
		hash = s.readings[d.ID]
	}
	if hash == "" {
		reading, err := s.signReading(d, nil)
		if err != nil {
			return nil, err
		}
		records, hash = append(records, reading), verify.Hex(verify.LeafHash(reading.Note))
	}
	cited := hash
	if reading := d.Record(); reading.Type != rectype.OdometerReading {
		standIn, err := s.signStandIn(reading, hash)
		if err != nil {
			return nil, err
		}
		records, cited = append(records, standIn), verify.Hex(verify.LeafHash(standIn.Note))
	}
	visit, err := s.signVisit(d, cited)
	if err != nil {
		return nil, err
	}
	if s.plan.sharedReadings[d.ID] {
		s.readings[d.ID] = hash
	}
	return append(records, visit), nil
}

func (s *Signer) signReading(d importer.Draft, files []string) (Signed, error) {
	earlier, err := s.journalled(d.ID, files)
	if err != nil {
		return Signed{}, err
	}
	draft := d.Record()
	if earlier != nil && sameContent(earlier, draft) {
		return Signed{ID: d.ID, Note: earlier.Note, Reused: true}, nil
	}
	return s.signWithFiles(draft, files, nil)
}

// signStandIn signs the record through which a visit cites a reading of version 2. Its ID is random, so an interrupted
// import can always sign another; a stand-in that nothing cites has no effect.
func (s *Signer) signStandIn(reading record.Draft, hash string) (signed Signed, err error) {
	d := effective.StandIn(reading, reading.Body, hash)
	if d.ID, err = record.NewUUIDv7(s.plan.config.Now(), rand.Reader); err != nil {
		return signed, err
	}
	return s.signWithFiles(d, nil, nil)
}

func (s *Signer) signVisit(d importer.Draft, reading string) (Signed, error) {
	id, lines := d.Order.ID, d.Order.Lines()
	earlier, err := s.journalled(id, d.Files)
	if err != nil {
		return Signed{}, err
	}
	if earlier != nil {
		if same, err := s.sameVisit(earlier, d, reading); same || err != nil {
			return Signed{ID: id, Note: earlier.Note, Reused: true}, err
		}
	}
	var openings []record.Opening
	commitments := make([]string, len(lines))
	for i, line := range lines {
		if line.Cost == "" {
			continue
		}
		key, err := record.NewCommitmentKey(rand.Reader)
		if err != nil {
			return Signed{}, err
		}
		opening := record.NewOpening(key, id, importer.CostField, line.Cost)
		openings, commitments[i] = append(openings, opening), opening.Commitment
	}
	return s.signWithFiles(d.Visit(reading, commitments), d.Files, openings)
}

// journalled returns the record that an earlier run signed, or nil. A record with attachments is always signed
// again, because the files may have changed.
func (s *Signer) journalled(id string, files []string) (*record.Record, error) {
	if s.journal == nil || len(files) > 0 {
		return nil, nil
	}
	note, found, err := s.journal.Note(id)
	if !found || err != nil {
		return nil, err
	}
	return record.Open(note)
}

func sameContent(r *record.Record, d record.Draft) bool {
	return record.FormatTime(r.EventTime) == d.EventTime && r.Precision == d.Precision && len(r.Attachments()) == 0 &&
		bytes.Equal(r.Body.Bytes(), d.Body.Bytes())
}

// sameVisit reports whether a signed visit has the content and the costs of a draft.
func (s *Signer) sameVisit(r *record.Record, d importer.Draft, reading string) (bool, error) {
	signed, planned := r.Body.Get("lines").List, d.Order.Lines()
	costs, err := s.plan.config.localCosts(d.VIN)
	if err != nil || len(signed) != len(planned) {
		return false, err
	}
	commitments := make([]string, len(planned))
	for i, line := range planned {
		if line.Cost == "" {
			continue
		}
		if commitments[i] = signed[i].Get(importer.CostField).Str; costs[commitments[i]] != line.Cost {
			return false, nil
		}
	}
	return sameContent(r, d.Visit(reading, commitments)), nil
}

// signWithFiles adds the salted digests of the files to the record and signs it. Location metadata is removed before
// the files are hashed.
func (s *Signer) signWithFiles(d record.Draft, files []string, openings []record.Opening) (Signed, error) {
	var attachments []record.Attachment
	for _, name := range files {
		path, err := AttachmentPath(s.plan.config.Directory, name)
		if err == nil {
			path, err = attachment.WithoutPlace(path)
		}
		if err != nil {
			return Signed{}, err
		}
		a, opening, err := attachment.Of(record.Attachment{Kind: "document", Salted: true}, d.ID, path)
		if err != nil {
			return Signed{}, err
		}
		if strings.HasPrefix(a.MediaType, "image/") {
			a.Kind = "photo"
		}
		attachments, openings = append(attachments, a), append(openings, *opening)
	}
	note, err := s.plan.config.sign(d, attachments)
	return Signed{ID: d.ID, Note: note, Openings: openings}, err
}

// text completes the envelope of a draft and returns the text to sign.
func (c *Config) text(d record.Draft) (string, error) {
	d.Author, d.Actor, d.Origin, d.Captured = c.Author.Member, c.Author.Actor, c.Author.Origin, record.FormatUTC(c.Now())
	return d.Text()
}

func (c *Config) sign(d record.Draft, attachments []record.Attachment) ([]byte, error) {
	if c.Author.Key == nil {
		return nil, errors.New("sign an imported record: the plan has no signing key")
	}
	text, err := c.text(d)
	if err == nil && len(attachments) > 0 {
		text, err = record.Attach(text, attachments...)
	}
	if err != nil {
		return nil, err
	}
	if d.Type != rectype.OdometerReading || len(attachments) > 0 || c.Author.Key.Name() != c.Author.Member {
		return record.Sign(text, c.Author.Key)
	}
	// The text is already validated, and a plain reading signed by its author passes the other checks of record.Sign.
	// Parsing it again would take a tenth of an import's time.
	sig, err := c.Author.Key.Sign([]byte(text))
	if err != nil {
		return nil, err
	}
	note := certs.Note{Text: text, Sigs: []certs.Sig{sig}}
	return note.Bytes(), nil
}
