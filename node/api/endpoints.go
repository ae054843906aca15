package api

import (
	"net/http"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify/fleet"
)

// Endpoint is one operation of the API: how it is served, and what docs/api.md
// and its description in OpenAPI say.
type Endpoint struct {
	Pattern string // method and path, as http.ServeMux takes them
	Who     audience
	Serve   func(http.ResponseWriter, *http.Request, Caller) error
	Few     bool // of each node only so many at once: see fewAtOnce
	Streams bool // the answer goes out while it is made
	Bounds  bool // it bounds the body itself, and reads none that it refuses: the sender waits to be asked for it

	Says  string
	Whom  string // which callers get an answer, where not all of Who do
	Query []Parameter
	Takes []any // forms of the body, each a media type or a value of the type that JSON is read into; nil for none
	Gives []any // forms of the answer, likewise
}

// Parameter is one that may stand in the query.
type Parameter struct{ Name, Says string }

// Media types beside JSON.
const (
	InText  = "text/plain"
	InBytes = "application/octet-stream"
	InJSON  = "application/json" // of a form of its own: a proof file
	readers = "who may read it, by right or by a grant"
)

var (
	Strictly = Parameter{"consistency", "strict: whatever was acknowledged anywhere before the request is in the answer"}
	history  = Parameter{"history", "true: with the records"}
	beside3  = Parameter{"with", "what to add, parted by commas: workshop, access, notices"}
)

// notesBody is a submission of several records.
type notesBody struct {
	Notes []string `json:"notes" doc:"record notes"`
}

// Endpoints are those that the API serves by itself, in the order of
// docs/api.md. The receiver may be nil where only the table is of interest.
func (srv *Server) Endpoints() []Endpoint {
	return []Endpoint{
		{Pattern: "POST /v1/records", Who: Members, Serve: srv.postRecords, Takes: []any{InText, notesBody{}}, Gives: []any{client.SubmitAnswer{}},
			Says: "Takes signed records. It answers when they are on a majority of disks and under a head that the quorum has cosigned. Sending the same bytes again is always safe."},
		{Pattern: "POST /v1/records/check", Who: Members, Serve: srv.postCheck, Takes: []any{InText, notesBody{}}, Gives: []any{client.CheckAnswer{}},
			Says: "Says whether records would be accepted, and warns. Changes nothing. At most 256 records."},
		{Pattern: "POST /v1/records/own", Who: Members, Serve: srv.postOwn, Takes: []any{client.OwnRequest{}}, Gives: []any{client.OwnAnswer{}},
			Says: "The caller's own records of up to 1,000 vehicles, so that nothing is signed twice. Needs no grant, and writes down no read. vehicles in the answer says how many of the list it is about."},
		{Pattern: "GET /v1/records/{hash}", Who: Public, Whom: readers, Serve: srv.getRecord, Query: []Parameter{Strictly}, Gives: []any{InText},
			Says: "The note of the record with this leaf hash, 64 hex digits. The header Milepost-Index has its place in the log."},
		{Pattern: "GET /v1/records/{hash}/receipt", Who: Public, Serve: srv.getReceipt, Query: []Parameter{Strictly}, Gives: []any{InText},
			Says: "Its receipt: a C2SP tlog-proof under the newest head with a quorum. 6 kB and more."},
		{Pattern: "GET /v1/records/{hash}/documents", Who: Public, Whom: readers, Serve: srv.getDocuments, Query: []Parameter{Strictly}, Gives: []any{client.DocumentsAnswer{}},
			Says: "The documents that a record names, and which nodes have them."},
		{Pattern: "GET /v1/records/{hash}/documents/{digest}", Who: Public, Whom: "its record's author, whom the author lets, and the parties and deciders of a case about it", Serve: srv.getDocument, Streams: true, Gives: []any{InBytes},
			Says: "A document, as bytes to be saved; {digest} is the record's in hex. The header Milepost-Opening has the key of a salted one."},
		{Pattern: "PUT /v1/records/{hash}/documents/{digest}", Who: Members, Whom: "the record's author", Serve: srv.putDocument, Streams: true, Bounds: true, Takes: []any{InBytes}, Gives: []any{client.HandedInAnswer{}},
			Says: "Hands in a document, with Milepost-Opening if it is salted. It answers when nodes of two members have it on their disks. Sending it again is always safe. Send Expect: 100-continue: what is refused is not read."},
		{Pattern: "POST /v1/documents/held", Who: Nodes, Serve: srv.postHeld, Takes: []any{client.HeldRequest{}}, Gives: []any{client.HeldAnswer{}},
			Says: "Which documents a node has."},
		{Pattern: "POST /v1/documents/drain", Who: Nodes, Serve: srv.postDrain, Takes: []any{InText}, Gives: []any{InText},
			Says: "Given the signed record that removes this node, transfers the node's documents to its peers."},
		{Pattern: "GET /v1/vehicles/{vin}", Who: Public, Whom: readers, Serve: srv.getVehicle, Gives: []any{client.HistoryAnswer{}},
			Query: []Parameter{Strictly, {"with", beside3.Says + ", meaning"}, {"lease_km", "with meaning: how far a lease contract allows in all"}},
			Says:  "A vehicle's history as this node knows it: no proof."},
		{Pattern: "GET /v1/vehicles/{vin}/proof", Who: Public, Whom: readers, Serve: srv.getProof, Query: []Parameter{Strictly, beside3}, Gives: []any{InJSON},
			Says: "The proof file of a vehicle's whole history, also of one without records."},
		{Pattern: "GET /v1/vehicles/{vin}/openings", Who: Public, Whom: readers, Serve: srv.getOpenings, Query: []Parameter{{"field", "only those of this field, such as cost"}}, Gives: []any{client.OpeningsAnswer{}},
			Says: "The values that the vehicle's records commit to, such as what work cost: of records whose documents the caller may open."},
		{Pattern: "POST /v1/fleet", Who: Members, Serve: srv.postFleet, Takes: []any{client.FleetRequest{}}, Gives: []any{fleet.Report{}},
			Says: "What the histories of many vehicles add up to, as far as the caller may read them; without costs."},
		{Pattern: "POST /v1/fleet/counts", Who: Members, Serve: srv.postCounts, Takes: []any{client.FleetRequest{}}, Gives: []any{fleet.Counts{}},
			Says: "Counts of sales, services to come, open recalls, repairs and trouble codes, without any vehicle in them."},
		{Pattern: "GET /v1/cases", Who: Members, Serve: srv.getCases, Gives: []any{client.CasesAnswer{}},
			Query: []Parameter{Strictly, {"vehicle", "a VIN: the cases of this vehicle alone, those that ended less than a month ago too"}, afterParam, limitParam},
			Says:  "The open cases that the caller has a part in, whatever vehicle they are about: what is overdue first."},
		{Pattern: "GET /v1/grants", Who: Members, Serve: srv.getGrants, Query: []Parameter{Strictly, afterParam, limitParam}, Gives: []any{client.GrantsAnswer{}},
			Says: "The vehicles that the caller may read by a grant in force, and by which."},
		{Pattern: "GET /v1/changes", Who: Members, Serve: srv.getChanges, Query: []Parameter{Strictly, afterParam, limitParam}, Gives: []any{client.ChangesAnswer{}},
			Says: "The change feed: the subjects that changed and that the caller may read, in log order and without content."},
		{Pattern: "POST /v1/rights", Who: Members, Serve: srv.postRights, Query: []Parameter{Strictly}, Takes: []any{client.RightsRequest{}}, Gives: []any{client.RightsAnswer{}},
			Says: "The caller's current read rights to up to 1,000 vehicles. No read is logged."},
		{Pattern: "GET /v1/campaigns/{id}", Who: Members, Serve: srv.getCampaign, Query: []Parameter{Strictly}, Gives: []any{client.HistoryAnswer{}},
			Says: "The history of a recall, and how it stands for each of its vehicles: in known.cases."},
		{Pattern: "GET /v1/campaigns/{id}/proof", Who: Members, Serve: srv.getCampaignProof, Query: []Parameter{Strictly}, Gives: []any{InJSON},
			Says: "The proof file of a recall's whole history: each of its vehicles, none left out."},
		{Pattern: "GET /v1/members", Who: Members, Serve: srv.getMembers, Query: []Parameter{Strictly, afterParam, limitParam}, Gives: []any{[]client.MemberAnswer{}},
			Says: "All members, with their keys and roles."},
		{Pattern: "GET /v1/members/{name}", Who: Members, Serve: srv.getMember, Query: []Parameter{Strictly, history}, Gives: []any{client.MemberAnswer{}},
			Says: "One member. The slashes of its name are written %2F."},
		{Pattern: "GET /v1/governance", Who: Members, Serve: srv.getGovernance, Query: []Parameter{Strictly, history}, Gives: []any{client.GovernanceAnswer{}},
			Says: "Governors, nodes, rules and policy."},
		{Pattern: "GET /v1/policy", Who: Public, Serve: srv.getPolicy, Gives: []any{InText}, Says: "The trust policy in force."},
		{Pattern: "GET /v1/time", Who: Public, Serve: srv.getTime, Gives: []any{InText}, Says: "The node's clock, RFC 3339 with nanoseconds."},
		{Pattern: "GET /v1/openapi.json", Who: Public, Serve: srv.getOpenAPI, Gives: []any{InJSON}, Says: "This API in OpenAPI 3.1, for programs that make clients: docs/openapi.json."},
		{Pattern: "GET /checkpoint", Who: Public, Serve: srv.getCheckpoint, Gives: []any{InText}, Says: "The newest head with a quorum (C2SP tlog-tiles)."},
		{Pattern: "GET /tile/{path...}", Who: Public, Serve: srv.getTile, Gives: []any{InBytes}, Says: "A hash tile (C2SP tlog-tiles): {level}/{number}[.p/{width}]."},
		{Pattern: "GET /tile/entries/{path...}", Who: Members, Whom: "auditors", Serve: srv.getEntries, Gives: []any{InBytes}, Says: "An entry bundle (C2SP tlog-tiles): {number}[.p/{width}]."},
		{Pattern: "GET /v1/bridge", Who: Public, Serve: srv.getBridge, Query: []Parameter{{"seal", "log index of the seal"}}, Gives: []any{InText},
			Says: "A tlog-proof of an old seal under the newest head, for a file that is older than its reader's policy."},
	}
}
