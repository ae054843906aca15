package readmodel

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/logclient"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// Recall is a recall that is open for a vehicle.
type Recall struct {
	Campaign  string // campaign number
	Published string // leaf hash of the recall.published record
	Last      string // leaf hash of the vehicle's latest record of the campaign

	AwaitsReopening bool // the log refuses a new remedy until the manufacturer reopens the recall

	// Model.DescribeRecalls sets the following fields.
	Component, Defect, Consequence, Remedy string
	Safety                                 bool
}

// OpenRecalls lists the open recalls, without their descriptions.
func (h *History) OpenRecalls() (recalls []Recall) {
	for _, status := range h.Meaning.Cases {
		if len(cases.OpenRecalls([]cases.Status{status})) == 0 {
			continue
		}
		recall := Recall{Campaign: strings.TrimPrefix(status.Campaign, "campaign/"), Last: status.Last}
		recall.AwaitsReopening = AwaitsReopening(h.LoggedState(status), status.State)
		if last := h.Find(status.Last); last != nil {
			recall.Published = last.Record.Body.Get("case").Str
		}
		recalls = append(recalls, recall)
	}
	return recalls
}

// LoggedState returns the state that a case has on the log, which ignores corrections.
func (h *History) LoggedState(status cases.Status) string {
	if known := h.Response.Known; known != nil {
		for _, logged := range known.Cases {
			if logged.Case == status.Case {
				return logged.State
			}
		}
	}
	return status.State
}

// AwaitsReopening reports whether a recall is open only because its remedy is no longer in force. The log refuses
// further steps until the manufacturer reopens the recall.
func AwaitsReopening(loggedState, effectiveState string) bool {
	return loggedState == "remedied" && (effectiveState == "open" || effectiveState == "notified")
}

// RecallsToRemedy lists the open recalls, except those that a correction has removed from a visit. The argument is the
// leaf hash of the service.visit record.
func (h *History) RecallsToRemedy(visit string) []Recall {
	entry := h.Meaning.Effective.Entry(visit)
	return slices.DeleteFunc(h.OpenRecalls(), func(r Recall) bool {
		return entry != nil && !effective.ListsRecall(entry.Current, r.Campaign)
	})
}

// DescribeRecalls lists the open recalls. A description that cannot be fetched stays empty.
func (m *Model) DescribeRecalls(ctx context.Context, h *History) []Recall {
	recalls := h.OpenRecalls()
	for i := range recalls {
		r, body := &recalls[i], m.publishedRecall(ctx, recalls[i].Published)
		r.Component, r.Defect = body.Get("component").Str, body.Get("defect").Str
		r.Consequence, r.Remedy = body.Get("consequence").Str, body.Get("remedy").Str
		r.Safety = body.Get("safety").Int == 1
	}
	return recalls
}

func (m *Model) publishedRecall(ctx context.Context, leaf string) jcs.Value {
	if body, ok := m.cache.recalls.Load(leaf); ok {
		return body.(jcs.Value)
	}
	found, err := logclient.Call(ctx, m.cfg.Log, func(ctx context.Context, node *client.Client) ([]verify.Result, error) {
		return node.Records(ctx, leaf)
	})
	if err != nil || len(found) == 0 || found[0].Record == nil {
		return jcs.Value{}
	}
	m.cache.recalls.Store(leaf, found[0].Record.Body)
	return found[0].Record.Body
}

// OdometerUnit returns the unit to offer for a new reading. It ignores a change of unit that only one member has
// entered, because the next garage would otherwise confirm that change by default. Last must not be nil.
func (h *History) OdometerUnit() string {
	if h.Verdict == nil {
		return h.Last.Unit
	}
	return cmp.Or(h.Verdict.DashboardUnit, h.Last.Unit)
}

// Stolen reports whether the vehicle is currently recorded as stolen.
func (h *History) Stolen() bool {
	return h.Verdict != nil && slices.ContainsFunc(h.Verdict.Beside, func(b buyer.Beside) bool { return b.Code == "stolen" })
}

// Contradicts reports whether the reading with the given leaf hash conflicts with others.
func (h *History) Contradicts(leaf string) bool {
	return slices.ContainsFunc(h.Meaning.Judgement.Readings, func(r judge.Reading) bool {
		return r.Hash == leaf && (r.Named || r.BothSides)
	})
}

// TotalKM converts a value on the current odometer to the vehicle's total distance in kilometres, including the
// distance recorded by replaced odometers.
func (h *History) TotalKM(value int64, unit string) int64 {
	var offset int64
	for _, r := range h.Readings() {
		if r.Status == judge.Judged {
			offset = r.Offset()
		}
	}
	return judge.In("KMT", value*judge.Length(unit)+offset)
}

// StoredReading returns the latest reading that the desk has seen for a vehicle, or nil. It does not contact a node.
func StoredReading(tx *store.Tx, vin string) (*Reading, error) {
	s, err := loadSummary(tx, vin)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return nil, err
	}
	if s.readingUnit == "" {
		return nil, nil
	}
	return &Reading{Value: s.readingValue, Unit: s.readingUnit, At: time.UnixMilli(s.readingAt)}, nil
}
