package readmodel

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/answers"
	"github.com/milepost-log/milepost/verify/buyer"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/judge"
)

// History is a vehicle's records as a node reported them, with their interpretation.
// It is shared between requests and must not be modified.
type History struct {
	VIN     string
	Name    string        // make and model; empty if no record specifies them
	Last    *Reading      // latest uncontested reading; nil if there is none
	Recalls []string      // numbers of the open recall campaigns
	Verdict *buyer.Answer // nil if too little is disclosed to judge the mileage
	Partial bool          // true if the history has only the records that the member's own cases refer to

	Response *client.HistoryAnswer
	Results  []verify.Result // as logged
	InForce  []verify.Result // the current versions, without corrections and removed entries
	Meaning  *verify.Meaning

	narratives sync.Map // maps i18n.Language to func() Narrative
}

// Reading is an odometer reading.
type Reading struct {
	Value int64
	Unit  string // KMT or SMI
	At    time.Time
	By    string // legal name of the author; empty for the desk's own member
}

func (m *Model) interpret(ctx context.Context, vin string, response *client.HistoryAnswer) (*History, error) {
	meaning, results, err := response.Mean(0)
	if err != nil {
		return nil, err
	}
	h := &History{VIN: vin, Response: response, Results: results, Meaning: meaning}
	for i, result := range results {
		r := result.Record
		if r == nil {
			continue
		}
		author := m.cfg.Log.Member(ctx, r.Author)
		results[i].Author = &verify.Member{
			Name: author.Name, LegalName: author.LegalName, Kinds: author.Kinds, Country: author.Country,
		}
	}
	h.InForce = meaning.InForce(results)
	for _, result := range h.InForce {
		if r := result.Record; r != nil && r.Type == rectype.VehicleCreated && result.Subject == h.Subject() {
			h.Name = modelName(r.Body)
		}
	}
	h.Last = h.latestReading(m.cfg.Log.Name())
	for _, campaign := range cases.OpenRecalls(meaning.Cases) {
		h.Recalls = append(h.Recalls, strings.TrimPrefix(campaign, "campaign/"))
	}
	h.Verdict = response.BuyersAnswer(meaning, results, "")
	return h, nil
}

func modelName(created jcs.Value) string {
	return strings.TrimSpace(created.Get("make").Str + " " + created.Get("model").Str)
}

func (h *History) latestReading(host string) *Reading {
	for _, r := range slices.Backward(h.Readings()) {
		if r.Status != judge.Judged || r.Named {
			continue
		}
		latest := &Reading{Value: r.Effective.Value, Unit: r.Effective.Unit}
		if at, err := record.ParseTime(r.Effective.EventTime); err == nil {
			latest.At = at
		}
		if r.Author != host {
			latest.By = h.AuthorOf(r.Hash)
		}
		return latest
	}
	return nil
}

// Subject returns the name of the vehicle's main history on the log.
func (h *History) Subject() string { return record.VehicleSubject(h.VIN) }

// Title returns the make and model, or the VIN if they are unknown.
func (h *History) Title() string { return cmp.Or(h.Name, h.VIN) }

// Complete reports whether the member sees every record.
func (h *History) Complete() bool { return h.Response.Known != nil && !h.Partial }

// Find returns the record with the given leaf hash, or nil if it is absent or withheld.
func (h *History) Find(leaf string) *verify.Result {
	for i := range h.Results {
		if result := &h.Results[i]; result.Record != nil && verify.Hex(result.Hash) == leaf {
			return result
		}
	}
	return nil
}

// AuthorOf returns the legal name of a record's author, or "" if the record is not shown.
func (h *History) AuthorOf(leaf string) string {
	if result := h.Find(leaf); result != nil {
		return result.Author.LegalName
	}
	return ""
}

// Readings returns the odometer readings that have a value, oldest first.
func (h *History) Readings() []judge.Reading {
	readings := slices.DeleteFunc(slices.Clone(h.Meaning.Judgement.Readings), func(r judge.Reading) bool {
		return r.Entered.Unit == "" || r.Status == judge.Unreadable || r.Status == judge.NoOdometer
	})
	slices.SortStableFunc(readings, func(a, b judge.Reading) int {
		return cmp.Or(cmp.Compare(a.Seconds, b.Seconds), cmp.Compare(a.Segment, b.Segment), cmp.Compare(a.X, b.X))
	})
	return readings
}

// Covers returns the warranties that are in force.
func (h *History) Covers() []answers.Cover { return inForce(h.Meaning.Answers.Covers) }

func inForce(covers []answers.Cover) []answers.Cover {
	return slices.DeleteFunc(slices.Clone(covers), func(c answers.Cover) bool { return c.State != answers.CoverInForce })
}

// Ownership specifies when the current ownership of a vehicle began. It is zero if the owner has never changed.
type Ownership struct {
	LoggedAt time.Time // log time of the latest change of owner
	Since    time.Time // earliest time at which the current owner certainly owned the vehicle
}

// Ownership finds the latest change of owner. A withdrawn sale still counts, because withdrawal restores no access.
func (h *History) Ownership() (o Ownership) {
	for _, result := range h.Results {
		r := result.Record
		if r == nil || !answers.OtherOwner(r) {
			continue
		}
		since := r.EventTime.Add(time.Second)
		if r.Precision == "date" {
			since = r.EventTime.AddDate(0, 0, 1)
		}
		if since.After(o.Since) {
			o.Since = since
		}
		o.LoggedAt = time.UnixMilli(result.Time)
	}
	return o
}

// changedAt returns the best estimate of when the owner changed. The result is never later than the time at which
// the sale was logged.
func (o Ownership) changedAt() time.Time {
	if o.Since.Before(o.LoggedAt) {
		return o.Since
	}
	return o.LoggedAt
}
