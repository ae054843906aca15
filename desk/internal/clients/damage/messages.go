package damage

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

const maxMessages = 100 // per report; the limit does not apply to staff

// MessageKind is the purpose of a message. Its values are stored and also serve as form names.
type MessageKind string

// The kinds of message. Clients send the first two kinds, and staff send the others.
const (
	Note   MessageKind = "note"
	Appeal MessageKind = "appeal"
	Reply  MessageKind = "reply"
	Close  MessageKind = "close"
)

// Message is one entry in the correspondence about a report.
type Message struct {
	At   time.Time
	Kind MessageKind
	Text string
}

// Heading names the message's author and purpose.
func (m Message) Heading() i18n.Message { return i18n.M("damage.message." + string(m.Kind)) }

// Form returns the form that Send accepts for this kind of message.
func (k MessageKind) Form() form.Spec {
	return form.Spec{
		Name: string(k), Title: i18n.M("damage.action." + string(k)), Submit: i18n.M("damage.send"),
		Fields: []form.Field{
			{Name: "text", Kind: form.TextArea, Label: i18n.M("damage.message"), Required: true},
			{Name: "photo", Kind: form.File, Label: i18n.M("damage.photo.more")},
		},
	}
}

// KindsFor returns the kinds of message that a user may send.
func KindsFor(by authz.Principal) []MessageKind {
	if by.Role.IsStaff() {
		return []MessageKind{Reply, Close}
	}
	return []MessageKind{Appeal, Note}
}

func messagesOf(tx *store.Tx, report string) ([]Message, error) {
	return store.All(tx, func(row store.Row) (m Message, err error) {
		err = row.Scan(&m.At, &m.Kind, &m.Text)
		return m, err
	}, `SELECT at, kind, text FROM damage_messages WHERE report = ? ORDER BY rowid`, report)
}

// Send adds a message to a report. After a message from the client, the report again awaits the dealer's response.
func (s *Service) Send(ctx context.Context, by authz.Principal, id string, posted form.Submission) error {
	kind := MessageKind(posted.Values.Get("do"))
	return s.DB.Update(ctx, func(tx *store.Tx) error {
		report, err := s.find(tx, by, id)
		switch {
		case err != nil:
			return err
		case !slices.Contains(KindsFor(by), kind):
			return drafts.ErrInvalidForm
		case kind == Appeal && !report.appealable(tx.Now()):
			return form.Errors{"": i18n.M("damage.appeal.closed")}
		}
		if err := validate(kind.Form(), posted).Err(); err != nil {
			return err
		}
		if err := addPhotos(tx, by, report.photoForm(), posted.Files); err != nil {
			return err
		}
		added, err := tx.ExecCount(`INSERT OR IGNORE INTO damage_messages (report, form_id, at, kind, text)
			VALUES (?, ?, ?, ?, ?)`, id, posted.Values.Get("id"), tx.Now(), kind, strings.TrimSpace(posted.Values.Get("text")))
		if err != nil || added == 0 {
			return err
		}
		return s.afterMessage(tx, by, report, kind)
	})
}

func (s *Service) afterMessage(tx *store.Tx, by authz.Principal, report Report, kind MessageKind) error {
	fromClient := !by.Role.IsStaff()
	count, err := store.Value[int](tx, `SELECT count(*) FROM damage_messages WHERE report = ?`, report.ID)
	if err != nil {
		return err
	}
	if fromClient && count > maxMessages {
		return form.Errors{"": i18n.M("damage.too_many")}
	}
	err = errors.Join(
		tx.Exec(`UPDATE damage_reports SET waiting = ?, closed = ? WHERE id = ?`, fromClient, kind == Close, report.ID),
		recordEvent(tx, by, "damage.continued", report),
	)
	if err != nil || fromClient {
		return err
	}
	return s.post(tx, report, "reply", strconv.Itoa(count), i18n.M("damage.notice.reply"))
}

func (s *Service) post(tx *store.Tx, report Report, topic, state string, message i18n.Message) error {
	return s.Notify.Post(tx, notify.Event{
		Client: report.Client, Vehicle: report.VIN, Kind: notify.Business, Topic: report.ID + "/" + topic, State: state,
		Message: message, Path: report.Path(), Permission: authz.RequestService,
	})
}
