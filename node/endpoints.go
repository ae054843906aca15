package node

import (
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/node/internal/attest"
	"github.com/milepost-log/milepost/node/setback"
)

// endpoints returns the monitoring and node-to-node endpoints. The receiver may be nil if no handler will be called.
func (n *Node) endpoints() []api.Endpoint {
	return []api.Endpoint{
		{
			Pattern: "GET /v1/governance/proof", Who: api.Public, Serve: n.getGovernanceProof,
			Gives: []any{api.InJSON},
			Says:  "Returns the proof file of the governance history.",
		},
		{
			Pattern: "POST /v1/votes/{change}", Who: api.Nodes, Serve: n.postVotes,
			Query: []api.Parameter{{Name: "node",
				Says: "ID of the affected node"}},
			Gives: []any{client.VotesAnswer{}},
			Says:  "Promotes or demotes a Raft voter, or transfers leadership.",
		},
		{
			Pattern: "GET /v1/status", Who: api.Members, Signers: true, Serve: n.getStatus,
			Query: []api.Parameter{api.Strictly,
				{Name: "peers", Says: "unreachable: list only the peers whose latest poll failed (default: all)"}},
			Gives: []any{client.Status{}},
			Says:  "Returns the node's status.",
		},
		{
			Pattern: "GET /v1/reach", Who: api.Public, Serve: n.getReach,
			Gives: []any{setback.Reach{}},
			Says:  "Returns the Raft term and the latest applied and stored entries. Peers request this at startup.",
		},
		{
			Pattern: "POST /add-checkpoint", Who: api.Nodes, Serve: n.postAddCheckpoint, Few: true,
			Takes: []any{api.InText},
			Gives: []any{api.InText},
			Says:  "Cosigns a checkpoint (C2SP tlog-witness).",
		},
		{
			Pattern: "POST /v1/heads", Who: api.Nodes, Serve: n.postHead, Few: true,
			Takes: []any{api.InText},
			Says:  "Accepts a checkpoint that a peer published or cosigned.",
		},
		{
			Pattern: "GET /v1/bridges", Who: api.Public, Serve: n.getBridges,
			Gives: []any{heads.BridgesJSON{}},
			Says:  "Returns the proofs of policy changes that every proof file includes.",
		},
		{
			Pattern: "POST /v1/heads/fresh", Who: api.Nodes, Serve: n.postFresh,
			Says: "Asks the leader to have the current checkpoint cosigned again.",
		},
		{
			Pattern: "GET /v1/timestamps", Who: api.Nodes, Serve: n.getTimestamps,
			Query: []api.Parameter{{Name: "authority", Says: "name in the policy"}, {Name: "after", Says: "a tree size"}},
			Gives: []any{attest.Listing{}},
			Says:  "Lists the tree sizes and times of stored RFC 3161 timestamps, so that a peer can copy them.",
		},
		{
			Pattern: "GET /v1/timestamps/{size}", Who: api.Nodes, Serve: n.getTimestamp,
			Query: []api.Parameter{{Name: "authority", Says: "name in the policy"}},
			Gives: []any{api.InBytes},
			Says:  "Returns the RFC 3161 token for the checkpoint of a size.",
		},
		{
			Pattern: "GET /v1/cosignatures", Who: api.Nodes, Serve: n.getCosignatures,
			Query: []api.Parameter{{Name: "have", Says: "size and number of cosignatures of the caller's newest checkpoint"}},
			Gives: []any{attest.Report{}},
			Says: "Returns the latest checkpoints that outside witnesses cosigned, when each witness may next be asked, " +
				"and its latest failure.",
		},
		{
			Pattern: "GET /v1/submission", Who: api.Members, Serve: n.getSubmission,
			Query: []api.Parameter{{Name: "size", Says: "tree size of a published checkpoint"}},
			Gives: []any{api.InText},
			Says:  "Returns a checkpoint signed with the submission key, as outside witnesses receive it.",
		},
		{
			Pattern: "GET /v1/ledger/{index}", Who: api.Nodes, Serve: n.getLedger,
			Gives: []any{api.InBytes},
			Says:  "Returns a committed ledger entry as stored, so that a peer can repair or rebuild its copy.",
		},
		{
			Pattern: "GET /v1/backup", Who: api.Nodes, Whom: "the node itself", Serve: n.getBackup, Streams: true,
			Gives: []any{"application/x-tar"},
			Says:  "Streams the node's data as a tar file. A complete stream ends with manifest.json.",
		},
		{
			Pattern: "GET /healthz", Who: api.Public, Serve: n.getHealth,
			Gives: []any{api.InText},
			Says:  "Returns ok while the process is running.",
		},
		{
			Pattern: "GET /readyz", Who: api.Public, Serve: n.getReady,
			Query: []api.Parameter{{Name: "format", Says: "text or json, to list every check"}},
			Gives: []any{api.InText, readyAnswer{}},
			Says:  "Returns ready, or the first reason why the node cannot accept records. See docs/guides/operator/watching.md.",
		},
		{
			Pattern: "GET /metrics", Who: api.Members, Serve: n.getMetrics,
			Gives: []any{api.InText},
			Says:  "Returns metrics in the Prometheus text format.",
		},
	}
}

// Endpoints returns every endpoint that a node serves.
func Endpoints() []api.Endpoint {
	return append((*api.Server)(nil).Endpoints(), (*Node)(nil).endpoints()...)
}

// OpenAPI generates the OpenAPI 3.1 description in docs/openapi.json. It omits node-to-node endpoints.
func OpenAPI() []byte { return api.Describe(Endpoints()) }
