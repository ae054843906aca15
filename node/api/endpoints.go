package api

import (
	"net/http"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify/fleet"
)

// Endpoint defines one API operation: its handler, and its description in docs/reference/api.md and OpenAPI.
type Endpoint struct {
	Pattern string // method and path, in http.ServeMux syntax
	Who     audience
	Serve   func(http.ResponseWriter, *http.Request, Caller) error
	Few     bool // if true, the number of concurrent requests from each peer is limited
	Streams bool // if true, the response is not buffered
	// Bounds is true if the handler enforces its own limit on the size of the body. The handler can then refuse a
	// request before the server sends 100 Continue.
	Bounds bool
	// Signers is true if governors and administrators may also call the endpoint, with their signing keys as TLS keys.
	Signers bool

	Says  string
	Whom  string // describes the permitted callers if they are only a subset of the audience in Who
	Query []Parameter
	Takes []any // request formats; each is a media type or a value of the body's Go type
	Gives []any // response formats, specified as in Takes

	readsState bool // a node with stale data refuses it; see Config.Stale
}

// Parameter describes a query parameter.
type Parameter struct{ Name, Says string }

// Media types for bodies without a Go type.
const (
	InText  = "text/plain"
	InBytes = "application/octet-stream"
	InJSON  = "application/json" // JSON without a schema, such as a proof file
	readers = "readers with a right or a grant"
)

var (
	Strictly  = Parameter{"consistency", "strict: include every record acknowledged before the request"}
	history   = Parameter{"history", "true: include the records"}
	withParam = Parameter{"with", "comma-separated additions: workshop, access, notices"}
)

// notesBody is a submission of several records.
type notesBody struct {
	Notes []string `json:"notes" doc:"record notes"`
}

// Endpoints returns the endpoints that this package serves, in the order of docs/reference/api.md.
// The receiver may be nil if the handlers are not called.
func (srv *Server) Endpoints() []Endpoint {
	return []Endpoint{
		{
			Pattern: "POST /v1/records", Who: Members, Signers: true, Serve: srv.postRecords, Takes: []any{InText, notesBody{}},
			Gives: []any{client.SubmitAnswer{}},
			Says: "Submits signed records. The response comes once they are on a majority of disks and covered by a " +
				"cosigned checkpoint. It is always safe to resend them.",
		},
		{
			Pattern: "POST /v1/records/check", Who: Members, Serve: srv.postCheck, Takes: []any{InText, notesBody{}},
			Gives: []any{client.CheckAnswer{}},
			Says:  "Predicts whether up to 256 records would be accepted, and returns warnings. It changes nothing.",
		},
		{
			Pattern: "POST /v1/records/own", Who: Members, Serve: srv.postOwn, Takes: []any{client.OwnRequest{}},
			Gives: []any{client.OwnAnswer{}},
			Says: "The caller's own records for up to 1,000 vehicles, to avoid duplicates. It needs no grant and logs " +
				"no read. The response field vehicles gives the number of vehicles that the response covers.",
		},
		{
			Pattern: "GET /v1/records/{hash}", Who: Public, Whom: readers, Serve: srv.getRecord,
			Query: []Parameter{Strictly}, Gives: []any{InText},
			Says: "The record with this leaf hash (64 hex digits). The Milepost-Index header gives its log index.",
		},
		{
			Pattern: "GET /v1/records/{hash}/receipt", Who: Public, Serve: srv.getReceipt,
			Query: []Parameter{Strictly}, Gives: []any{InText},
			Says: "The record's receipt: a C2SP tlog-proof against the latest cosigned checkpoint. Its size is 6 kB or more.",
		},
		{
			Pattern: "GET /v1/records/{hash}/documents", Who: Public, Whom: readers, Serve: srv.getDocuments,
			Query: []Parameter{Strictly}, Gives: []any{client.DocumentsAnswer{}},
			Says: "The record's documents and the nodes that store them.",
		},
		{
			Pattern: "GET /v1/records/{hash}/documents/{digest}", Who: Public,
			Whom: "the record's author, and readers entitled by sharing or by a case", Serve: srv.getDocument,
			Streams: true, Gives: []any{InBytes},
			Says: "Downloads a document by its digest in hex. The Milepost-Opening header has the key of a salted " +
				"digest.",
		},
		{
			Pattern: "PUT /v1/records/{hash}/documents/{digest}", Who: Members, Whom: "the record's author",
			Serve: srv.putDocument, Streams: true, Bounds: true, Takes: []any{InBytes},
			Gives: []any{client.HandedInAnswer{}},
			Says: "Uploads a document, with Milepost-Opening if it is salted. The response comes once nodes of two " +
				"members have stored it. It is safe to retry. Send Expect: 100-continue to avoid uploading a " +
				"refused document.",
		},
		{
			Pattern: "POST /v1/documents/held", Who: Nodes, Serve: srv.postHeld, Takes: []any{client.HeldRequest{}},
			Gives: []any{client.HeldAnswer{}},
			Says:  "Reports which of the listed documents the node stores.",
		},
		{
			Pattern: "POST /v1/documents/drain", Who: Nodes, Serve: srv.postDrain, Takes: []any{InText},
			Gives: []any{InText},
			Says:  "Given the signed record that removes this node, transfers the node's documents to its peers.",
		},
		{
			Pattern: "GET /v1/vehicles/{vin}", Who: Public, Whom: readers, Serve: srv.getVehicle,
			Gives: []any{client.HistoryAnswer{}},
			Query: []Parameter{
				Strictly,
				{"with", withParam.Says + ", meaning"},
				{"lease_km", "the total distance that a lease allows; requires with=meaning"},
			},
			Says: "The node's view of a vehicle's history, without proof.",
		},
		{
			Pattern: "GET /v1/vehicles/{vin}/proof", Who: Public, Whom: readers, Serve: srv.getProof,
			Query: []Parameter{Strictly, withParam}, Gives: []any{InJSON},
			Says: "The proof file of a vehicle's complete history, even if it is empty.",
		},
		{
			Pattern: "GET /v1/vehicles/{vin}/openings", Who: Public, Whom: readers, Serve: srv.getOpenings,
			Query: []Parameter{{"field", "only this field, such as cost"}}, Gives: []any{client.OpeningsAnswer{}},
			Says: "Committed values, such as costs, from the records whose documents the caller may open.",
		},
		{
			Pattern: "POST /v1/fleet", Who: Members, Serve: srv.postFleet, Takes: []any{client.FleetRequest{}},
			Gives: []any{fleet.Report{}},
			Says:  "A report, without costs, on the listed vehicles that the caller may read.",
		},
		{
			Pattern: "POST /v1/fleet/counts", Who: Members, Serve: srv.postCounts,
			Takes: []any{client.FleetRequest{}}, Gives: []any{fleet.Counts{}},
			Says: "Counts of sales, upcoming services, open recalls, repairs and trouble codes, without identifying " +
				"vehicles.",
		},
		{
			Pattern: "GET /v1/cases", Who: Members, Serve: srv.getCases, Gives: []any{client.CasesAnswer{}},
			Query: []Parameter{
				Strictly,
				{"vehicle", "a VIN: list only that vehicle's cases, including those that ended in the last month"},
				afterParam, limitParam,
			},
			Says: "The open cases in which the caller takes part, earliest deadline first.",
		},
		{
			Pattern: "GET /v1/grants", Who: Members, Serve: srv.getGrants,
			Query: []Parameter{Strictly, afterParam, limitParam}, Gives: []any{client.GrantsAnswer{}},
			Says: "The caller's grants that are in force, by vehicle.",
		},
		{
			Pattern: "GET /v1/changes", Who: Members, Serve: srv.getChanges,
			Query: []Parameter{Strictly, afterParam, limitParam}, Gives: []any{client.ChangesAnswer{}},
			Says: "The change feed: the subjects that changed and that the caller may read, in log order and without " +
				"content.",
		},
		{
			Pattern: "POST /v1/rights", Who: Members, Serve: srv.postRights, Query: []Parameter{Strictly},
			Takes: []any{client.RightsRequest{}}, Gives: []any{client.RightsAnswer{}},
			Says: "The caller's current read rights to up to 1,000 vehicles. No read is logged.",
		},
		{
			Pattern: "GET /v1/campaigns/{id}", Who: Members, Serve: srv.getCampaign, Query: []Parameter{Strictly},
			Gives: []any{client.HistoryAnswer{}},
			Says:  "The history of a recall. The field known.cases gives the status of each vehicle.",
		},
		{
			Pattern: "GET /v1/campaigns/{id}/proof", Who: Members, Serve: srv.getCampaignProof,
			Query: []Parameter{Strictly}, Gives: []any{InJSON},
			Says: "The proof file of a recall's complete history, including every affected vehicle.",
		},
		{
			Pattern: "GET /v1/anchors/{id}/proof", Who: Members, Serve: srv.getAnchorProof,
			Query: []Parameter{Strictly}, Gives: []any{InJSON},
			Says: "The proof file of one anchor of off-log events. The id is MEMBER/SEQUENCE, percent-encoded.",
		},
		{
			Pattern: "GET /v1/members", Who: Members, Signers: true, Serve: srv.getMembers,
			Query: []Parameter{Strictly, afterParam, limitParam}, Gives: []any{[]client.MemberAnswer{}},
			Says: "All members, with their keys and roles.",
		},
		{
			Pattern: "GET /v1/members/{name}", Who: Members, Signers: true, Serve: srv.getMember,
			Query: []Parameter{Strictly, history}, Gives: []any{client.MemberAnswer{}},
			Says: "One member. Write the slashes in its name as %2F.",
		},
		{
			Pattern: "GET /v1/governance", Who: Members, Signers: true, Serve: srv.getGovernance,
			Query: []Parameter{Strictly, history}, Gives: []any{client.GovernanceAnswer{}},
			Says: "Governors, nodes, rules and policy.",
		},
		{
			Pattern: "POST /v1/governance/holds", Who: Members, Signers: true, Serve: srv.postHold, Bounds: true,
			Query: []Parameter{Strictly}, Takes: []any{InJSON}, Gives: []any{client.HoldAnswer{}},
			Says: "Given a proposal with one chained decision about a member that a governor has signed, makes this node " +
				"refuse the member's records that would void the decision.",
		},
		{
			Pattern: "GET /v1/policy", Who: Public, Serve: srv.getPolicy, Gives: []any{InText},
			Says: "The trust policy in force.",
		},
		{
			Pattern: "GET /v1/time", Who: Public, Serve: srv.getTime, Gives: []any{InText},
			Says: "The node's clock, RFC 3339 with nanoseconds.",
		},
		{
			Pattern: "GET /v1/openapi.json", Who: Public, Serve: srv.getOpenAPI, Gives: []any{InJSON},
			Says: "This API in OpenAPI 3.1, identical to docs/openapi.json.",
		},
		{
			Pattern: "GET /checkpoint", Who: Public, Serve: srv.getCheckpoint, Gives: []any{InText},
			Says: "The latest checkpoint with a quorum (C2SP tlog-tiles).",
		},
		{
			Pattern: "GET /tile/{path...}", Who: Public, Serve: srv.getTile, Gives: []any{InBytes},
			Says: "A hash tile (C2SP tlog-tiles): {level}/{number}[.p/{width}].",
		},
		{
			Pattern: "GET /tile/entries/{path...}", Who: Members, Whom: "auditors", Serve: srv.getEntries,
			Gives: []any{InBytes},
			Says:  "An entry bundle (C2SP tlog-tiles): {number}[.p/{width}].",
		},
		{
			Pattern: "GET /v1/bridge", Who: Public, Serve: srv.getBridge,
			Query: []Parameter{{"seal", "log index of the seal"}}, Gives: []any{InText},
			Says: "A tlog-proof of an earlier seal in the latest checkpoint, to verify a file that predates the " +
				"reader's policy. It includes any cosignatures of outside witnesses, and the seal's timestamp.",
		},
	}
}
