package readmodel

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
)

const (
	cursorSetting   = "feed_cursor"
	standingSetting = "feed_standing" // stores the member attributes that determine read rights

	batchSize   = 200    // vehicles per transaction
	maxBacklog  = 10_000 // changes that are applied together
	feedTimeout = 15 * time.Second
)

// Sync applies every change up to a node's latest checkpoint. It then runs one batch of the periodic checks that are
// due.
func (m *Model) Sync(ctx context.Context) (err error) {
	m.syncing.Lock()
	defer m.syncing.Unlock()
	defer func() { m.setBehind(err != nil) }()
	for {
		node, more, err := m.applyNextPage(ctx)
		if err != nil {
			return err
		}
		if more {
			m.setBehind(true)
			continue
		}
		if err := m.checkCases(ctx, node); err != nil {
			return err
		}
		return m.checkVehicles(ctx, node)
	}
}

// Reset discards the data that is derived from the log. The next Sync rebuilds it.
func Reset(tx *store.Tx) error {
	if err := dropVehicles(tx, "true"); err != nil {
		return err
	}
	return errors.Join(tx.Exec(`DELETE FROM campaigns`), tx.SetSetting(cursorSetting, ""))
}

func (m *Model) setting(ctx context.Context, name string) (string, error) {
	return store.Read(ctx, m.cfg.DB, func(tx *store.Tx) (string, error) { return tx.Setting(name) })
}

// applyNextPage applies one page of the change feed, and returns the node that served the page. Follow-up requests
// must go to the same node, because another node might not have these changes yet.
func (m *Model) applyNextPage(ctx context.Context) (node *client.Client, more bool, err error) {
	cursor, err := m.setting(ctx, cursorSetting)
	if err != nil {
		return nil, false, err
	}
	var page *client.ChangesAnswer
	err = m.cfg.Log.DoWithin(ctx, feedTimeout, func(ctx context.Context, candidate *client.Client) (err error) {
		node = candidate
		page, err = node.Changes(ctx, client.Page{After: cursor, Limit: client.MaxPage})
		return err
	})
	if cursor != "" && (fault.Code(err) == "cursor_foreign" || logclient.IsForbidden(err)) {
		return node, true, m.cfg.DB.Update(ctx, Reset) // the log was recovered, or the member was suspended
	}
	if err != nil || page.Next == cursor {
		return node, false, err
	}
	if err := extendPage(ctx, node, page); err != nil {
		return node, false, err
	}
	if slices.ContainsFunc(page.Changes, m.concernsMembership) {
		if reset, err := m.checkStanding(ctx); reset || err != nil {
			return node, true, err
		}
	}
	return node, page.More, m.applyPage(ctx, node, page)
}

// extendPage appends the following pages of a backlog, so that a vehicle that appears in several is read only once.
func extendPage(ctx context.Context, node *client.Client, page *client.ChangesAnswer) error {
	for page.More && len(page.Changes) < maxBacklog {
		next, err := retry(ctx, func() (*client.ChangesAnswer, error) {
			ctx, cancel := context.WithTimeout(ctx, feedTimeout)
			defer cancel()
			return node.Changes(ctx, client.Page{After: page.Next, Limit: client.MaxPage})
		})
		if err != nil {
			return err
		}
		page.Changes, page.Next, page.More = append(page.Changes, next.Changes...), next.Next, next.More
	}
	return nil
}

// applyPage stores the changed vehicles in batches. It commits the cursor with the last batch, so that an interruption
// loses no change.
func (m *Model) applyPage(ctx context.Context, node *client.Client, page *client.ChangesAnswer) error {
	if len(page.Changes) > 0 {
		m.noteActivity()
	}
	var vins []string
	listed, changed := map[string]bool{}, changedRecords{}
	for _, change := range page.Changes {
		if vin, ok := strings.CutPrefix(change.Subject, record.VehicleSubject("")); ok {
			changed[vin] = append(changed[vin], change.Index)
		}
		if vin, ok := vehicleOf(change.Subject); ok && !listed[vin] {
			vins, listed[vin] = append(vins, vin), true
			m.Invalidate(vin)
		}
	}
	lastBatch := max(len(vins)-batchSize, 0)
	if err := m.refresh(ctx, node, vins[:lastBatch], changed); err != nil {
		return err
	}
	snapshots, err := m.fetchSnapshots(ctx, node, vins[lastBatch:], changed)
	if err != nil {
		return err
	}
	return m.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		for _, change := range page.Changes {
			if err := m.announce(tx, change); err != nil {
				return err
			}
		}
		if err := saveSnapshots(tx, snapshots); err != nil {
			return err
		}
		return tx.SetSetting(cursorSetting, page.Next)
	})
}

// announce passes erasures and changes to vehicles and campaigns to the configured callbacks.
func (m *Model) announce(tx *store.Tx, change client.Change) error {
	if vin, ok := vehicleOf(change.Subject); ok && m.cfg.OnVehicle != nil {
		if err := m.cfg.OnVehicle(tx, vin, change); err != nil {
			return err
		}
	}
	if vin, ok := strings.CutPrefix(change.Subject, record.VehicleSubject("")); ok {
		for _, observe := range m.onChange {
			if err := observe(tx, vin); err != nil {
				return err
			}
		}
	}
	switch number, isCampaign := strings.CutPrefix(change.Subject, record.CampaignSubject("")); {
	case change.Kind == client.ChangeErased && m.cfg.OnErasure != nil:
		return m.cfg.OnErasure(tx, Erasure{Record: change.Record, Digest: change.Digest})
	case isCampaign && m.onCampaign != nil:
		return m.onCampaign(tx, number)
	}
	return nil
}

func (m *Model) concernsMembership(change client.Change) bool {
	return change.Subject == record.Governance || change.Subject == "member/"+m.cfg.Log.Name()
}

// checkStanding resets the model if the member's overall read rights have changed, for example when a manufacturer
// gains or loses a VIN prefix (WMI).
func (m *Model) checkStanding(ctx context.Context) (reset bool, err error) {
	if err := m.cfg.Log.RefreshMembers(ctx); err != nil {
		return false, err
	}
	host := m.cfg.Log.Host(ctx)
	current := fmt.Sprintln(host.Kinds, host.WMI, host.ValidFrom, host.ValidTo)
	previous, err := m.setting(ctx, standingSetting)
	if err != nil || previous == current {
		return false, err
	}
	reset = previous != ""
	return reset, m.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		if err := tx.SetSetting(standingSetting, current); err != nil || !reset {
			return err
		}
		return Reset(tx)
	})
}

// checkCases finds the cases that have changed without a new record. This happens when an expired deadline closes a
// case or refers it to an arbitrator.
func (m *Model) checkCases(ctx context.Context, node *client.Client) error {
	now := m.cfg.DB.Now()
	if now.Sub(m.casesChecked).Abs() < casesInterval {
		return nil
	}
	response, err := node.Cases(ctx)
	if err != nil {
		return err
	}
	current := [][2]string{}
	for _, c := range indexCases(response, m.cfg.Log.Host(ctx)) {
		current = append(current, [2]string{c.VIN, c.fingerprint()})
	}
	changed, err := store.Read(ctx, m.cfg.DB, func(tx *store.Tx) ([]string, error) {
		return store.All(tx, store.Column[string], `
			SELECT DISTINCT vin
			FROM (SELECT vin, fingerprint FROM cases UNION ALL SELECT value ->> 0, value ->> 1 FROM json_each(?))
			GROUP BY vin, fingerprint HAVING count(*) = 1`, store.JSON(&current))
	})
	if err != nil {
		return err
	}
	if err := m.refresh(ctx, node, changed, nil); err != nil {
		return err
	}
	m.casesChecked = now
	return nil
}

// checkVehicles refreshes the vehicles that have a new customer, and checks the rights that may have expired.
func (m *Model) checkVehicles(ctx context.Context, node *client.Client) error {
	var requested, expiring []string
	err := m.cfg.DB.View(ctx, func(tx *store.Tx) (err error) {
		const due = `SELECT vin FROM vehicles WHERE check_at BETWEEN ? AND ? ORDER BY check_at DESC LIMIT ?`
		if requested, err = store.All(tx, store.Column[string], due, 0, 0, batchSize); err != nil {
			return err
		}
		expiring, err = store.All(tx, store.Column[string], due, 1, tx.Now(), batchSize)
		return err
	})
	if err != nil {
		return err
	}
	if err := m.refresh(ctx, node, requested, nil); err != nil || len(expiring) == 0 {
		return err
	}
	all, err := node.Rights(ctx, expiring...)
	if err != nil {
		return err
	}
	return m.cfg.DB.Update(ctx, func(tx *store.Tx) error {
		for _, rights := range all {
			if err := applyRights(tx, rights, false); err != nil {
				return err
			}
		}
		return nil
	})
}

func (m *Model) refresh(ctx context.Context, node *client.Client, vins []string, changed changedRecords) error {
	for batch := range slices.Chunk(vins, batchSize) {
		m.noteActivity()
		snapshots, err := m.fetchSnapshots(ctx, node, batch, changed)
		if err != nil {
			return err
		}
		if err := m.cfg.DB.Update(ctx, func(tx *store.Tx) error { return saveSnapshots(tx, snapshots) }); err != nil {
			return err
		}
	}
	return nil
}
