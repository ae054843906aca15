package client

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"

	"github.com/milepost-log/milepost/certs/fault"
)

// CursorNow starts the change feed at the node's latest checkpoint instead of at the beginning of the log.
const CursorNow = "now"

// Kinds of Change. Clients should ignore kinds that they do not know.
const (
	// ChangeRecords reports a new record in the subject's history.
	ChangeRecords = "records"
	// ChangeErased reports that a document or committed value was erased. Clients must delete their copies.
	ChangeErased = "erased"
	// ChangeRights reports that the caller's rights to a vehicle may have changed; see Client.Rights.
	ChangeRights = "rights"
)

// Change is one entry of the change feed. It never includes a record's content.
type Change struct {
	Index   uint64 `json:"index" doc:"log index of the record that caused the change"`
	Subject string `json:"subject"`
	Kind    string `json:"kind" doc:"records, erased or rights"`
	Record  string `json:"record,omitempty" doc:"for erased: leaf hash of the record that names the document, in hex"`
	Digest  string `json:"digest,omitempty" doc:"for erased: digest of the document, in hex"`
}

// ChangesAnswer is one page of the change feed.
type ChangesAnswer struct {
	Size    uint64   `json:"size" doc:"tree size of the node's latest cosigned checkpoint"`
	Changes []Change `json:"changes" doc:"in log order; may be empty even if more is true"`
	Next    string   `json:"next" doc:"cursor for the next request, valid on every node of this log"`
	More    bool     `json:"more" doc:"true if the page ends before the checkpoint"`
}

// Changes returns the next page of changes to the subjects that the caller may read. The error code cursor_foreign
// means that the cursor belongs to another log, which happens after a recovery. The code "behind" means that the
// node has not reached the cursor's position yet.
func (c *Client) Changes(ctx context.Context, page Page) (*ChangesAnswer, error) {
	out := new(ChangesAnswer)
	return out, c.getJSON(ctx, "/v1/changes?"+page.query().Encode(), out)
}

// RightsRequest lists the vehicles whose read rights the caller wants to check.
type RightsRequest struct {
	Vehicles []string `json:"vehicles" doc:"1 to 1,000 VINs"`
}

// RightsAnswer holds the caller's current rights to the requested vehicles.
type RightsAnswer struct {
	Size     uint64          `json:"size"`
	Vehicles []VehicleRights `json:"vehicles" doc:"in the order of the request"`
}

// VehicleRights specifies which of a vehicle's histories the caller may read, in full or in part.
type VehicleRights struct {
	VIN      string `json:"vin"`
	History  bool   `json:"history" doc:"the caller may read vehicle/VIN"`
	Workshop bool   `json:"workshop" doc:"the caller may read workshop/VIN"`
	Access   bool   `json:"access" doc:"the caller may read access/VIN"`
	Cases    bool   `json:"cases" doc:"the caller takes part in a case that is open or ended less than a month ago"`
	Until    int64  `json:"until,omitempty" doc:"next expiry of one of the caller's grants or cases, in ms since 1970 UTC"`
}

// Rights returns the caller's current read rights for any number of vehicles. It fetches no records, so no read is
// logged. A client that caches histories should call Rights regularly, because a right can expire without a new
// record.
func (c *Client) Rights(ctx context.Context, vins ...string) ([]VehicleRights, error) {
	var all []VehicleRights
	for batch := range slices.Chunk(vins, MaxFleet) {
		body, err := json.Marshal(RightsRequest{Vehicles: batch})
		if err != nil {
			return nil, err
		}
		data, err := c.Do(ctx, http.MethodPost, "/v1/rights", http.Header{"Content-Type": {"application/json"}}, body)
		if err != nil {
			return nil, err
		}
		var out RightsAnswer
		if err := json.Unmarshal(data, &out); err != nil || len(out.Vehicles) != len(batch) {
			return nil, fault.New("unexpected", c.Address, "the node's response does not list the requested vehicles")
		}
		all = append(all, out.Vehicles...)
	}
	return all, nil
}
