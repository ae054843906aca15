package segments

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/audit"
	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/drafts"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

const (
	campaignJob = "segment_campaign"

	maxPeriodDays = 365
)

// ControlPercents lists the shares of a segment that a campaign can set aside as its control group.
var ControlPercents = []int64{0, 10, 20, 50}

// Plan describes a campaign that is to be measured.
type Plan struct {
	Segment        int64
	Name           string
	Sent           string // the day on which the customers are contacted, as YYYY-MM-DD
	Days           int64  // outcomes count for this many days after Sent
	ControlPercent int64  // each member's chance of being in the control group
}

// Campaign retains a segment's members, who would otherwise leave the segment as soon as they respond.
type Campaign struct {
	ID int64
	Plan
	Filter
	Ready bool // the members have been selected

	position int64 // ID of the last customer who was examined
}

const (
	campaignColumns = "id, segment, name, sent, days, control_percent, function, purpose, conditions, ready, position"
	selectCampaigns = `SELECT ` + campaignColumns + ` FROM segment_campaigns WHERE `
)

func scanCampaign(row store.Row) (c Campaign, err error) {
	err = row.Scan(&c.ID, &c.Segment, &c.Name, &c.Sent, &c.Days, &c.ControlPercent, &c.Function, &c.Purpose,
		store.JSON(&c.Conditions), &c.Ready, &c.position)
	return c, err
}

func loadCampaign(tx *store.Tx, by authz.Principal, id int64) (Campaign, error) {
	c, err := store.One(tx, scanCampaign, selectCampaigns+`id = ?`, id)
	if err == nil && !actsFor(by, c.Function) {
		return Campaign{}, store.ErrNotFound
	}
	return c, err
}

func campaignSubject(id int64) string { return fmt.Sprint("campaign/", id) }

// Period returns the first and last day on which outcomes count.
func (p Plan) Period() (first, last string) {
	sent, _ := time.Parse(time.DateOnly, p.Sent)
	return dayOf(sent.AddDate(0, 0, 1)), dayOf(sent.AddDate(0, 0, int(p.Days)))
}

func (p Plan) validate(now time.Time) error {
	errs := form.Errors{}
	if problem := checkText(p.Name); !problem.IsZero() {
		errs["name"] = problem
	}
	if !isDay(p.Sent) || p.Sent < dayOf(now.AddDate(-1, 0, 0)) || p.Sent > dayOf(now.AddDate(1, 0, 0)) {
		errs["sent"] = i18n.M("segments.error.sent")
	}
	if p.Days < 1 || p.Days > maxPeriodDays {
		errs["days"] = i18n.M("flows.error.range", "limit", maxPeriodDays)
	}
	if !slices.Contains(ControlPercents, p.ControlPercent) {
		errs["control"] = i18n.M("flows.error.choice")
	}
	return errs.Err()
}

// StartCampaign records a campaign once per form ID, and returns its ID. A job then selects its members.
func (s *Service) StartCampaign(ctx context.Context, by authz.Principal, formID string, plan Plan) (id int64, err error) {
	err = s.db.Update(ctx, func(tx *store.Tx) error {
		if _, err := loadSegment(tx, by, plan.Segment); err != nil {
			return err
		}
		if !drafts.ValidID(formID) {
			return drafts.ErrInvalidForm
		}
		if err := plan.validate(tx.Now()); err != nil {
			return err
		}
		earlier, err := store.One(tx, scanCampaign, selectCampaigns+`form_id = ?`, formID)
		switch {
		case err == nil && earlier.Plan != plan:
			return store.ErrConflict
		case !errors.Is(err, store.ErrNotFound):
			id = earlier.ID
			return err
		}
		id, err = store.Value[int64](tx, `INSERT INTO segment_campaigns
			(form_id, name, sent, days, control_percent, segment, function, purpose, conditions)
			SELECT ?, ?, ?, ?, ?, id, function, purpose, conditions FROM segments WHERE id = ? RETURNING id`,
			formID, plan.Name, plan.Sent, plan.Days, plan.ControlPercent, plan.Segment)
		if err != nil {
			return err
		}
		return errors.Join(
			s.jobs.Enqueue(tx, campaignJob, strconv.FormatInt(id, 10)),
			audit.Record(tx, audit.Event{Account: by.Account, Action: "campaign.started", Subject: campaignSubject(id)}),
		)
	})
	return id, err
}

// selectMembers is the job that stores a campaign's members. After a crash, it continues from the stored position.
func (s *Service) selectMembers(ctx context.Context, key string) error {
	for {
		err := s.db.Update(ctx, func(tx *store.Tx) error {
			c, err := store.One(tx, scanCampaign, selectCampaigns+`id = ? AND NOT ready`, key)
			if err != nil {
				return err
			}
			return c.addMembers(tx, idRange{c.position + 1, c.position + s.rangeSize})
		})
		if errors.Is(err, store.ErrNotFound) { // the campaign is ready, or has been deleted
			return nil
		} else if err != nil {
			return err
		}
	}
}

func (c Campaign) addMembers(tx *store.Tx, customers idRange) error {
	q := newQuery(tx, c.Filter, customers)
	statement := `INSERT INTO campaign_members (campaign, customer, control)
		SELECT ` + q.bind(c.ID) + `, customer, abs(random() % 100) < ` + q.bind(c.ControlPercent) + `
		FROM (` + q.members() + `)`
	if err := tx.Exec(statement, q.args...); err != nil {
		return err
	}
	last, err := lastCustomer(tx)
	if err != nil {
		return err
	}
	return tx.Exec(`UPDATE segment_campaigns SET position = ?, ready = ? WHERE id = ?`,
		customers.last, customers.last >= last, c.ID)
}

// Campaign returns a campaign, or store.ErrNotFound unless the user acts for its function.
func (s *Service) Campaign(ctx context.Context, by authz.Principal, id int64) (Campaign, error) {
	return store.Read(ctx, s.db, func(tx *store.Tx) (Campaign, error) { return loadCampaign(tx, by, id) })
}

// Campaigns returns a page of a segment's campaigns, newest first.
func (s *Service) Campaigns(
	ctx context.Context, by authz.Principal, segment int64, after string,
) (store.Page[Campaign], error) {
	return store.Read(ctx, s.db, func(tx *store.Tx) (store.Page[Campaign], error) {
		if _, err := loadSegment(tx, by, segment); err != nil {
			return store.Page[Campaign]{}, err
		}
		return store.List(tx, scanCampaign, store.Query{
			Select: campaignColumns, From: "segment_campaigns", Where: "segment = ?", Args: []any{segment},
			Key: []string{"id"}, Descending: true, After: after,
		})
	})
}

// ExportCampaign is like Export for a campaign's members outside the control group. It returns store.ErrNotFound until
// the campaign is ready.
func (s *Service) ExportCampaign(ctx context.Context, by authz.Principal, id int64) (func(io.Writer) error, error) {
	c, err := s.Campaign(ctx, by, id)
	if err != nil {
		return nil, err
	}
	if !c.Ready {
		return nil, store.ErrNotFound
	}
	event := audit.Event{Account: by.Account, Action: "campaign.downloaded", Subject: campaignSubject(id)}
	return s.export(ctx, audience{Filter: c.Filter, campaign: id}, event)
}

// DeleteCampaign removes a campaign and its list of members.
func (s *Service) DeleteCampaign(ctx context.Context, by authz.Principal, id int64) error {
	return s.db.Update(ctx, func(tx *store.Tx) error {
		if _, err := loadCampaign(tx, by, id); err != nil {
			return err
		}
		return errors.Join(
			tx.Exec(`DELETE FROM segment_campaigns WHERE id = ?`, id),
			audit.Record(tx, audit.Event{Account: by.Account, Action: "campaign.deleted", Subject: campaignSubject(id)}),
		)
	})
}
