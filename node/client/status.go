package client

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/setback"
)

// Status fetches the node's status.
func (c *Client) Status(ctx context.Context) (*Status, error) {
	data, err := c.Get(ctx, "/v1/status")
	if err != nil {
		return nil, err
	}
	s := new(Status)
	return s, json.Unmarshal(data, s)
}

// Refusal summarises invalid messages from a peer. Either the peer is dishonest, or one of the two nodes has lost
// data.
type Refusal struct {
	Node  string    `json:"node" doc:"the peer's ID"`
	Since string    `json:"since" doc:"time of the first refusal"`
	Last  string    `json:"last" doc:"time of the latest refusal"`
	Count uint64    `json:"count" doc:"number of refusals"`
	Size  uint64    `json:"size,omitempty" doc:"size of the checkpoint in the latest refusal"`
	Error ErrorBody `json:"error" doc:"the latest error"`
}

// Grave reports whether the refused messages indicate a dishonest peer. Some refusals are harmless. For example, a
// machine that wakes from sleep receives a backlog of requests with stale checkpoints.
func (r Refusal) Grave() bool {
	if r.Error.Code == "overloaded" {
		return r.Count >= floodCount
	}
	return slices.Contains([]string{"root_mismatch", "contradiction", "cosignature", "cosigner_bad", "cosigner_twice", "log_key_bad", "log_key_missing",
		"log_unknown", "consistency", "request_form", "unexpected", "newer_needed", "ledger_entry", "ledger_rewrite"}, r.Error.Code)
}

// floodCount is how many of a peer's requests must exceed the concurrency limit before Grave treats them as a flood.
const floodCount = 100

// Status is a node's report on itself and its peers.
type Status struct {
	Node      string       `json:"node" doc:"this node's ID"`
	Origin    string       `json:"origin" doc:"the log's origin"`
	Role      string       `json:"role" doc:"leader, follower, candidate, observer (a node without a vote) or stopped"`
	Leader    string       `json:"leader" doc:"the leader's ID; empty if there is none"`
	Term      uint64       `json:"term" doc:"the Raft term"`
	Applied   uint64       `json:"applied" doc:"latest ledger entry applied to the tree"`
	TreeSize  uint64       `json:"tree_size" doc:"leaves in this node's tree"`
	Root      string       `json:"root" doc:"root hash of the tree, in hex; empty for an empty tree"`
	Cosigned  uint64       `json:"cosigned" doc:"size of the latest checkpoint that this node cosigned; 0 if none"`
	Published uint64       `json:"published" doc:"size of the latest checkpoint with a quorum"`
	AsOf      string       `json:"as_of" doc:"the quorum's timestamp for that checkpoint"`
	Quorum    int          `json:"quorum" doc:"cosignatures that the current policy requires"`
	Cosigners int          `json:"cosigners" doc:"number of cosigners in the policy"`
	Tolerates int          `json:"tolerates" doc:"number of dishonest nodes that the policy tolerates"`
	Time      string       `json:"time" doc:"the node's clock"`
	Version   string       `json:"version" doc:"the node's software version"`
	Level     int64        `json:"feature_level" doc:"the log's feature level"`
	Supports  int64        `json:"feature_level_max" doc:"highest feature level that the node supports"`
	Disk      Disk         `json:"disk" doc:"disk space, in bytes"`
	NotReady  []ErrorBody  `json:"not_ready" doc:"reasons why the node cannot accept records; empty if it can"`
	Silent    []Silence    `json:"silent" doc:"on the leader: peers that did not cosign when last asked"`
	Refused   []Refusal    `json:"refused" doc:"invalid messages from peers since startup, by peer and error code"`
	Peers     []PeerStatus `json:"peers" doc:"the other nodes"`
	Warnings  []ErrorBody  `json:"warnings,omitempty" doc:"problems that need attention but do not block records"`

	Extensions    []string `json:"extensions,omitempty" doc:"supported record types that no feature level implies"`
	SubmissionKey bool     `json:"submission_key,omitempty" doc:"whether the node holds the key that identifies the log to outside witnesses"`
}

// PeerStatus is a node's view of one peer.
type PeerStatus struct {
	Node    string `json:"node" doc:"the peer's ID"`
	Address string `json:"address" doc:"the address that this node uses for the peer"`
	Votes   bool   `json:"votes" doc:"whether the peer is a Raft voter"`
	*Sighting
}

// Sighting is the result of the latest poll of a peer.
type Sighting struct {
	Seen     string     `json:"seen" doc:"time of the last response, or empty; this and the following fields appear after the first poll"`
	Error    *ErrorBody `json:"error,omitempty" doc:"why the latest poll failed"`
	TreeSize uint64     `json:"tree_size" doc:"leaves in the peer's tree"`
	Behind   uint64     `json:"behind" doc:"leaves by which the peer trailed this node"`
	Ahead    float64    `json:"clock_ahead" doc:"seconds by which the peer's clock is ahead; negative if it is behind"`
	Version  string     `json:"version" doc:"the peer's software version"`
	Supports int64      `json:"feature_level_max" doc:"highest feature level that the peer supports"`
	Ready    bool       `json:"ready" doc:"whether the peer accepts records"`
}

// Silence explains why a node did not cosign.
type Silence struct {
	Node  string    `json:"node" doc:"the peer's ID"`
	Since string    `json:"since" doc:"when the peer stopped cosigning"`
	Size  uint64    `json:"size" doc:"size of the checkpoint in the latest request"`
	Error ErrorBody `json:"error" doc:"why the request failed"`
}

// Disk reports the space available to a node's data directory, in bytes.
type Disk struct {
	Free  uint64 `json:"free" doc:"space available to the node, excluding the system's reserve"`
	Size  uint64 `json:"size" doc:"size of the data directory's file system; 0 if unknown"`
	Used  uint64 `json:"used" doc:"space used by the node's databases"`
	Least uint64 `json:"least" doc:"free space required to accept records; 0 for no minimum"`
	Short bool   `json:"short" doc:"whether the node refuses records for lack of space"`

	Files map[string]uint64 `json:"-"` // database sizes by file name; not sent to clients
}

func ParseStatus(data []byte) (*Status, error) {
	s := new(Status)
	return s, json.Unmarshal(data, s)
}

// Ahead measures how far the node's clock is ahead of the caller's, to within half the round-trip time.
func (c *Client) Ahead(ctx context.Context, now func() time.Time) (time.Duration, error) {
	before := now()
	data, err := c.Get(ctx, "/v1/time")
	if err != nil {
		return 0, err
	}
	after := now()
	t, err := time.Parse(time.RFC3339Nano, strings.TrimSpace(string(data)))
	if err != nil {
		return 0, fault.New("unexpected", c.Address, "the node's response is not a valid time").Because(err)
	}
	return t.Sub(before.Add(after.Sub(before) / 2)), nil
}

// Reach fetches the node's ledger position. The second result is true if the node's version is too old to report it.
func (c *Client) Reach(ctx context.Context) (r *setback.Reach, older bool) {
	data, err := c.Get(ctx, "/v1/reach")
	if fault.Code(err) == "not_found" {
		return &setback.Reach{}, true
	}
	r = &setback.Reach{}
	if err != nil || json.Unmarshal(data, r) != nil {
		return nil, false
	}
	return r, false
}
