package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/verify"
)

// GovernanceAnswer is how the log is governed, as a node knows it. It is no
// proof: every proof file carries the history that shows it.
type GovernanceAnswer struct {
	Origin    string           `json:"origin"`
	Size      uint64           `json:"size"` // of the cosigned tree that History is complete up to
	Governors []GovernorAnswer `json:"governors"`
	Threshold int              `json:"threshold"`
	Nodes     []NodeAnswer     `json:"nodes"` // sorted by id
	Rules     int64            `json:"rules_version"`
	Types     []string         `json:"types"` // that the rules know
	Level     int64            `json:"feature_level"`
	Policy    string           `json:"policy"`
	Policies  int              `json:"policies"`         // how many there have been
	Closed    string           `json:"closed,omitempty"` // origin of the log that follows
	Last      string           `json:"last"`             // leaf hash of the newest record
	History   []HistoryEntry   `json:"history,omitempty"`
}

// GovernorAnswer is one governor.
type GovernorAnswer struct {
	Name  string `json:"name"`
	Key   string `json:"key"` // verifier key
	KeyID string `json:"key_id"`
}

// NodeAnswer is one node as governance registered it.
type NodeAnswer struct {
	ID       string `json:"id"`
	Member   string `json:"member"`
	Address  string `json:"address"`
	Log      string `json:"log_key"`
	Cosigner string `json:"cosigner_key"`
	TLS      string `json:"tls_key"`
}

// MemberAnswer is a member as a node knows it.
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
	Roles     map[string][]string `json:"roles,omitempty"` // by actor
	Last      string              `json:"last"`            // leaf hash of the newest record of its history
	History   []HistoryEntry      `json:"history,omitempty"`
}

// SuspendedAnswer says since when a member is suspended, and why.
type SuspendedAnswer struct {
	Index  uint64 `json:"index"`
	Since  string `json:"since"` // log time
	Reason string `json:"reason"`
}

// KeyAnswer is one key of a member.
type KeyAnswer struct {
	ID       string         `json:"key_id"`
	Use      string         `json:"use"`
	Public   string         `json:"public"` // verifier key, or the pin of a TLS key
	Actor    string         `json:"actor,omitempty"`
	Device   *verify.Device `json:"device,omitempty"`
	State    string         `json:"state"` // live, or the reason of its revocation
	Index    uint64         `json:"index"` // of its registration
	Ended    *uint64        `json:"ended,omitempty"`
	Since    string         `json:"since,omitempty"`     // of a compromised key
	Fell     string         `json:"fell_with,omitempty"` // key ID of the compromised admin key that it fell with
	Reported string         `json:"reported,omitempty"`  // by whom and when
}

// VotesAnswer is what a change of votes led to.
type VotesAnswer struct {
	Changed bool     `json:"changed"` // false if it was so before
	Leader  string   `json:"leader"`
	Voters  []string `json:"voters"` // ids, sorted
}

// Governance asks how the log is governed, including all that was
// acknowledged before; with history its records come too.
func (c *Client) Governance(ctx context.Context, history bool) (*GovernanceAnswer, error) {
	out := new(GovernanceAnswer)
	return out, c.getJSON(ctx, "/v1/governance?consistency=strict&history="+strconv.FormatBool(history), out)
}

// Members lists the members, including all that was acknowledged before.
func (c *Client) Members(ctx context.Context) ([]*MemberAnswer, error) {
	var out []*MemberAnswer
	err := c.getJSON(ctx, "/v1/members?consistency=strict", &out)
	return out, err
}

// Member asks about one member, like Governance. The error's code is
// no_member if there is none of this name.
func (c *Client) Member(ctx context.Context, name string, history bool) (*MemberAnswer, error) {
	out := new(MemberAnswer)
	return out, c.getJSON(ctx, "/v1/members/"+url.PathEscape(name)+"?consistency=strict&history="+strconv.FormatBool(history), out)
}

// MemberAsKnown asks what this node knows of a member, which needs no quorum.
func (c *Client) MemberAsKnown(ctx context.Context, name string) (*MemberAnswer, error) {
	out := new(MemberAnswer)
	return out, c.getJSON(ctx, "/v1/members/"+url.PathEscape(name), out)
}

// Bridge fetches the tlog-proof of a seal under the newest head.
func (c *Client) Bridge(ctx context.Context, seal uint64) ([]byte, error) {
	return c.Get(ctx, "/v1/bridge?seal="+strconv.FormatUint(seal, 10))
}

func (c *Client) getJSON(ctx context.Context, path string, out any) error {
	data, err := c.Get(ctx, path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, out); err != nil {
		return fault.New("unexpected", c.Address, "the node's answer cannot be read").Because(err)
	}
	return nil
}

// ChangeVotes asks for a change of votes, one of the Vote constants, in the
// name of a node. The id may be empty for a transfer: to any. It is safe to
// ask again.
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
		return nil, fault.New("unexpected", c.Address, "the node's answer cannot be read").Because(err)
	}
	return out, nil
}

// GovernanceProof fetches the proof file of the governance history.
func (c *Client) GovernanceProof(ctx context.Context) ([]byte, error) {
	return c.Get(ctx, "/v1/governance/proof")
}
