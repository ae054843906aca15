package legacy

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/attachments"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/desk/internal/platform/submit"
	"github.com/milepost-log/milepost/node/outbox"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// openOutbox opens the outbox, using the log origin that the outbox itself has stored. If the log has been replaced
// by a successor since then, this origin differs from the current one.
func (c *converter) openOutbox() error {
	dir := filepath.Join(c.dir, outboxDir)
	text, err := os.ReadFile(filepath.Join(dir, "outbox.json"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var header struct{ Origin string }
	if err == nil {
		err = json.Unmarshal(text, &header)
	}
	if err != nil {
		return fault.New("outbox_damaged", dir, "cannot read outbox.json").Because(err)
	}
	if c.outbox, err = outbox.Open(outbox.Config{Dir: dir, Origin: header.Origin, Member: c.member}); err != nil {
		return err
	}
	return errors.Join(
		c.tx.SetSetting(submit.OriginSetting, header.Origin),
		c.tx.SetSetting(submit.MemberSetting, c.member),
	)
}

// record stores a signed record. If the outbox has a state for the record, that state overrides the given one. It is
// always safe to mark a record as pending, because the log recognises duplicate submissions.
func (c *converter) record(formID, path string, note []byte, state submit.State) (submit.Record, error) {
	parsed, err := record.Open(note)
	if err != nil {
		return submit.Record{}, err
	}
	r := submit.Record{FormID: formID, State: state, Note: note}
	r.Account, _ = strconv.ParseInt(parsed.Actor, 10, 64) // 0 if the record was not signed by an account
	r.Vehicle = strings.TrimPrefix(parsed.Vehicle(), record.VehicleSubject(""))
	if c.outbox != nil {
		switch item, err := c.outbox.Find(verify.Hex(parsed.Hash)); {
		case err == nil && item.State == outbox.Acknowledged:
			r.State, r.LogIndex = submit.Accepted, new(int64(*item.Index))
		case err == nil && item.State == outbox.Refused:
			r.State, r.Refusal = submit.Refused, item.Error
		}
	}
	err = c.tx.Exec(`INSERT INTO submissions (form_id, account, path, fingerprint) VALUES (?, ?, ?, '')
		ON CONFLICT DO NOTHING`, formID, r.Account, path)
	if err != nil {
		return r, err
	}
	return submit.Insert(c.tx, r)
}

func (c *converter) hasRecord(leaf string) (bool, error) {
	return store.Value[bool](c.tx, `SELECT EXISTS (SELECT 1 FROM records WHERE leaf = ?)`, leaf)
}

// remainingOutbox migrates the unsent records that belong to no visit. Such records exist if desk.db was restored
// from a backup but the outbox was not.
func (c *converter) remainingOutbox() error {
	if c.outbox == nil {
		return nil
	}
	pending, pendingErr := c.outbox.Pending()
	refused, refusedErr := c.outbox.Refused()
	if err := errors.Join(pendingErr, refusedErr); err != nil {
		return err
	}
	for _, item := range slices.Concat(refused, pending) {
		if known, err := c.hasRecord(item.LeafHash); err != nil {
			return err
		} else if known {
			continue
		}
		note, err := c.outbox.Note(item.LeafHash)
		if err != nil {
			return err
		}
		if _, err := c.record(drafts.NewID(item.Queued), "/", note, submit.Pending); err != nil {
			return err
		}
	}
	return nil
}

func (c *converter) prices(leaf string, openings []record.Opening) error {
	state := attachments.Signed
	if c.source.has("given", leaf) {
		state = attachments.Uploaded
	}
	for _, opening := range openings {
		if err := attachments.InsertAmount(c.tx, leaf, opening, state); err != nil {
			return err
		}
	}
	return nil
}

func (c *converter) attachment(key string, old attachment) error {
	formID, _, _ := strings.Cut(key, "/")
	if !c.source.has("visits", formID) && !c.source.has("forms", formID) {
		// Drop the file. Its form was abandoned without any other input, so no page could ever show or delete it.
		return nil
	}
	file := attachments.Attachment{
		ID: old.ID, FormID: formID, MediaType: old.MediaType, Size: old.Bytes, SourceID: old.From,
		Kind: cmp.Or(old.Kind, attachments.DefaultKind(old.MediaType)), State: attachments.Draft,
	}
	content, err := c.content(old)
	if err != nil {
		return err
	}
	switch signed, err := c.hasRecord(old.Leaf); {
	case err != nil:
		return err
	case signed:
		file.State, file.Leaf, file.Digest, file.Key = attachments.Signed, old.Leaf, old.Sum, old.Key
		if content == nil {
			file.State = attachments.Uploaded
		}
	case content == nil, old.MediaType == attachments.LetterType:
		// Drop the letter of a rejected form, because the form's draft still contains the text.
		return nil
	}
	_, err = attachments.Insert(c.tx, file, content)
	return err
}

// content returns a file's content, or nil if the desk no longer has it.
func (c *converter) content(old attachment) ([]byte, error) {
	path := filepath.Join(c.dir, attachmentsDir, old.ID)
	content, err := os.ReadFile(path)
	if old.HandedIn || errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		content, err = c.source.unseal("papers", old.ID, content)
	}
	if err != nil {
		return nil, fault.New("file", path, "cannot read the attachment").Because(err).
			WithHint("restore the file from a backup, or move it away to migrate without it")
	}
	return content, nil
}
