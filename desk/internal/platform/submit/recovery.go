package submit

import (
	"context"
	"errors"
	"regexp"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Settings that tie a database to one member of one log.
const (
	OriginSetting = "submit.origin"
	MemberSetting = "submit.member"
)

// Start checks that the database belongs to this member and to the log with the given genesis record, and queues the
// pending records. If the log has been recovered since the desk last ran, Start also queues the acknowledged records
// that the recovery may have lost. Error code: outbox_other.
func (s *Service) Start(ctx context.Context, genesis *record.Record) error {
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		origin, err := tx.Setting(OriginSetting)
		if err != nil {
			return err
		}
		member, err := tx.Setting(MemberSetting)
		if err != nil {
			return err
		}
		predecessor := genesis.Body.Get("predecessor")
		switch sameMember := member == s.cfg.Log.Name(); {
		case origin == "", sameMember && origin == s.cfg.Origin:
		case sameMember && origin == predecessor.Get("origin").Str:
			err = tx.Exec(`UPDATE records SET state = 'pending'
				WHERE state = 'accepted' AND (log_index IS NULL OR log_index >= ?)`, predecessor.Get("size").Int)
		default:
			return fault.New("outbox_other", store.FileName, "the database belongs to "+member+" on the log "+origin).
				WithHint("choose another directory with --data, or another member with --as")
		}
		if err != nil {
			return err
		}
		return errors.Join(
			tx.SetSetting(OriginSetting, s.cfg.Origin),
			tx.SetSetting(MemberSetting, s.cfg.Log.Name()),
			s.enqueuePending(tx),
		)
	})
}

// signAgain replaces a record with a newly signed copy. This is needed if the record was signed before a log
// recovery, or if it refers to a record that has been replaced. The record ID stays the same, so the commitments
// remain valid and the log cannot accept both versions.
func (s *Service) signAgain(tx *store.Tx, r Record) (replaced bool, err error) {
	old, err := record.Open(r.Note)
	if err != nil {
		return false, err
	}
	text, err := updateReferences(tx, old.Text)
	if err != nil {
		return false, err
	}
	text = strings.Replace(text, `"origin":`+strconv.Quote(old.Origin), `"origin":`+strconv.Quote(s.cfg.Origin), 1)
	if text == old.Text {
		return false, nil
	}
	note, err := s.sign(tx, r.Account, text)
	if err != nil {
		// A closed account cannot sign again. The record stays rejected, and a colleague has to enter the work
		// again.
		return false, nil
	}
	leaf := verify.Hex(verify.LeafHash(note))
	return true, errors.Join(
		tx.Exec(`UPDATE records SET leaf = ?, note = ?, log_index = NULL WHERE id = ?`, leaf, note, r.ID),
		tx.Exec(`INSERT INTO replaced_leaves (old_leaf, leaf) VALUES (?, ?)`, r.Leaf, leaf),
		tx.Exec(`UPDATE amounts SET state = 'signed' WHERE leaf = ? AND state = 'uploaded'`, leaf),
		audit.Record(tx, audit.Event{Action: "record.signed_again", Subject: record.VehicleSubject(r.Vehicle)}),
	)
}

var quotedHash = regexp.MustCompile(`"([0-9a-f]{64})"`)

// updateReferences substitutes the current leaf hash for each reference to a replaced record.
func updateReferences(tx *store.Tx, text string) (string, error) {
	for _, match := range quotedHash.FindAllStringSubmatch(text, -1) {
		current, err := store.Value[string](tx, `SELECT leaf FROM replaced_leaves WHERE old_leaf = ?`, match[1])
		if errors.Is(err, store.ErrNotFound) {
			continue
		}
		if err != nil {
			return "", err
		}
		text = strings.ReplaceAll(text, match[0], strconv.Quote(current))
	}
	return text, nil
}
