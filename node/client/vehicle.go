package client

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/form"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
	"github.com/milepost-log/milepost/verify/fleet"
)

// History fetches a subject's records, and also returns the raw response.
func (c *Client) History(ctx context.Context, subject string, query url.Values) (*HistoryAnswer, []byte, error) {
	path := HistoryPath(subject)
	if len(query) > 0 {
		path += "?" + query.Encode()
	}
	data, err := c.Get(ctx, path)
	if err != nil {
		return nil, nil, err
	}
	h := new(HistoryAnswer)
	if err := json.Unmarshal(data, h); err != nil {
		return nil, nil, fault.New("unexpected", c.Address, "the node's response is not a valid history").Because(err)
	}
	return h, data, nil
}

// Vehicle holds a vehicle's records and cases, as reported by a node.
type Vehicle struct {
	Answer  *HistoryAnswer // Answer.Known is set unless the Vehicle came from OwnVehicle
	Results []verify.Result
}

// withWorkshop requests the workshop history in addition to the vehicle history.
var withWorkshop = url.Values{"with": {"workshop"}}

// Vehicle fetches the records and cases that the caller may read. A member without access to the history gets only
// the cases in which it takes part.
func (c *Client) Vehicle(ctx context.Context, subject, member string) (*Vehicle, error) {
	answer, _, err := c.History(ctx, subject, withWorkshop)
	if code := fault.Code(err); code == "no_access" || code == "grant_scope" { // retry without the workshop history
		answer, _, err = c.History(ctx, subject, nil)
	}
	if err == nil && answer.Known == nil {
		err = fault.New("no_access", subject, "some records are hidden from this reader, so the vehicle's cases cannot be determined").
			WithHint("use a member or a grant that may read the whole history")
	}
	if fleet.MayRefuse(fault.Code(err)) && member != "" {
		if own, failed := c.ownCases(ctx, subject); failed != nil || own != nil {
			return own, failed
		}
	}
	if err != nil {
		return nil, err
	}
	results, err := answer.Results()
	return &Vehicle{answer, results}, err
}

// ownCases fetches a vehicle's cases in which the caller takes part, together with the records that those cases
// concern. It returns nil if there are no such cases.
func (c *Client) ownCases(ctx context.Context, subject string) (*Vehicle, error) {
	own, err := c.CasesAbout(ctx, strings.TrimPrefix(subject, "vehicle/"))
	if err != nil || len(own.Cases) == 0 {
		return nil, err
	}
	h := &Vehicle{Answer: &HistoryAnswer{Subject: subject, Size: own.Size, Known: &KnownAnswer{AsOf: own.AsOf, Cases: own.Cases, Makers: own.Makers[own.Cases[0].Subject]}}}
	var about []string
	for _, k := range own.Cases {
		about = append(about, k.Targets...)
	}
	slices.Sort(about)
	h.Answer.Entries, h.Results, err = c.records(ctx, slices.Compact(about))
	return h, err
}

// Records fetches records by leaf hash. Records that the caller may not see are marked as withheld.
func (c *Client) Records(ctx context.Context, hashes ...string) ([]verify.Result, error) {
	_, results, err := c.records(ctx, hashes)
	return results, err
}

func (c *Client) records(ctx context.Context, hashes []string) (entries []HistoryEntry, results []verify.Result, err error) {
	for _, hash := range hashes {
		note, err := c.Get(ctx, "/v1/records/"+hash)
		if err != nil && !fleet.MayRefuse(fault.Code(err)) {
			return nil, nil, err
		}
		entries = append(entries, HistoryEntry{LeafHash: hash, Note: string(note)})
	}
	results, err = (&HistoryAnswer{Entries: entries}).Results()
	return entries, results, err
}

// Case finds a case by its ID or a prefix of it.
func (h *Vehicle) Case(id string) (*cases.Status, error) {
	id = strings.ToLower(id)
	if !record.IsShortHash(id) && (len(id) != 64 || strings.Trim(id, "0123456789abcdef") != "") {
		return nil, fault.New("usage", "--case", fmt.Sprintf("the id of a case is 64 hexadecimal digits, or at least the first %d of them", record.MinShortHash)).
			WithHint(h.listHint())
	}
	var ids []string
	for _, k := range h.Answer.Known.Cases {
		ids = append(ids, k.Case)
	}
	switch found := record.BeginWith(id, ids); len(found) {
	case 0:
		return nil, fault.New("case_unknown", "--case", fmt.Sprintf("no case of %s begins with %s", h.Answer.Subject, id)).WithHint(h.listHint())
	case 1:
		return &h.Answer.Known.Cases[slices.Index(ids, found[0])], nil
	default:
		return nil, fault.New("usage", "--case", "several cases begin with "+id).WithHint("give more digits: " + found[0] + " or " + found[1])
	}
}

func (h *Vehicle) listHint() string {
	ids := []string{}
	for _, k := range h.Answer.Known.Cases {
		ids = append(ids, record.ShortHash(k.Case))
	}
	if len(ids) == 0 {
		return "there is no case about this vehicle; is it the right VIN?"
	}
	return "`milepost case list VIN` shows them: " + strings.Join(ids, ", ")
}

// Whole expands an abbreviated record reference to a full leaf hash. The reference is either a hash prefix or
// form.Newest, which selects the vehicle's newest reading. Other values are returned unchanged.
func (h *Vehicle) Whole(at, hash string) (string, error) {
	if hash == form.Newest {
		if r := h.Newest(); r != nil {
			return verify.Hex(r.Hash), nil
		}
		return "", fault.New("reference", at, "this vehicle has no reading yet").WithHint("enter one first: milepost record new odometer.reading")
	}
	if !record.IsShortHash(hash) {
		return hash, nil
	}
	var among []string
	for _, e := range h.Answer.Entries {
		among = append(among, e.LeafHash)
	}
	return record.WholeHash(at, hash, among)
}

// Newest returns the most recent visible odometer reading in force, or nil.
func (h *Vehicle) Newest() (found *record.Record) {
	m, _, _ := h.Answer.Mean(0) // if the history cannot be assessed, m is nil and every record counts
	for _, r := range m.InForce(h.Results) {
		if r.Record != nil && rectype.IsReading(r.Record.Type) && r.Record.Vehicle() == h.Answer.Subject && (found == nil || !r.Record.EventTime.Before(found.EventTime)) {
			found = r.Record
		}
	}
	return found
}

// Entry describes the record that has the given leaf hash, for use in a message.
func (h *Vehicle) Entry(hash string) string {
	for _, r := range h.Results {
		if verify.Hex(r.Hash) == hash && r.Record != nil {
			return fmt.Sprintf(", its newest record: %s by %s", r.Record.Type, r.Record.Author)
		}
	}
	return ""
}

// OwnVehicle returns a history that contains only the caller's own records, or nil if there are none.
func (c *Client) OwnVehicle(ctx context.Context, subject, member string) *Vehicle {
	ans, err := c.Own(ctx, strings.TrimPrefix(subject, record.VehicleSubject("")))
	if err != nil || len(ans.Records) == 0 {
		return nil
	}
	h := &Vehicle{Answer: &HistoryAnswer{Subject: subject}}
	for _, o := range ans.Records {
		hash, err := hex.DecodeString(o.LeafHash)
		body, berr := jcs.Read(o.Body)
		if err != nil || berr != nil || len(hash) != 32 {
			return nil
		}
		r := &record.Record{Type: o.Type, Def: record.Lookup(o.Type), Author: member, Subjects: []string{subject}, Body: body, Hash: [32]byte(hash)}
		r.EventTime, _ = record.ParseTime(o.EventTime)
		h.Answer.Entries = append(h.Answer.Entries, HistoryEntry{Index: o.Index, LeafHash: o.LeafHash})
		h.Results = append(h.Results, verify.Result{Record: r})
	}
	return h
}
