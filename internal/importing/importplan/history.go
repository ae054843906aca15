package importplan

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/effective"
	"github.com/milepost-log/milepost/internal/recbody"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify/judge"
)

// history holds the importing member's own records of one vehicle.
type history struct {
	vin       record.VIN
	shared    bool  // other members may have records of the vehicle too
	hasCases  bool  // a correction or dispute may affect how the readings are judged
	shareUsed int64 // bytes that the member has used of its quota for this history

	entries  []judge.Entry
	readings map[string]*reading // each reading is indexed by both record ID and leaf hash
	byDay    map[int64][]*reading
	byValue  map[int64]*reading   // maps a mileage to the last reading logged with it
	visits   map[string][]*visit  // keyed by normalised order number
	visitIDs map[string]bool      // record IDs of the visits
	claims   map[string]jcs.Value // maps a record's leaf hash to the values that a correction proposes for it
}

// reading is an odometer reading on the log.
type reading struct {
	LoggedReading
	at              moment
	purpose, source string
	inFile          bool // a row of the file matches this reading
}

func newHistory(vin record.VIN) *history {
	return &history{
		vin: vin, readings: map[string]*reading{}, byDay: map[int64][]*reading{}, visits: map[string][]*visit{},
		byValue: map[int64]*reading{}, visitIDs: map[string]bool{}, claims: map[string]jcs.Value{},
	}
}

func (h *history) add(own client.OwnRecord, member string) error {
	body, bodyErr := jcs.Read(own.Body)
	eventTime, timeErr := record.ParseTime(own.EventTime)
	if err := cmp.Or(bodyErr, timeErr); err != nil {
		return fault.New("unexpected", string(h.vin), "the node returned a malformed record").Because(err)
	}
	at := moment{eventTime}
	if effective.IsStandIn(own.Type, body) {
		h.addStandIn(own.LeafHash, at)
		return nil
	}
	h.entries = append(h.entries, judge.Entry{Index: own.Index, Time: own.Time, Hash: own.LeafHash, Record: &record.Record{
		Author: member, ID: own.ID, Type: own.Type, Def: record.Lookup(own.Type), Body: body,
		Subjects: []string{record.VehicleSubject(own.Vehicle)}, EventTime: eventTime, Precision: own.Precision,
	}})
	switch own.Type {
	case rectype.OdometerReading, rectype.OdometerReading2:
		logged := recbody.ReadingOf(body)
		r := &reading{
			LoggedReading: LoggedReading{own.LeafHash, logged.Value, logged.Unit},
			at:            at, purpose: logged.Purpose, source: logged.Source,
		}
		h.readings[own.ID], h.readings[own.LeafHash], h.byValue[r.Value] = r, r, r
		h.byDay[at.day()] = append(h.byDay[at.day()], r)
	case rectype.ServiceVisit:
		number := normaliseNumber(body.Get("order_no").Str)
		h.visits[number] = append(h.visits[number], newVisit(own.ID, at, body))
		h.visitIDs[own.ID] = true
	case rectype.CorrectionRequested:
		h.claims[body.Get("target").Str] = body.Get("claim")
	case rectype.CorrectionAmended:
		h.claims[body.Get("target").Str] = body.Get("replacement")
	}
	class, _, _ := strings.Cut(own.Type, ".")
	h.hasCases = h.hasCases || class == "correction" || class == "dispute" || class == "record"
	return nil
}

// addStandIn lets a stand-in's hash find its reading. The list of own records omits the reference, but an import gives
// both records the same time, and other programs write the stand-in during the same visit.
func (h *history) addStandIn(hash string, at moment) {
	for _, r := range h.around(at) {
		if r.Value > record.MaxOdometer && (h.readings[hash] == nil || r.at.Equal(at.Time)) {
			h.readings[hash] = r
		}
	}
}

// around returns the readings from the given day and the two adjacent days, to allow for any difference in time
// zone.
func (h *history) around(at moment) []*reading {
	day := at.day()
	return slices.Concat(h.byDay[day], h.byDay[day-1], h.byDay[day+1])
}

// historyReader fetches histories in batches.
type historyReader struct {
	log         Log // nil if every history is to be treated as empty
	member      string
	unsupported bool // the node is too old to list a member's records
}

// each passes the history of each vehicle to the callback, in order.
func (r *historyReader) each(ctx context.Context, vins []record.VIN, visit func(*history) error) error {
	for len(vins) > 0 {
		answer, err := r.fetch(ctx, vins[:min(len(vins), client.MaxOwnVehicles)])
		if err != nil {
			return err
		}
		records := map[string][]client.OwnRecord{}
		for _, own := range answer.Records {
			records[own.Vehicle] = append(records[own.Vehicle], own)
		}
		for _, vin := range vins[:answer.Vehicles] {
			h := newHistory(vin)
			h.shared = answer.Shared == nil || slices.Contains(answer.Shared, string(vin))
			h.shareUsed = answer.ShareUsed[string(vin)]
			for _, own := range records[string(vin)] {
				if err := h.add(own, r.member); err != nil {
					return err
				}
			}
			if err := cmp.Or(visit(h), ctx.Err()); err != nil {
				return err
			}
		}
		vins = vins[answer.Vehicles:]
	}
	return nil
}

func (r *historyReader) fetch(ctx context.Context, vins []record.VIN) (answer *client.OwnAnswer, err error) {
	if r.log != nil && !r.unsupported {
		names := make([]string, len(vins))
		for i, vin := range vins {
			names[i] = string(vin)
		}
		err = client.Again(ctx, func() error {
			answer, err = r.log.Own(ctx, names...)
			return err
		})
		if r.unsupported = fault.Code(err) == "not_found" || fault.Code(err) == "method"; !r.unsupported {
			return answer, err
		}
	}
	return &client.OwnAnswer{Vehicles: len(vins), Shared: []string{}}, nil
}
