package notify

import (
	"cmp"
	"context"
	"log/slog"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/auth"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Kind is a category of notification that a user can choose to receive by mail. Its values are stored.
type Kind string

// The kinds. The catalogue names each as "notify.kind." + Kind.
const (
	ServiceDue Kind = "service"
	Inspection Kind = "inspection"
	Recall     Kind = "recall"
	WornPart   Kind = "wear"
	Warning    Kind = "warning"
	Repair     Kind = "repair"
	Reader     Kind = "reader"
	Business   Kind = "business" // claims, orders, invoices and tickets
)

// Kinds lists every kind.
var Kinds = []Kind{ServiceDue, Inspection, Recall, WornPart, Warning, Repair, Reader, Business}

// Label returns the kind's name for display.
func (k Kind) Label() i18n.Message { return i18n.M("notify.kind." + string(k)) }

// Config holds the dependencies of a Service.
type Config struct {
	DB   *store.DB
	URL  *url.URL     // public address of the portal
	SMTP *SMTP        // nil if no mail is sent
	Log  *slog.Logger // required by Run
}

// Service stores notifications and sends mail.
type Service struct {
	cfg    Config
	wakeup chan struct{}

	mu            sync.Mutex // held during a conversation with the mail server
	refusedInARow int        // mails that were refused at their first attempt, since the latest delivery
}

// New returns a service. Call Run to send mail.
func New(cfg Config) *Service { return &Service{cfg: cfg, wakeup: make(chan struct{}, 1)} }

// Event reports the current state of an object that concerns a client, such as a repair order or a recall.
type Event struct {
	Client  int64
	Vehicle string // optional
	Kind    Kind
	Topic   string // identifies the object, such as an order ID; unique for each kind and vehicle
	State   string

	Message    i18n.Message     // if zero, the state is stored and nobody is notified
	Path       string           // the portal page with the details
	Permission authz.Permission // if set, only users with this permission are notified
	NoMail     bool
	Withdraw   bool // the message is not true: delete its notification, so that it can be sent again later
}

func (e Event) key() string { return string(e.Kind) + " " + e.Vehicle + " " + e.Topic }

func (e Event) texts(tx *store.Tx) map[i18n.Language]string {
	texts := map[i18n.Language]string{}
	for _, language := range i18n.Languages {
		texts[language] = i18n.NewPrinter(language, tx.Now().Location()).Text(e.Message)
	}
	return texts
}

// withdraw forgets an event's topic, and deletes its notification with any mail that has not been sent.
func withdraw(tx *store.Tx, event Event) error {
	known, err := tx.ExecCount(`DELETE FROM notification_topics WHERE customer = ? AND topic = ?`, event.Client, event.key())
	if err != nil || known == 0 {
		return err
	}
	texts := event.texts(tx)
	return tx.Exec(`DELETE FROM notifications WHERE customer = ? AND vin = ? AND texts = ?`,
		event.Client, event.Vehicle, store.JSON(&texts))
}

// Post notifies a client's users if the state of the event's topic has changed. It does nothing if the customer does
// not use the portal, or if the vehicle is not assigned to that client.
func (s *Service) Post(tx *store.Tx, event Event) error {
	if event.Withdraw {
		return withdraw(tx, event)
	}
	changed, err := tx.ExecCount(`INSERT INTO notification_topics (customer, topic, vin, state)
		SELECT customer, ?2, nullif(?3, ''), ?4 FROM clients
		WHERE customer = ?1 AND (?3 = '' OR EXISTS (SELECT 1 FROM client_vehicles WHERE vin = ?3 AND customer = ?1))
		ON CONFLICT (customer, topic) DO UPDATE SET state = excluded.state WHERE state <> excluded.state`,
		event.Client, event.key(), event.Vehicle, event.State)
	if err != nil || changed == 0 || event.Message.IsZero() {
		return err
	}

	roles := slices.DeleteFunc(slices.Clone(authz.PortalRoles), func(role authz.Role) bool {
		return !role.Can(cmp.Or(event.Permission, authz.UsePortal))
	})
	texts := event.texts(tx)
	id, err := store.Value[int64](tx, `INSERT INTO notifications (customer, vin, roles, texts, path, created_at)
		VALUES (?, nullif(?, ''), ?, ?, ?, ?) RETURNING id`,
		event.Client, event.Vehicle, store.JSON(&roles), store.JSON(&texts), event.Path, tx.Now())
	if err != nil || event.NoMail || !s.CanMail() {
		return err
	}

	users, err := auth.UsersOf(tx, event.Client)
	if err != nil {
		return err
	}
	for _, user := range users {
		// Do not send mail to an account without credentials. Such an account has been reset, possibly because its
		// user lost control of the mailbox.
		if slices.Contains(roles, user.Role) && user.HasCredentials() {
			if err := s.mailNotification(tx, user, id, event); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *Service) mailNotification(tx *store.Tx, user auth.User, id int64, event Event) error {
	settings, err := ensureSettings(tx, user.Account)
	if err != nil || slices.Contains(settings.muted, event.Kind) {
		return err
	}
	subject := event.Kind.Label()
	if event.Vehicle != "" {
		subject = i18n.M("notify.subject", "kind", subject, "vehicle", event.Vehicle)
	}
	unsubscribe := s.cfg.URL.String() + "/unsubscribe?token=" + settings.unsubscribeToken
	return s.Send(tx, Mail{
		Client: user.Client, Account: user.Account, To: user.Email, Language: user.Language, Subject: subject,
		Paragraphs: []i18n.Message{
			event.Message, i18n.Raw(s.cfg.URL.String() + event.Path), i18n.M("notify.footer", "link", unsubscribe),
		},
		notification: id, unsubscribe: unsubscribe,
	})
}

// Notification is a message as one user sees it.
type Notification struct {
	ID      int64     `json:"-"`
	At      time.Time `json:"time"`
	Vehicle string    `json:"vehicle,omitempty"`
	Text    string    `json:"text"`
	Path    string    `json:"-"`
	Unread  bool      `json:"unread"`
}

// List returns a page of the user's notifications, newest first.
func (s *Service) List(
	ctx context.Context, by authz.Principal, language i18n.Language, after string,
) (store.Page[Notification], error) {
	if err := by.Require(authz.UsePortal); err != nil {
		return store.Page[Notification]{}, err
	}
	return store.Read(ctx, s.cfg.DB, func(tx *store.Tx) (store.Page[Notification], error) {
		settings, err := loadSettings(tx, by.Account)
		if err != nil {
			return store.Page[Notification]{}, err
		}
		scan := func(row store.Row) (n Notification, err error) {
			var texts map[i18n.Language]string
			err = row.Scan(&n.ID, &n.At, &n.Vehicle, store.JSON(&texts), &n.Path)
			n.Text, n.Unread = cmp.Or(texts[language], texts[i18n.English]), n.ID > settings.seen
			return n, err
		}
		return store.List(tx, scan, store.Query{
			Select: "id, created_at, coalesce(vin, ''), texts, path", From: "notifications",
			Where: "customer = ? AND ? IN (SELECT value FROM json_each(roles))", Args: []any{by.Client, by.Role},
			Key: []string{"id"}, Descending: true, After: after,
		})
	})
}
