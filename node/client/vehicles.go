package client

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/fleet"
)

// CasesAnswer lists the cases in which a member takes part, earliest deadline first.
type CasesAnswer struct {
	Size  uint64         `json:"size" doc:"size of the latest cosigned checkpoint"`
	AsOf  int64          `json:"as_of" doc:"ms since 1970 UTC"`
	Cases []cases.Status `json:"cases"`
	More  int            `json:"more,omitempty" doc:"number of cases on later pages"`
	Next  string         `json:"next,omitempty" doc:"cursor of the next page; absent on the last page"`
	// Makers is the input that cases.Status.Turn needs to determine who must act next.
	Makers map[string][]string `json:"makers,omitempty" doc:"members that act for the manufacturer, by the case's subject"`
}

// MaxFleet limits the number of vehicles per request.
const MaxFleet = 1000

// FleetRequest specifies the vehicles and the options (see fleet.Options) for a fleet report.
type FleetRequest struct {
	Vehicles []FleetVehicle `json:"vehicles"`
	From     string         `json:"from,omitempty" doc:"only visits completed on this day, YYYY-MM-DD, or later"`
	To       string         `json:"to,omitempty" doc:"only visits completed on this day or before"`
	Ahead    int            `json:"ahead_days,omitempty" doc:"include services and inspections due within this many days"`
	Lines    bool           `json:"lines,omitempty" doc:"include each line of each visit as well as the totals"`
}

// FleetVehicle is one vehicle in a FleetRequest.
type FleetVehicle struct {
	Label string `json:"label,omitempty" doc:"the caller's own name for the vehicle"`
	VIN   string `json:"vin"`
}

// GrantsAnswer lists a member's grants that are in force.
type GrantsAnswer struct {
	Size   uint64         `json:"size"`
	Grants []VehicleGrant `json:"grants" doc:"grants in force, sorted by VIN"`
	Next   string         `json:"next,omitempty" doc:"cursor of the next page; absent on the last page"`
}

// VehicleGrant is one grant on one vehicle.
type VehicleGrant struct {
	VIN string `json:"vin"`
	verify.Grant
}

// CasesPage returns one page of the cases in which the caller takes part. It selects the same cases as CasesAbout
// or, if vin is empty, as Cases.
func (c *Client) CasesPage(ctx context.Context, vin string, page Page) (*CasesAnswer, error) {
	query := page.query()
	if vin != "" {
		query.Set("vehicle", vin)
	}
	out := new(CasesAnswer)
	return out, c.getJSON(ctx, "/v1/cases?"+query.Encode(), out)
}

// CasesAbout lists all of a vehicle's cases in which the caller takes part, including those that ended less than a
// month ago.
func (c *Client) CasesAbout(ctx context.Context, vin string) (*CasesAnswer, error) {
	all := &CasesAnswer{Cases: []cases.Status{}, Makers: map[string][]string{}}
	// Skip duplicates, because a case appears on a second page if its deadline is extended between two requests.
	seen := map[string]bool{}
	return all, c.eachPage(func(page Page) (string, error) {
		out, err := c.CasesPage(ctx, vin, page)
		if err != nil {
			return "", err
		}
		all.Size, all.AsOf, all.More = out.Size, out.AsOf, out.More
		maps.Copy(all.Makers, out.Makers)
		for _, status := range out.Cases {
			if !seen[status.Case] {
				seen[status.Case] = true
				all.Cases = append(all.Cases, status)
			}
		}
		return out.Next, nil
	})
}

// Cases lists all open cases in which the caller takes part. The result's More field is zero unless the node runs a
// version without pagination.
func (c *Client) Cases(ctx context.Context) (*CasesAnswer, error) { return c.CasesAbout(ctx, "") }

// Fleet fetches a fleet report, which excludes costs.
func (c *Client) Fleet(ctx context.Context, q FleetRequest) (*fleet.Report, error) {
	body, err := json.Marshal(q)
	if err != nil {
		return nil, err
	}
	data, err := c.Do(ctx, http.MethodPost, "/v1/fleet", http.Header{"Content-Type": {"application/json"}}, body)
	if err != nil {
		return nil, err
	}
	out := new(fleet.Report)
	if err := json.Unmarshal(data, out); err != nil {
		return nil, fault.New("unexpected", c.Address, "cannot parse the node's response").Because(err)
	}
	return out, nil
}

// Grants lists the valid grants that the client's member has received.
func (c *Client) Grants(ctx context.Context) (*GrantsAnswer, error) {
	all := &GrantsAnswer{Grants: []VehicleGrant{}}
	return all, c.eachPage(func(page Page) (string, error) {
		var out GrantsAnswer
		err := c.getJSON(ctx, "/v1/grants?"+page.query().Encode(), &out)
		all.Size, all.Grants = out.Size, append(all.Grants, out.Grants...)
		return out.Next, err
	})
}
