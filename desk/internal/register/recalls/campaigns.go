package recalls

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/jobs"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Service reads campaigns and notices.
type Service struct {
	db   *store.DB
	log  *logclient.Client
	jobs *jobs.Queue
}

// refreshJob names the job that refreshes a campaign's summary. The job's key is the campaign number.
const refreshJob = "campaign"

// New returns a service and registers its job.
func New(db *store.DB, log *logclient.Client, queue *jobs.Queue) *Service {
	s := &Service{db: db, log: log, jobs: queue}
	queue.Handle(refreshJob, s.refresh)
	return s
}

// Summary is the progress of a campaign.
type Summary struct {
	Number    string         `json:"number"`
	Component string         `json:"component"`
	Safety    bool           `json:"safety"`
	Closed    bool           `json:"closed"`
	Published time.Time      `json:"published"`
	Counts    map[string]int `json:"counts"`    // number of vehicles in each state: open, notified, remedied or lifted
	ToReopen  int            `json:"to_reopen"` // number of vehicles for which AwaitsReopening is true
}

// Total returns the number of affected vehicles, whether or not they have been repaired. It excludes vehicles for
// which the recall was lifted.
func (s Summary) Total() int { return s.Counts["open"] + s.Counts["notified"] + s.Counts["remedied"] }

// Campaign is a published recall.
type Campaign struct {
	Summary
	Case string // leaf hash of the record that published the recall
	Own  bool   // whether the host member published the recall

	Defect, Consequence, Remedy string
	Vehicles                    map[string]*Vehicle // keyed by VIN
}

// Vehicle is the progress of a recall on one vehicle.
type Vehicle struct {
	State  string // after the corrections that this desk knows of
	Logged string // the state by which the log accepts or refuses the next step
	Last   string // leaf hash of the latest step
}

// AwaitsReopening reports whether the log still counts a remedy that is no longer in force.
func (v *Vehicle) AwaitsReopening() bool { return readmodel.AwaitsReopening(v.Logged, v.State) }

// Page returns a page of the campaign's VINs, optionally only those in one state.
func (c Campaign) Page(state, after string) (page store.Page[string]) {
	for vin, status := range c.Vehicles {
		if vin > after && (state == "" || status.State == state) {
			page.Items = append(page.Items, vin)
		}
	}
	if slices.Sort(page.Items); len(page.Items) > store.PageSize {
		page.Items, page.Next = page.Items[:store.PageSize], page.Items[store.PageSize-1]
	}
	return page
}

// Get fetches any member's campaign, or returns store.ErrNotFound.
func (s *Service) Get(ctx context.Context, by authz.Principal, number string) (Campaign, error) {
	if err := by.Require(authz.ViewReports); err != nil {
		return Campaign{}, err
	}
	return s.fetch(ctx, number)
}

// fetchTimeout is long enough for a node to send every record of a large campaign.
const fetchTimeout = 30 * time.Second

func (s *Service) fetch(ctx context.Context, number string) (Campaign, error) {
	subject := record.CampaignSubject(number)
	if _, err := record.SubjectClass(subject); err != nil {
		return Campaign{}, store.ErrNotFound
	}
	var history *client.HistoryAnswer
	err := s.log.DoWithin(ctx, fetchTimeout, func(ctx context.Context, node *client.Client) (err error) {
		history, _, err = node.History(ctx, subject, nil)
		return err
	})
	if err != nil {
		return Campaign{}, err
	}
	if len(history.Entries) == 0 || history.Known == nil {
		return Campaign{}, store.ErrNotFound
	}
	published, err := record.Open([]byte(history.Entries[0].Note))
	if err != nil {
		return Campaign{}, err
	}
	body := published.Body
	c := Campaign{
		Summary: Summary{
			Number: number, Component: body.Get("component").Str, Safety: body.Get("safety").Int == 1,
			Published: published.EventTime, Counts: map[string]int{},
		},
		Case: verify.Hex(published.Hash), Own: published.Author == s.log.Name(), Vehicles: map[string]*Vehicle{},
		Defect: body.Get("defect").Str, Consequence: body.Get("consequence").Str, Remedy: body.Get("remedy").Str,
	}
	for _, status := range history.Known.Cases {
		if vin, ok := strings.CutPrefix(status.Subject, record.VehicleSubject("")); ok {
			c.Vehicles[vin] = &Vehicle{State: status.State, Logged: status.State, Last: status.Last}
		} else {
			c.Closed = status.State == "closed"
		}
	}
	err = s.db.View(ctx, c.applyCorrections)
	return c, err
}

// NoteChange schedules a refresh of a campaign that has appeared in the change feed. It skips campaigns that are
// known to belong to another member.
func (s *Service) NoteChange(tx *store.Tx, number string) error {
	foreign, err := store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM campaigns WHERE number = ? AND NOT own)`, number)
	if err != nil || foreign {
		return err
	}
	return s.jobs.Enqueue(tx, refreshJob, number)
}

func (s *Service) refresh(ctx context.Context, number string) (err error) {
	var c Campaign
	if slices.Contains(s.log.Host(ctx).Kinds, "MFR") {
		c, err = s.fetch(ctx, number)
	}
	if logclient.IsUnavailable(err) {
		return jobs.Unavailable(err)
	}
	if err != nil {
		return err
	}
	return s.db.Update(ctx, func(tx *store.Tx) error {
		return tx.Exec(`INSERT OR REPLACE INTO campaigns (number, own, published, summary) VALUES (?, ?, ?, ?)`,
			number, c.Own, c.Published, store.JSON(&c.Summary))
	})
}

// List returns a page of the host's own campaigns, newest first.
func (s *Service) List(ctx context.Context, by authz.Principal, after string) (store.Page[Summary], error) {
	return s.list(ctx, by, "own", after)
}

func (s *Service) list(ctx context.Context, by authz.Principal, where, after string) (store.Page[Summary], error) {
	if err := by.Require(authz.ViewReports); err != nil {
		return store.Page[Summary]{}, err
	}
	return store.Read(ctx, s.db, func(tx *store.Tx) (store.Page[Summary], error) {
		return store.List(tx, scanJSON[Summary], store.Query{
			Select: "summary", From: "campaigns", Where: where,
			Key: []string{"published", "number"}, Descending: true, After: after,
		})
	})
}

// Search returns a page of the host's own campaigns whose number starts with a text, in any case.
func (s *Service) Search(ctx context.Context, by authz.Principal, text, after string) (store.Page[Summary], error) {
	text = strings.ToUpper(strings.Join(strings.Fields(text), "-"))
	if err := by.Require(authz.ViewReports); err != nil || text == "" {
		return store.Page[Summary]{}, err
	}
	return store.Read(ctx, s.db, func(tx *store.Tx) (store.Page[Summary], error) {
		return store.List(tx, scanJSON[Summary], store.Query{
			Select: "summary", From: "campaigns", Where: "own AND number >= ? AND number < ?", Args: []any{text, text + "~"},
			Key: []string{"number"}, After: after,
		})
	})
}

func scanJSON[T any](row store.Row) (value T, err error) {
	err = row.Scan(store.JSON(&value))
	return value, err
}
