package oversight

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify/fleet"
)

const (
	countJob      = "oversight"
	reportSetting = "oversight.report"
	batchSize     = 50 // vehicles per transaction
)

// Report holds the most recently computed statistics.
type Report struct {
	Started    time.Time       `json:"started"` // zero if the statistics have never been computed
	Running    bool            `json:"running"`
	After      string          `json:"after"` // the last VIN that has been counted
	Vehicles   int             `json:"vehicles"`
	Unreadable int             `json:"unreadable"` // number of vehicles omitted because records are withheld
	Members    fleet.Scorecard `json:"members"`
}

// Service computes the statistics and returns the results.
type Service struct {
	db    *store.DB
	log   *logclient.Client
	model *readmodel.Model
	jobs  *jobs.Queue
}

// New returns a service and registers its job.
func New(db *store.DB, log *logclient.Client, model *readmodel.Model, queue *jobs.Queue) *Service {
	s := &Service{db: db, log: log, model: model, jobs: queue}
	queue.Handle(countJob, s.countBatch)
	return s
}

// ErrNotAuditor reports that the desk's member may not read every vehicle. Statistics from only some of the vehicles
// would be misleading.
var ErrNotAuditor = i18n.NewError("no_access", i18n.M("oversight.not_auditor"))

func (s *Service) authorise(ctx context.Context, by authz.Principal) error {
	if err := by.Require(authz.ViewReports); err != nil {
		return err
	}
	if !slices.Contains(s.log.Host(ctx).Kinds, "AUD") {
		return ErrNotAuditor
	}
	return nil
}

// Report returns the latest statistics. They are incomplete while the computation is running.
func (s *Service) Report(ctx context.Context, by authz.Principal) (Report, error) {
	if err := s.authorise(ctx, by); err != nil {
		return Report{}, err
	}
	return store.Read(ctx, s.db, load)
}

// Start begins computing the statistics, or resumes a computation that is in progress.
func (s *Service) Start(ctx context.Context, by authz.Principal) error {
	if err := s.authorise(ctx, by); err != nil {
		return err
	}
	return s.db.Update(ctx, func(tx *store.Tx) error {
		report, err := load(tx)
		if err != nil {
			return err
		}
		if !report.Running {
			report = Report{Started: tx.Now(), Running: true, Members: fleet.Scorecard{}}
		}
		return errors.Join(s.save(tx, report), audit.Record(tx, audit.Event{Account: by.Account, Action: "members.counted"}))
	})
}

func load(tx *store.Tx) (report Report, err error) {
	text, err := tx.Setting(reportSetting)
	if text != "" {
		err = json.Unmarshal([]byte(text), &report)
	}
	return report, err
}

func (s *Service) save(tx *store.Tx, report Report) error {
	text, err := json.Marshal(report)
	if err != nil {
		return err
	}
	if err := tx.SetSetting(reportSetting, string(text)); err != nil || !report.Running {
		return err
	}
	return s.jobs.Enqueue(tx, countJob, "")
}

func (s *Service) countBatch(ctx context.Context, _ string) error {
	report, err := store.Read(ctx, s.db, load)
	if err != nil || !report.Running {
		return err
	}
	if err := s.model.Sync(ctx); err != nil { // The list of vehicles must be complete.
		return jobs.Unavailable(err)
	}
	vins, err := store.Read(ctx, s.db, func(tx *store.Tx) ([]string, error) {
		return store.All(tx, store.Column[string],
			`SELECT vin FROM vehicles WHERE vin > ? ORDER BY vin LIMIT ?`, report.After, batchSize)
	})
	if err != nil {
		return err
	}
	for _, vin := range vins {
		if err := s.count(ctx, vin, &report); err != nil {
			return err
		}
	}
	report.Running = len(vins) == batchSize
	return s.db.Update(ctx, func(tx *store.Tx) error { return s.save(tx, report) })
}

func (s *Service) count(ctx context.Context, vin string, report *Report) error {
	var history *readmodel.History
	err := client.Again(ctx, func() (err error) {
		history, err = s.model.History(ctx, vin)
		return err
	})
	switch report.After = vin; {
	case logclient.IsUnavailable(err):
		return jobs.Unavailable(err)
	case logclient.IsForbidden(err), err == nil && !history.Complete():
		report.Unreadable++
	case err != nil:
		return err
	case len(history.Results) > 0:
		report.Vehicles++
		report.Members.Merge(fleet.Score(history.Meaning, history.Results, history.Response.Unattended))
	}
	return ctx.Err()
}
