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
	"github.com/milepost-log/milepost/verify/fleet"
)

const (
	countJob      = "oversight"
	reportSetting = "oversight.report"
	batchSize     = 100 // vehicles per transaction
)

// Report holds the most recently computed statistics.
type Report struct {
	Started    time.Time       `json:"started"` // zero if the statistics have never been computed
	Running    bool            `json:"running"`
	After      string          `json:"after"` // the last VIN that has been counted
	Vehicles   int             `json:"vehicles"`
	Unreadable int             `json:"unreadable"` // number of vehicles omitted because records are withheld
	Members    fleet.Scorecard `json:"members"`
	// Patterns is nil if a previous version made the count. Such a count has not stored the vehicles behind its figures.
	Patterns Tally `json:"patterns"`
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
			if report, err = restart(tx); err != nil {
				return err
			}
		}
		return errors.Join(s.save(tx, report), audit.Record(tx, audit.Event{Account: by.Account, Action: "members.counted"}))
	})
}

// restart discards the previous count.
func restart(tx *store.Tx) (Report, error) {
	report := Report{Started: tx.Now(), Running: true, Members: fleet.Scorecard{}, Patterns: Tally{}}
	return report, tx.Exec(`DELETE FROM member_figures`)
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
	if report.Patterns == nil { // a previous version began this count
		return s.db.Update(ctx, func(tx *store.Tx) error {
			report, err := restart(tx)
			return errors.Join(err, s.save(tx, report))
		})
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
	counted := make([]countedVehicle, len(vins))
	err = s.model.ReadEach(ctx, vins, func(i int, history *readmodel.History, _ error) { counted[i] = count(history) })
	if logclient.IsUnavailable(err) {
		return jobs.Unavailable(err)
	} else if err != nil {
		return err
	}
	report.Running = len(vins) == batchSize
	return s.db.Update(ctx, func(tx *store.Tx) error {
		for i, vehicle := range counted {
			report.After = vins[i]
			if err := vehicle.addTo(tx, &report); err != nil {
				return err
			}
		}
		return s.save(tx, report)
	})
}

// countedVehicle holds the figures of one vehicle.
type countedVehicle struct {
	history  *readmodel.History // nil if the member may not read every record
	table    fleet.Scorecard
	patterns Tally
}

func count(history *readmodel.History) countedVehicle {
	if history == nil || !history.Complete() {
		return countedVehicle{}
	}
	return countedVehicle{
		history, fleet.Score(history.Meaning, history.Results, history.Response.Unattended),
		TallyOf(history.Meaning, history.Results),
	}
}

func (v countedVehicle) addTo(tx *store.Tx, report *Report) error {
	switch {
	case v.history == nil:
		report.Unreadable++
		return nil
	case len(v.history.Results) == 0:
		return nil
	}
	report.Vehicles++
	report.Members.Merge(v.table)
	report.Patterns.Add(v.patterns)

	all := Tally{}
	all.Add(v.patterns)
	for member, row := range v.table {
		for i, count := range TableCounts(*row) {
			all.of(member)[TableFigures[i]] = count
		}
	}
	for member, figures := range all {
		for figure, count := range figures {
			if count == 0 {
				continue
			}
			err := tx.Exec(`INSERT INTO member_figures (member, figure, vin, count) VALUES (?, ?, ?, ?)`,
				member, figure, v.history.VIN, count)
			if err != nil {
				return err
			}
		}
	}
	return v.history.Index(tx)
}
