package node_test

import (
	"bytes"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// A wrong old size yields 409 with the correct size, even if the root is wrong too (C2SP tlog-witness). With the
// correct size, the root is rejected.
func TestWitnessChecksTheOldSizeFirst(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	c.Ack("lyon", c.Readings(1)...)
	size, root := c.WaitAgreed()
	c.Eventually("leeds having cosigned", func() bool { return c.Nodes["leeds"].Status().Cosigned == size })
	root[0] ^= 1
	forged := c.Checkpoint(size, root, "lyon")
	cl := c.NodeClient("lyon", "leeds")
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "https://"+cl.Address+"/add-checkpoint", bytes.NewReader(node.CosignBody(1, nil, forged)))
	nodetest.Must(t, err)
	resp, err := nodetest.RawRequest(cl, req)
	nodetest.Must(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	nodetest.Must(t, err)
	if resp.StatusCode != http.StatusConflict || strings.TrimSpace(string(body)) != strconv.FormatUint(size, 10) || resp.Header.Get("Content-Type") != "text/x.tlog.size" {
		t.Errorf("%d %s %q, want 409 and %d", resp.StatusCode, resp.Header.Get("Content-Type"), body, size)
	}
	_, err = node.AskCosign(t.Context(), cl, forged, func(uint64) [][32]byte { return nil })
	nodetest.WantCode(t, err, "root_mismatch")
}

// RFC 7493 excludes noncharacters from JSON. A node warns about them but accepts the record unchanged.
func TestNoncharacters(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	d := c.Draft(nodetest.NewVIN())
	d.Type, d.Body = "vehicle.created/1", nodetest.CreatedBody().With("model", jcs.Text("One\uffff"))
	note := c.Sign(d)
	ans, err := c.As("lyon", nodetest.Dealer).Check(t.Context(), note)
	nodetest.Must(t, err)
	if got := nodetest.CodesOf(ans.Records[0]); !strings.Contains(got, "noncharacter") || ans.Records[0].Status != "acceptable" {
		t.Errorf("%s, warned of %s", ans.Records[0].Status, got)
	}
	c.Ack("lyon", note)
	file, err := c.Proof(c.As("lyon", nodetest.Dealer), d.Subjects[0])
	nodetest.Must(t, err)
	if r := verify.Verify(file, verify.Options{Policy: c.TrustPolicy(), Now: time.Now(), Subject: d.Subjects[0]}); r.Failure != nil {
		t.Errorf("the record's proof file does not verify: %v", r.Failure)
	}
}
