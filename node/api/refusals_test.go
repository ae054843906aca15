package api_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
)

// wantRefusal sends a request to a node and checks the error response.
func wantRefusal(c *nodetest.Harness, at string, r nodetest.Request) {
	c.T.Helper()
	cl := c.ClientFor(at, r.As)
	method := r.Method
	if method == "" {
		method = http.MethodGet
	}
	ctx, cancel := context.WithTimeout(c.T.Context(), nodetest.Timeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, "https://"+cl.Address+r.Path, bytes.NewReader(r.Body))
	nodetest.Must(c.T, err)
	if r.Content != "" {
		req.Header.Set("Content-Type", r.Content)
	}
	resp, err := nodetest.RawRequest(cl, req)
	if err != nil {
		c.T.Errorf("%s: %s: %v", at, r.What, err)
		return
	}
	nodetest.WantHTTPError(c.T, at+": "+r.What, resp, r.Status, r.Code)
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	nodetest.Start(t, nil).RunSubtests(t,
		nodetest.Subtest{Name: "bad requests", Run: badRequests},
		nodetest.Subtest{Name: "half-open requests", Run: halfOpenRequests})
}

// Leader and follower refuse invalid requests with the documented status and code, and change nothing.
func badRequests(t *testing.T, c *nodetest.Harness) {
	good := c.Reading(nodetest.VIN(2), 10_000)
	c.Ack("lyon", good)
	size, root := c.WaitAgreed()
	const text, jsonType = "text/plain; charset=utf-8", "application/json"
	post := func(what, as, content string, body []byte, status int, code string) nodetest.Request {
		return nodetest.Request{What: what, Method: "POST",
			Path: "/v1/records", Content: content, Body: body, As: as, Status: status, Code: code}
	}
	many := func(n int) []byte {
		notes := make([]string, n)
		for i := range notes {
			notes[i] = "x"
		}
		b, _ := json.Marshal(map[string]any{"notes": notes})
		return b
	}
	head := c.Checkpoint(size, root, "leeds")
	hash := strings.Repeat("0", 64)
	requests := append(c.BadRecords(),
		post("not JSON", nodetest.Dealer, jsonType, []byte("hello"), 400, "json_form"),
		post("JSON as text", nodetest.Dealer, text, []byte(`{"notes":["x"]}`), 422, "note_form"),
		post("a record as JSON", nodetest.Dealer, jsonType, good, 400, "json_form"),
		post("an unknown JSON field", nodetest.Dealer, jsonType, []byte(`{"notes":["x"],"more":1}`), 400, "json_form"),
		post("a field in capitals", nodetest.Dealer, jsonType, []byte(`{"Notes":["x"]}`), 400, "json_form"),
		post("the field twice", nodetest.Dealer, jsonType, []byte(`{"notes":["x"],"notes":["x"]}`), 400, "json_form"),
		post("not a list", nodetest.Dealer, jsonType, []byte(`{"notes":"x"}`), 400, "json_form"),
		post("not strings", nodetest.Dealer, jsonType, []byte(`{"notes":[1]}`), 400, "json_form"),
		post("bytes after the JSON", nodetest.Dealer, jsonType, []byte(`{"notes":["x"]} {}`), 400, "json_form"),
		post("cut off", nodetest.Dealer, jsonType, []byte(`{"notes":["x"`), 400, "json_form"),
		post("invalid UTF-8", nodetest.Dealer, jsonType, []byte("{\"notes\":[\"\xff\"]}"), 400, "json_form"),
		post("no notes", nodetest.Dealer, jsonType, []byte(`{"notes":[]}`), 400, "request_form"),
		post("too many notes", nodetest.Dealer, jsonType, many(2001), 400, "request_form"),
		post("over 8 MiB", nodetest.Dealer, jsonType, bytes.Repeat([]byte(" "), 8<<20+1), 413, "too_large"),
		post("an anonymous submission", "", text, good, 401, "unauthenticated"),
		post("a record by an unknown key", "stranger", text, good, 403, "forbidden"),

		nodetest.Request{What: "history, anonymous", Path: "/v1/vehicles/" + nodetest.VIN(1), Status: 401, Code: "unauthenticated"},
		nodetest.Request{What: "proof, an unknown key",
			Path: "/v1/vehicles/" + nodetest.VIN(1) + "/proof", As: "stranger", Status: 403, Code: "forbidden"},
		nodetest.Request{What: "status, anonymous", Path: "/v1/status", Status: 401, Code: "unauthenticated"},
		nodetest.Request{What: "metrics, anonymous", Path: "/metrics", Status: 401, Code: "unauthenticated"},
		nodetest.Request{What: "bundle, anonymous", Path: "/tile/entries/000.p/1", Status: 401, Code: "unauthenticated"},
		nodetest.Request{What: "an invalid VIN", Path: "/v1/vehicles/VF1", As: nodetest.Dealer, Status: 422, Code: "vin_form"},
		nodetest.Request{What: "an invalid short number",
			Path: "/v1/vehicles/short%2Fa", As: nodetest.Dealer, Status: 422, Code: "subject"},
		nodetest.Request{What: "an invalid leaf hash",
			Path: "/v1/records/xyz", As: nodetest.Dealer, Status: 400, Code: "request_form"},
		nodetest.Request{What: "a leaf hash in capitals",
			Path: "/v1/records/" + strings.Repeat("AB", 32), As: nodetest.Dealer, Status: 400, Code: "request_form"},
		nodetest.Request{What: "an unknown leaf hash",
			Path: "/v1/records/" + hash, As: nodetest.Dealer, Status: 404, Code: "no_record"},
		nodetest.Request{What: "the receipt of an unknown record",
			Path: "/v1/records/" + hash + "/receipt", Status: 404, Code: "no_record"},
		nodetest.Request{What: "an unknown consistency",
			Path: "/v1/vehicles/" + nodetest.VIN(1) + "?consistency=loose", As: nodetest.Dealer, Status: 400, Code: "request_form"},

		nodetest.Request{What: "a wrong method", Method: "DELETE",
			Path: "/v1/records", As: nodetest.Dealer, Status: 405, Code: "method"},
		nodetest.Request{What: "GET for POST", Method: "GET",
			Path: "/v1/records", As: nodetest.Dealer, Status: 405, Code: "method"},
		nodetest.Request{What: "POST for GET", Method: "POST",
			Path: "/checkpoint", As: nodetest.Dealer, Status: 405, Code: "method"},
		nodetest.Request{What: "PUT of a tile", Method: "PUT",
			Path: "/tile/0/000", As: nodetest.Dealer, Status: 405, Code: "method"},
		nodetest.Request{What: "bundle, not an auditor",
			Path: "/tile/entries/000.p/1", As: nodetest.Dealer, Status: 403, Code: "no_access"},
		nodetest.Request{What: "an unknown path", Path: "/v1/nothing", As: nodetest.Dealer, Status: 404, Code: "not_found"},
		nodetest.Request{What: "the root", Path: "/", As: nodetest.Dealer, Status: 404, Code: "not_found"},
		nodetest.Request{What: "a path that is not clean",
			Path: "/v1//status", As: nodetest.Dealer, Status: 404, Code: "not_found"},
		nodetest.Request{What: "a path with ..", Path: "/v1/../v1/status", As: nodetest.Dealer, Status: 404, Code: "not_found"},
		nodetest.Request{What: "a slash at the end", Path: "/v1/status/", As: nodetest.Dealer, Status: 404, Code: "not_found"},

		nodetest.Request{What: "a cosignature for a member", Method: "POST",
			Path: "/add-checkpoint", Body: append([]byte("old 0\n\n"), head...), As: nodetest.Dealer, Status: 403, Code: "forbidden"},
		nodetest.Request{What: "an anonymous cosigning request", Method: "POST",
			Path: "/add-checkpoint", Body: append([]byte("old 0\n\n"), head...), Status: 401, Code: "unauthenticated"},
		nodetest.Request{What: "a checkpoint from a member", Method: "POST",
			Path: "/v1/heads", Body: head, As: nodetest.Dealer, Status: 403, Code: "forbidden"},
		nodetest.Request{What: "an invalid checkpoint", Method: "POST",
			Path: "/v1/heads", Body: []byte("hello\n"), As: "node", Status: 422, Code: "checkpoint_form"},
	)
	for _, p := range []string{"8/000", "-1/000", "00/000", "x/000", "0/0", "0/0000", "0/x000/000", "0/001/000", "0/000.p/0",
		"0/000.p/256", "0/000.p/01", "0/000.p/1/2", "0/999", "0/x001/x001/x001/x001/x001/x001/001", "0/x072/x057/x594/x037/x927/936", "0/x999/x999/x999/x999/x999/999", "entries/1", "entries/999"} {
		requests = append(requests, nodetest.Request{What: "tile " + p,
			Path: "/tile/" + p, As: nodetest.Auditor, Status: 404, Code: "no_tile"})
	}
	for _, b := range []string{"", "old 0\n", "old 0\n\n", "old\n\n" + string(head), "old -1\n\n" + string(head), "old 01\n\n" + string(head),
		"old +0\n\n" + string(head), "old 0 \n\n" + string(head), "old 99999999999999999999\n\n" + string(head), "new 0\n\n" + string(head),
		"old 0\nAAAA\n\n" + string(head), "old 0\n!\n\n" + string(head), "old 0\r\n\n" + string(head),
		"old 0\n" + strings.Repeat(strings.Repeat("A", 43)+"=\n", 64) + "\n" + string(head)} {
		status, code := 400, "request_form"
		if b == "old 0\n\n" {
			status, code = 422, "checkpoint_form"
		}
		requests = append(requests, nodetest.Request{What: fmt.Sprintf("add-checkpoint %.30q", b), Method: "POST",
			Path: "/add-checkpoint", Body: []byte(b), As: "node", Status: status, Code: code})
	}
	for _, at := range []string{c.WaitLeader(), c.Followers()[0]} {
		for _, r := range requests {
			wantRefusal(c, at, r)
		}
	}
	if s, _ := c.WaitAgreed(); s != size {
		t.Errorf("the tree has grown from %d to %d leaves", size, s)
	}
}

// A client that abandons a request changes nothing and delays nobody.
func halfOpenRequests(t *testing.T, c *nodetest.Harness) {
	size, _ := c.WaitAgreed()
	id, err := c.Key(nodetest.Dealer, keyfile.UseTLS).TLS()
	nodetest.Must(t, err)
	pin, err := c.Key("node/turin", keyfile.UseTLS).Public()
	nodetest.Must(t, err)
	entry, err := c.Cluster.Cluster.Node("turin")
	nodetest.Must(t, err)
	note := c.Reading(nodetest.NewVIN(), 50_000)
	full := fmt.Sprintf("POST /v1/records HTTP/1.1\r\nHost: x\r\nContent-Type: text/plain\r\nContent-Length: %d\r\n\r\n%s", len(note), note)
	starts := []string{
		"", "P", "POST /v1/records HTTP/1.1\r\n", "POST /v1/records HTTP/1.1\r\nHost: x\r\n",
		full[:len(full)-len(note)], full[:len(full)-1],
		"POST /v1/records HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nmilep",
		"POST /v1/records HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 1000000\r\n\r\n{\"notes\":[",
	}
	var open []*tls.Conn
	for range 5 {
		for _, s := range starts {
			conn, err := tls.Dial("tcp", entry.Address, certs.ClientConfig(id, pin, "http/1.1"))
			nodetest.Must(t, err)
			defer conn.Close()
			_, err = conn.Write([]byte(s))
			nodetest.Must(t, err)
			open = append(open, conn)
		}
	}
	// Other clients are served while these requests hang.
	if _, err := c.As("turin", nodetest.Dealer).Status(t.Context()); err != nil {
		t.Error(err)
	}
	for _, conn := range open {
		conn.Close()
	}
	if s, _ := c.WaitAgreed(); s != size {
		t.Errorf("the tree has grown from %d to %d leaves", size, s)
	}
	if ans := c.Ack("turin", note); ans.Records[0].Status != "accepted" {
		t.Errorf("the record was already on the log: %+v", ans.Records[0])
	}
}
