package status

import (
	"context"
	"slices"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/outside"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/health"
)

// ViewStatus lets a user see the health of the log and the desk.
var ViewStatus = authz.Permit("status.view", authz.Administrator)

// Config holds the dependencies of a Service.
type Config struct {
	DB        *store.DB
	Jobs      *jobs.Queue
	Scheduler *jobs.Scheduler
	Log       *logclient.Client
	Cluster   *cluster.Cluster
	Services  []outside.Service // the configured services, apart from webhook destinations
}

// Service provides the status of the desk and its log. It is also a prometheus.Collector.
type Service struct {
	cfg Config
}

// New returns a Service.
func New(cfg Config) *Service { return &Service{cfg: cfg} }

// Backlog counts the desk's unfinished work.
type Backlog struct {
	Jobs           jobs.Stats
	PendingRecords int // signed, but not acknowledged by the log
	RefusedRecords int // refused by the log, and not yet corrected or discarded
}

// Report is the content of the Status page.
type Report struct {
	*health.Overview
	Backlog  Backlog
	Failures []jobs.Failure // of periodic tasks
	Outside  Outside
}

// Report queries every node.
func (s *Service) Report(ctx context.Context, p authz.Principal) (report Report, err error) {
	if err := p.Require(ViewStatus); err != nil {
		return Report{}, err
	}
	if report.Overview, err = s.overview(ctx); err != nil {
		return Report{}, err
	}
	report.Failures = s.cfg.Scheduler.Failures()
	if report.Outside, err = store.Read(ctx, s.cfg.DB, s.outside); err != nil {
		return Report{}, err
	}
	report.Backlog, err = s.backlog(ctx)
	return report, err
}

// Ready returns an error unless the database accepts a write. The log is deliberately not required: the desk checks
// vehicles in during an outage, so a load balancer must keep sending it requests.
func (s *Service) Ready(ctx context.Context) error {
	return s.cfg.DB.Update(ctx, func(tx *store.Tx) error { return tx.SetSetting("readiness_probe", tx.Now().String()) })
}

func (s *Service) backlog(ctx context.Context) (backlog Backlog, err error) {
	if backlog.Jobs, err = s.cfg.Jobs.Stats(ctx); err != nil {
		return Backlog{}, err
	}
	err = s.cfg.DB.View(ctx, func(tx *store.Tx) error {
		return tx.Get(`SELECT count(*) FILTER (WHERE state = 'pending'), count(*) FILTER (WHERE state = 'refused')
			FROM records WHERE state <> 'accepted'`).Scan(&backlog.PendingRecords, &backlog.RefusedRecords)
	})
	return backlog, err
}

func (s *Service) overview(ctx context.Context) (*health.Overview, error) {
	var responder *client.Client
	var current []client.NodeAnswer
	err := s.cfg.Log.DoWithin(ctx, health.Timeout, func(ctx context.Context, node *client.Client) (err error) {
		if current, err = health.NodesNow(ctx, node); err == nil {
			responder = node
		}
		return err
	})
	if err != nil && !logclient.IsUnavailable(err) {
		return nil, err
	}
	identity := s.cfg.Log.Nodes()[0].Identity()
	connect := func(id string) (*client.Client, error) { return s.cfg.Cluster.ClientAs(id, identity) }
	nodes := health.Nodes(s.cfg.Cluster, responder, current, connect)
	nodes = slices.DeleteFunc(nodes, func(node health.Node) bool { return node.State == "removed" })
	for _, node := range nodes {
		if node.Client != nil {
			defer node.Client.Close()
		}
	}
	return health.Ask(ctx, nodes, "", s.cfg.DB.Now)
}
