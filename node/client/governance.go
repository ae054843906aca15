package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// GovernanceAnswer is a node's view of the log's governance. It is not a proof; every proof file contains the
// governance history.
type GovernanceAnswer struct {
	Origin    string           `json:"origin"`
	Size      uint64           `json:"size"` // tree size up to which History is complete
	Governors []GovernorAnswer `json:"governors"`
	Threshold int              `json:"threshold"`
	Nodes     []NodeAnswer     `json:"nodes"` // sorted by id
	Rules     int64            `json:"rules_version"`
	Types     []string         `json:"types"` // record types listed in the rules
	Level     int64            `json:"feature_level"`
	Policy    string           `json:"policy"`
	Policies  int              `json:"policies"`         // number of trust policies that the log has had
	Closed    string           `json:"closed,omitempty"` // origin of the successor log, if this log is closed
	Last      string           `json:"last"`             // leaf hash of the newest governance record
	History   []HistoryEntry   `json:"history,omitempty"`
}

// GovernorAnswer is one governor.
type GovernorAnswer struct {
	Name  string `json:"name"`
	Key   string `json:"key"` // verifier key
	KeyID string `json:"key_id"`
}

// NodeAnswer is a node's registration.
type NodeAnswer struct {
	ID       string `json:"id"`
	Member   string `json:"member"`
	Address  string `json:"address"`
	Log      string `json:"log_key"`
	Cosigner string `json:"cosigner_key"`
	TLS      string `json:"tls_key"`
}

// MemberAnswer is a node's view of a member.
type MemberAnswer struct {
	Name      string              `json:"name"`
	LegalName string              `json:"legal_name"`
	Kinds     []string            `json:"kind"`
	Country   string              `json:"country"`
	Zone      string              `json:"zone"`
	WMI       []string            `json:"wmi,omitempty"`
	ValidFrom string              `json:"valid_from"`
	ValidTo   string              `json:"valid_to,omitempty"`
	Suspended *SuspendedAnswer    `json:"suspended,omitempty"`
	Keys      []KeyAnswer         `json:"keys"`
	Roles     map[string][]string `json:"roles,omitempty"` // maps each actor to its roles
	Last      string              `json:"last"`            // leaf hash of the newest record in the member's history
	History   []HistoryEntry      `json:"history,omitempty"`
}

// SuspendedAnswer gives the time of and reason for a member's suspension.
type SuspendedAnswer struct {
	Index  uint64 `json:"index"`
	Since  string `json:"since"` // log time of the suspension
	Reason string `json:"reason"`
}

// KeyAnswer is one key of a member.
type KeyAnswer struct {
	ID     string         `json:"key_id"`
	Use    string         `json:"use"`
	Public string         `json:"public"` // verifier key, or the pin of a TLS key
	Actor  string         `json:"actor,omitempty"`
	Device *verify.Device `json:"device,omitempty"`
	State  string         `json:"state"` // "live", or the reason for revocation
	Index  uint64         `json:"index"` // log index of the registration
	Ended  *uint64        `json:"ended,omitempty"`
	Since  string         `json:"since,omitempty"` // when the key was compromised
	// Fell is set if this key was revoked because an admin key was compromised. It holds the ID of that admin key.
	Fell     string `json:"fell_with,omitempty"`
	Reported string `json:"reported,omitempty"` // who revoked the key, and when
}

// VotesAnswer is the result of a change to the voters or the leader.
type VotesAnswer struct {
	Changed bool     `json:"changed"` // false if no change was needed
	Leader  string   `json:"leader"`
	Voters  []string `json:"voters"` // node IDs of the voters, sorted
}

// HoldAnswer is the result of asking a node to protect a decision.
type HoldAnswer struct {
	Until string `json:"until"` // UTC time at which the hold expires
}

// Hold asks this node to refuse the records with which a member would void a decision about itself. At least one
// governor must have signed the decision.
func (c *Client) Hold(ctx context.Context, decision *record.Proposed) (*HoldAnswer, error) {
	body := (&record.Proposal{Records: []*record.Proposed{decision}}).Bytes()
	header := http.Header{"Content-Type": {"application/json"}}
	data, err := c.Do(ctx, http.MethodPost, "/v1/governance/holds?consistency=strict", header, body)
	if err != nil {
		return nil, err
	}
	out := new(HoldAnswer)
	if err := json.Unmarshal(data, out); err != nil {
		return nil, fault.New("unexpected", c.Address, "cannot parse the node's response").Because(err)
	}
	return out, nil
}

// Governance fetches the governance state with a linearisable read. If history is true, the result includes the
// governance records.
func (c *Client) Governance(ctx context.Context, history bool) (*GovernanceAnswer, error) {
	out := new(GovernanceAnswer)
	return out, c.getJSON(ctx, "/v1/governance?consistency=strict&history="+strconv.FormatBool(history), out)
}

// Members lists the members with a linearisable read.
func (c *Client) Members(ctx context.Context) ([]*MemberAnswer, error) {
	var out []*MemberAnswer
	err := c.getJSON(ctx, "/v1/members?consistency=strict", &out)
	return out, err
}

// Member fetches one member with a linearisable read. It fails with the code no_member if there is no such member.
func (c *Client) Member(ctx context.Context, name string, history bool) (*MemberAnswer, error) {
	out := new(MemberAnswer)
	return out, c.getJSON(ctx, "/v1/members/"+url.PathEscape(name)+"?consistency=strict&history="+strconv.FormatBool(history), out)
}

// MemberAsKnown fetches the node's current view of a member. Unlike Member, it works without a quorum.
func (c *Client) MemberAsKnown(ctx context.Context, name string) (*MemberAnswer, error) {
	out := new(MemberAnswer)
	return out, c.getJSON(ctx, "/v1/members/"+url.PathEscape(name), out)
}

// Bridge fetches the tlog-proof of a seal in the latest checkpoint.
func (c *Client) Bridge(ctx context.Context, seal uint64) ([]byte, error) {
	return c.Get(ctx, "/v1/bridge?seal="+strconv.FormatUint(seal, 10))
}

func (c *Client) getJSON(ctx context.Context, path string, out any) error {
	data, err := c.Get(ctx, path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, out); err != nil {
		return fault.New("unexpected", c.Address, "cannot parse the node's response").Because(err)
	}
	return nil
}

// ChangeVotes promotes or demotes a node, or transfers leadership to it. The client must use a node's identity. For
// a transfer, an empty id selects any voter. It is safe to retry.
func (c *Client) ChangeVotes(ctx context.Context, change, id string) (*VotesAnswer, error) {
	return c.SendVotes(ctx, change, id, nil)
}

func (c *Client) SendVotes(ctx context.Context, change, id string, header http.Header) (*VotesAnswer, error) {
	data, err := c.Do(ctx, http.MethodPost, "/v1/votes/"+change+"?node="+url.QueryEscape(id), header, nil)
	if err != nil {
		return nil, err
	}
	out := new(VotesAnswer)
	if err := json.Unmarshal(data, out); err != nil {
		return nil, fault.New("unexpected", c.Address, "cannot parse the node's response").Because(err)
	}
	return out, nil
}

// GovernanceProof fetches the proof file of the governance history.
func (c *Client) GovernanceProof(ctx context.Context) ([]byte, error) {
	return c.Get(ctx, "/v1/governance/proof")
}
