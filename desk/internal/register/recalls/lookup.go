package recalls

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/form"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/readmodel"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
)

// lookupPatience is the longest time that a lookup waits for campaigns that have changed.
const lookupPatience = 3 * time.Second

// Lookup finds a vehicle's open recalls. Every member may read the campaigns, so it needs no right to the vehicle's
// history, and it discloses nothing else from that history.
type Lookup struct {
	campaigns *Service
	model     *readmodel.Model
	reading   chan struct{} // a lock that a lookup can stop waiting for; held throughout read
}

// NewLookup returns a lookup.
func NewLookup(campaigns *Service, model *readmodel.Model) Lookup {
	return Lookup{campaigns: campaigns, model: model, reading: make(chan struct{}, 1)}
}

// Open is the result of a lookup.
type Open struct {
	Recalls []readmodel.Recall // only the number and the description are always set
	Doubt   i18n.Message       // why there may be further recalls; zero if the list is complete
}

// Facts describes the result. It is never empty.
func (o Open) Facts() (facts []form.Fact) {
	for _, r := range o.Recalls {
		fact := form.Fact{
			Tone: "warn", Text: i18n.M("recall.lookup.open", "number", r.Campaign),
			Detail: i18n.Join(i18n.Raw(r.Component), i18n.Raw(r.Defect), i18n.Raw(r.Remedy)),
		}
		if r.Safety {
			fact.Tone, fact.Text = "bad", i18n.M("recall.lookup.safety", "number", r.Campaign)
		}
		facts = append(facts, fact)
	}
	switch {
	case !o.Doubt.IsZero():
		return append(facts, form.Fact{Tone: "none", Text: i18n.M("recall.lookup.unknown"), Detail: o.Doubt})
	case len(facts) == 0:
		return []form.Fact{{Tone: "good", Text: i18n.M("recall.lookup.none")}}
	}
	return facts
}

// description is the stored part of a campaign.
type description struct {
	Component   string `json:"component"`
	Defect      string `json:"defect"`
	Consequence string `json:"consequence"`
	Remedy      string `json:"remedy"`
	Safety      bool   `json:"safety"`
}

// Find returns the open recalls of any vehicle to a member of staff. An outage is reported in Open.Doubt.
func (l Lookup) Find(ctx context.Context, by authz.Principal, vin string) (open Open, err error) {
	if !by.Role.IsStaff() { // the log does not disclose campaigns to customers
		return open, authz.ErrForbidden
	}
	if err := by.RequireVehicle(authz.ViewVehicles, vin); err != nil {
		return open, err
	}
	log := l.campaigns.log
	if !slices.ContainsFunc(log.Members(ctx), func(m *client.MemberAnswer) bool { return makes(m, vin) }) {
		open.Doubt = i18n.M("recall.lookup.no_manufacturer")
	}
	if !log.Offline() {
		// A readable history is the better source, because it also has the corrections of remedies.
		if history, err := l.model.History(ctx, vin); err == nil && history.Complete() {
			open.Recalls = l.model.DescribeRecalls(ctx, history)
			return open, nil
		}
		l.model.CatchUp(ctx)
		limited, cancel := context.WithTimeout(ctx, lookupPatience)
		_ = l.read(limited) // an unread campaign remains marked as changed, which causes a doubt below
		cancel()
	}
	err = l.campaigns.db.View(ctx, func(tx *store.Tx) (err error) {
		open.Recalls, err = store.All(tx, scanRecall, `SELECT number, description
			FROM recall_index_vehicles JOIN recall_index USING (number) WHERE vin = ? ORDER BY number`, vin)
		if err != nil {
			return err
		}
		changed, err := store.Value[bool](tx, `SELECT EXISTS (SELECT 1 FROM recall_index WHERE changes > 0)`)
		if changed || log.Offline() || l.model.Behind() {
			open.Doubt = i18n.M("recall.lookup.behind")
		}
		return err
	})
	return open, err
}

func makes(member *client.MemberAnswer, vin string) bool {
	return slices.ContainsFunc(member.WMI, func(wmi string) bool { return strings.HasPrefix(vin, wmi) })
}

func scanRecall(row store.Row) (readmodel.Recall, error) {
	var number string
	var d description
	err := row.Scan(&number, store.JSON(&d))
	return readmodel.Recall{
		Campaign: number, Component: d.Component, Defect: d.Defect, Consequence: d.Consequence, Remedy: d.Remedy,
		Safety: d.Safety,
	}, err
}

// NoteChange marks a campaign that has appeared in the change feed.
func (Lookup) NoteChange(tx *store.Tx, number string) error {
	return tx.Exec(`INSERT INTO recall_index (number) VALUES (?) ON CONFLICT DO UPDATE SET changes = changes + 1`, number)
}

// Prepare reads the changed campaigns on a dealer's desk, so that lookups seldom wait. It is a periodic task.
func (l Lookup) Prepare(ctx context.Context) error {
	if !slices.Contains(l.campaigns.log.Host(ctx).Kinds, "DLR") {
		return nil
	}
	err := l.campaigns.db.Update(ctx, func(tx *store.Tx) error { // a recovered log may have lost a campaign
		return tx.Exec(`UPDATE recall_index SET changes = 1 WHERE changes = 0 AND number NOT IN (SELECT number FROM campaigns)`)
	})
	if err != nil {
		return err
	}
	if err := l.read(ctx); !logclient.IsUnavailable(err) {
		return err
	}
	return nil
}

// read stores the open vehicles of every changed campaign.
func (l Lookup) read(ctx context.Context) error {
	select {
	case l.reading <- struct{}{}:
		defer func() { <-l.reading }()
	case <-ctx.Done():
		return ctx.Err()
	}
	type change struct {
		number string
		count  int64
	}
	changed, err := store.Read(ctx, l.campaigns.db, func(tx *store.Tx) ([]change, error) {
		return store.All(tx, func(row store.Row) (c change, err error) {
			err = row.Scan(&c.number, &c.count)
			return c, err
		}, `SELECT number, changes FROM recall_index WHERE changes > 0`)
	})
	for _, c := range changed {
		campaign, failure := l.campaigns.fetch(ctx, c.number)
		if logclient.IsUnavailable(failure) || ctx.Err() != nil {
			return errors.Join(failure, ctx.Err())
		}
		if errors.Is(failure, store.ErrNotFound) {
			campaign, failure = Campaign{Summary: Summary{Number: c.number}}, nil
		}
		if failure == nil {
			failure = l.campaigns.db.Update(ctx, func(tx *store.Tx) error { return index(tx, campaign, c.count) })
		}
		err = errors.Join(err, failure)
	}
	return err
}

// index stores a campaign that was fetched after the given number of changes. It leaves the campaign marked if it has
// changed again.
func index(tx *store.Tx, c Campaign, changes int64) error {
	vins := []string{}
	for vin, vehicle := range c.Vehicles {
		if vehicle.State == "open" || vehicle.State == "notified" {
			vins = append(vins, vin)
		}
	}
	return errors.Join(
		tx.Exec(`UPDATE recall_index SET description = ?, changes = changes - ? WHERE number = ?`,
			store.JSON(&description{c.Component, c.Defect, c.Consequence, c.Remedy, c.Safety}), changes, c.Number),
		tx.Exec(`DELETE FROM recall_index_vehicles WHERE number = ? AND vin NOT IN (SELECT value FROM json_each(?))`,
			c.Number, store.JSON(&vins)),
		tx.Exec(`INSERT OR IGNORE INTO recall_index_vehicles (number, vin) SELECT ?, value FROM json_each(?)`,
			c.Number, store.JSON(&vins)),
	)
}
