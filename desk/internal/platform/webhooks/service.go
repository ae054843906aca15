package webhooks

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// Config holds the dependencies of a Service.
type Config struct {
	DB     *store.DB
	Allow  AllowList
	Origin string // the desk's public address, which is the CloudEvents source
	Log    *slog.Logger
}

// Service manages destinations and sends their messages.
type Service struct {
	cfg     Config
	client  *http.Client
	sources map[string]Source // by event type; fixed before Run
}

// New returns a service. Call Run to send messages.
func New(cfg Config) *Service {
	dialer := guardedDialer{
		list: cfg.Allow, lookup: net.DefaultResolver.LookupNetIP, connect: (&net.Dialer{Timeout: dialTimeout}).DialContext,
	}
	return &Service{cfg: cfg, sources: map[string]Source{}, client: &http.Client{
		Timeout:       requestTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			DialContext: dialer.dial, TLSHandshakeTimeout: requestTimeout, IdleConnTimeout: time.Minute,
			MaxResponseHeaderBytes: maxResponseBytes,
		},
	}}
}

// Source supplies the data for one type of event. Its functions receive the ID that was passed to Enqueue.
type Source struct {
	// Data runs before every attempt. If it returns nil, the message is discarded.
	Data func(tx *store.Tx, item int64) (json.RawMessage, error)
	// Accepted runs in the transaction that deletes a delivered message. Optional.
	Accepted func(tx *store.Tx, item int64, response Header) error
}

// Header is the header of a destination's response.
type Header = http.Header

// Handle registers the source for a type of event. It must be called before Run.
func (s *Service) Handle(eventType string, source Source) { s.sources[eventType] = source }

// Enqueue stores a message for one destination. The Source of the event type supplies its data.
func Enqueue(tx *store.Tx, destination int64, eventType, subject string, item int64) error {
	return tx.Exec(`INSERT INTO webhook_messages (event_id, destination, type, subject, item, created_at)
		SELECT ?, id, ?, ?, ?, ? FROM webhook_destinations WHERE id = ?`,
		rand.Text(), eventType, subject, item, tx.Now(), destination)
}

// Topic is a group of events to which a destination can subscribe. Its values are stored.
type Topic string

// The topics.
const (
	Vehicles Topic = "vehicle"
	Orders   Topic = "order"
)

// Topics lists every topic.
var Topics = []Topic{Vehicles, Orders}

// VehicleChange is the data of the event milepost.vehicle.changed.
type VehicleChange struct {
	VIN      string `json:"vin"`
	Kind     string `json:"kind"` // as in the change feed: records, erased or rights
	LogIndex uint64 `json:"log_index"`
}

// Publish stores a message for every destination that subscribes to vehicles.
func (c VehicleChange) Publish(tx *store.Tx) error { return publish(tx, Vehicles, c.VIN, c) }

// OrderChange is the data of the event milepost.order.changed.
type OrderChange struct {
	ID       int64  `json:"id"`
	Number   string `json:"number"`
	Revision int64  `json:"revision"`
	Action   string `json:"action"`
	State    string `json:"state"`
}

// Publish stores a message for every destination that subscribes to orders.
func (c OrderChange) Publish(tx *store.Tx) error { return publish(tx, Orders, c.Number, c) }

func publish[T VehicleChange | OrderChange](tx *store.Tx, topic Topic, id string, data T) error {
	return tx.Exec(`INSERT INTO webhook_messages (event_id, destination, type, subject, data, created_at)
		SELECT ?, id, ?, ?, ?, ? FROM webhook_destinations WHERE ? IN (SELECT value FROM json_each(topics))`,
		rand.Text(), "milepost."+string(topic)+".changed", string(topic)+"/"+id, store.JSON(&data), tx.Now(), topic)
}

func (s *Service) update(ctx context.Context, by authz.Principal, write func(*store.Tx) error) error {
	if err := by.Require(authz.ManageFlows); err != nil {
		return err
	}
	return s.cfg.DB.Update(ctx, write)
}
