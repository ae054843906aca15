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

// ParseNotes reads {"notes":["...", ...]}, the form of a bulk submission and
// of a founding file, with nothing else in it or after it.
func ParseNotes(data []byte) (notes [][]byte, err error) {
	bad := func(why string) ([][]byte, error) {
		return nil, fault.New("json_form", "", "not {\"notes\":[...]}: "+why)
	}
	if !utf8.Valid(data) {
		return bad("it is not UTF-8")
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
		return bad("bytes follow it")
	}
	return notes, nil
}

// CheckAnswer says what would become of records if they were sent now.
type CheckAnswer struct {
	Records []CheckedRecord `json:"records"`
	Size    uint64          `json:"size"` // of the cosigned tree that was looked at
}

// CheckedRecord is the answer for one record.
type CheckedRecord struct {
	Status   string     `json:"status"` // acceptable, present or refused
	Error    *ErrorBody `json:"error,omitempty"`
	Warnings []Warning  `json:"warnings,omitempty"`
}

// Warning is what its author should look at before sending a record. It
// blocks nothing.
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

// OwnAnswer has the caller's own records of the first vehicles that were asked
// about.
type OwnAnswer struct {
	Vehicles int         `json:"vehicles" doc:"how many of the vehicles it is about, from the first on: ask again for the others"`
	Records  []OwnRecord `json:"records" doc:"those of the vehicles' own histories, in the order of the log"`

	// Shared is nil in the response of a previous version, and otherwise at least empty.
	Shared    []string         `json:"shared" doc:"the vehicles whose histories also have records of other members"`
	ShareUsed map[string]int64 `json:"share_used,omitempty" doc:"by vehicle: bytes used of the caller's share of a long history"`
}

// OwnRecord is one of them.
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

// Refused counts the records of an answer that were.
func (a *SubmitAnswer) Refused() (count int) {
	for i := range a.Records {
		if a.Records[i].Error != nil {
			count++
		}
	}
	return count
}

// RecordAnswer is what a node says of one submitted record.
type RecordAnswer struct {
	Status   string     `json:"status"` // accepted, present or refused
	Index    *uint64    `json:"index,omitempty"`
	LeafHash string     `json:"leaf_hash,omitempty"`
	Error    *ErrorBody `json:"error,omitempty"`
	// Ended are the grants that ended with a record, since the vehicle has
	// another owner.
	Ended []verify.Grant `json:"ended_grants,omitempty" doc:"grants to read the vehicle that ended with it, of owners and buyers of before"`
}

// How many records one request takes.
const (
	MaxNotes       = 2000 // of a submission
	MaxOwnVehicles = 1000 // that one OwnRequest may name
	MaxCheck       = 64   // that a node is asked about beforehand
)

// SubmitAnswer is the answer to a submission.
type SubmitAnswer struct {
	Records    []RecordAnswer `json:"records"`
	Size       uint64         `json:"size"`       // size of a cosigned tree that covers all that were accepted
	Checkpoint string         `json:"checkpoint"` // its three lines; signed at /checkpoint
}

// ErrorBody is the one shape of errors.
type ErrorBody struct {
	Code  string `json:"code"`
	Error string `json:"error"`
	Hint  string `json:"hint,omitempty"`
}

// bulkBody is {"notes":[...]}.
func bulkBody(notes [][]byte) []byte {
	var in NotesJSON
	for _, n := range notes {
		in.Notes = append(in.Notes, string(n))
	}
	body, _ := json.Marshal(in) // strings always can
	return body
}

type NotesJSON struct {
	Notes []string `json:"notes"`
}

// Record fetches the record of a leaf hash, or its receipt. The answer is of that
// record; whose signatures stand below it, a policy tells.
func (c *Client) Record(ctx context.Context, leafHash [32]byte, receipt bool) ([]byte, error) {
	path := "/v1/records/" + verify.Hex(leafHash)
	if receipt {
		path += "/receipt"
	}
	answer, err := c.Get(ctx, path)
	if err == nil && !isOf(leafHash, answer, receipt) {
		err = fault.New("unexpected", c.Address, "the node's answer is about something else than this record")
	}
	return answer, err
}

// isOf reports whether an answer is the record of a leaf hash, or a receipt of it.
func isOf(leafHash [32]byte, answer []byte, receipt bool) bool {
	if !receipt {
		return verify.LeafHash(answer) == leafHash
	}
	p, err := verify.ParseTLogProof(answer)
	if err == nil {
		_, err = p.CheckInclusion(leafHash)
	}
	return err == nil
}
