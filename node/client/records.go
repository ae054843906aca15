package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/verify"
)

// ParseNotes strictly parses {"notes":["...", ...]}, the format of bulk submissions and genesis files.
func ParseNotes(data []byte) (notes [][]byte, err error) {
	bad := func(why string) ([][]byte, error) {
		return nil, fault.New("json_form", "", "not {\"notes\":[...]}: "+why)
	}
	if !utf8.Valid(data) {
		return bad("the text is not UTF-8")
	}
	d := json.NewDecoder(bytes.NewReader(data))
	for _, want := range []json.Token{json.Delim('{'), "notes", json.Delim('[')} {
		if t, err := d.Token(); err != nil || t != want {
			return bad(fmt.Sprintf("%v is expected at byte %d", want, d.InputOffset()))
		}
	}
	for d.More() {
		t, err := d.Token()
		s, ok := t.(string)
		if err != nil || !ok {
			return bad(fmt.Sprintf("a string is expected at byte %d", d.InputOffset()))
		}
		notes = append(notes, []byte(s))
	}
	for _, want := range []json.Token{json.Delim(']'), json.Delim('}')} {
		if t, err := d.Token(); err != nil || t != want {
			return bad(fmt.Sprintf("%v is expected at byte %d", want, d.InputOffset()))
		}
	}
	if _, err := d.Token(); err != io.EOF {
		return bad("unexpected data after the object")
	}
	return notes, nil
}

// CheckAnswer predicts the outcome of a submission.
type CheckAnswer struct {
	Records []CheckedRecord `json:"records"`
	Size    uint64          `json:"size"` // tree size used for the check
}

// CheckedRecord is the prediction for one record.
type CheckedRecord struct {
	Status   string     `json:"status"` // acceptable, present or refused
	Error    *ErrorBody `json:"error,omitempty"`
	Warnings []Warning  `json:"warnings,omitempty"`
}

// Warning points out a possible entry error. It does not prevent submission.
type Warning struct {
	Code       string `json:"code"`
	Text       string `json:"text"`
	Suggestion string `json:"suggestion,omitempty"`

	SuggestedValue int64  `json:"suggested_value,omitempty" doc:"the suggested mileage as a number"`
	SuggestedUnit  string `json:"suggested_unit,omitempty" doc:"its unit: KMT or SMI"`
}

// OwnRequest names vehicles, as VINs or short/NUMBER.
type OwnRequest struct {
	Vehicles []string `json:"vehicles" doc:"VINs, at most 1,000"`
}

// OwnAnswer holds the caller's own records for the requested vehicles. It may cover only the start of the list.
type OwnAnswer struct {
	Vehicles int         `json:"vehicles" doc:"number of vehicles covered, from the start of the list; request the rest again"`
	Records  []OwnRecord `json:"records" doc:"records from the vehicle histories, in log order"`

	// Shared is nil only if the node runs a previous version. Current nodes always send a list, even if it is empty.
	Shared    []string         `json:"shared" doc:"the vehicles whose histories also have records of other members"`
	ShareUsed map[string]int64 `json:"share_used,omitempty" doc:"by vehicle: bytes used of the caller's share of a long history"`
}

// OwnRecord is one of the caller's records.
type OwnRecord struct {
	Vehicle   string          `json:"vehicle"`
	Index     uint64          `json:"index"`
	LeafHash  string          `json:"leaf_hash"`
	ID        string          `json:"id"`
	Type      string          `json:"type"`
	EventTime string          `json:"event_time"`
	Precision string          `json:"event_precision,omitempty"`
	Time      int64           `json:"time,omitempty" doc:"log time, ms since 1970 UTC"`
	Body      json.RawMessage `json:"body"`
}

// Refused returns the number of refused records.
func (a *SubmitAnswer) Refused() (count int) {
	for i := range a.Records {
		if a.Records[i].Error != nil {
			count++
		}
	}
	return count
}

// RecordAnswer is the outcome for one submitted record.
type RecordAnswer struct {
	Status   string     `json:"status"` // accepted, present or refused
	Index    *uint64    `json:"index,omitempty"`
	LeafHash string     `json:"leaf_hash,omitempty"`
	Error    *ErrorBody `json:"error,omitempty"`
	// Ended lists the grants that this record ended by changing the vehicle's owner.
	Ended []verify.Grant `json:"ended_grants,omitempty" doc:"previous owners' and buyers' grants that this record ended"`
}

// Limits per request.
const (
	MaxNotes       = 2000 // records in a submission
	MaxOwnVehicles = 1000 // vehicles in an OwnRequest
	MaxCheck       = 64   // records in a client's pre-submission check
)

// SubmitAnswer is the response to a submission.
type SubmitAnswer struct {
	Records    []RecordAnswer `json:"records"`
	Size       uint64         `json:"size"`       // size of a cosigned tree that covers the accepted records
	Checkpoint string         `json:"checkpoint"` // checkpoint text; /checkpoint serves it with signatures
}

// ErrorBody is the JSON format of every error.
type ErrorBody struct {
	Code  string `json:"code"`
	Error string `json:"error"`
	Hint  string `json:"hint,omitempty"`
}

// bulkBody encodes notes as {"notes":[...]}.
func bulkBody(notes [][]byte) []byte {
	var in NotesJSON
	for _, n := range notes {
		in.Notes = append(in.Notes, string(n))
	}
	body, _ := json.Marshal(in) // encoding strings cannot fail
	return body
}

type NotesJSON struct {
	Notes []string `json:"notes"`
}

// Record fetches a record or its receipt, and checks that it matches the leaf hash. It does not verify signatures.
func (c *Client) Record(ctx context.Context, leafHash [32]byte, receipt bool) ([]byte, error) {
	path := "/v1/records/" + verify.Hex(leafHash)
	if receipt {
		path += "/receipt"
	}
	answer, err := c.Get(ctx, path)
	if err == nil && !matchesLeaf(leafHash, answer, receipt) {
		err = fault.New("unexpected", c.Address, "the node's response does not match the requested record")
	}
	return answer, err
}

// matchesLeaf reports whether a record or receipt belongs to a leaf hash.
func matchesLeaf(leafHash [32]byte, answer []byte, receipt bool) bool {
	if !receipt {
		return verify.LeafHash(answer) == leafHash
	}
	p, err := verify.ParseTLogProof(answer)
	if err == nil {
		_, err = p.CheckInclusion(leafHash)
	}
	return err == nil
}
