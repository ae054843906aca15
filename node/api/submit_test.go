package api_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify"
)

func TestSubmissions(t *testing.T) {
	t.Parallel()
	nodetest.Start(t, nil).RunSubtests(t,
		nodetest.Subtest{Name: "the same bytes again", Run: sameBytesAgain},
		nodetest.Subtest{Name: "the same bytes concurrently", Run: sameBytesAtOnce},
		nodetest.Subtest{Name: "valid and invalid records together", Run: goodAndBadInOneBulk})
}

// Resubmitting a record to any node returns its existing index. Reusing its ID for different text is refused.
func sameBytesAgain(t *testing.T, c *nodetest.Harness) {
	d := c.Draft(nodetest.NewVIN())
	note := c.Sign(d)
	first := c.Ack("turin", note)
	size, _ := c.WaitAgreed()
	for _, id := range []string{"lyon", "turin", "leeds", "mutual"} {
		ans := c.Ack(id, note)
		r := ans.Records[0]
		if r.Status != "present" || *r.Index != *first.Records[0].Index || r.LeafHash != first.Records[0].LeafHash {
			t.Errorf("at %s: %+v, first was %+v", id, r, first.Records[0])
		}
	}
	d.Body = nodetest.Odometer(60_000)
	another := c.Sign(d)
	for _, id := range []string{"lyon", "turin", "leeds", "mutual"} {
		_, err := c.As(id, nodetest.Dealer).Submit(t.Context(), another)
		nodetest.WantCode(t, err, "id_reused")
	}
	if s, _ := c.WaitAgreed(); s != size {
		t.Errorf("the tree has grown from %d to %d leaves", size, s)
	}
}

// When many clients submit one record concurrently, it is accepted once and all receive the same index.
func sameBytesAtOnce(t *testing.T, c *nodetest.Harness) {
	for range 5 {
		size, _ := c.WaitAgreed()
		note := c.Reading(nodetest.NewVIN(), 50_000)
		var mu sync.Mutex
		var wg sync.WaitGroup
		var accepted int
		index := map[uint64]int{}
		for i := range 16 {
			wg.Go(func() {
				ans, err := c.As([]string{"lyon", "turin", "leeds", "mutual"}[i%4], nodetest.Dealer).Submit(t.Context(), note, note)
				if err != nil {
					t.Error(err, fault.Code(err))
					return
				}
				mu.Lock()
				defer mu.Unlock()
				for _, r := range ans.Records {
					if index[*r.Index]++; r.Status == "accepted" {
						accepted++
					}
				}
			})
		}
		wg.Wait()
		if accepted != 1 || len(index) != 1 {
			t.Errorf("accepted %d times, at %v", accepted, index)
		}
		if s, _ := c.WaitAgreed(); s != size+2 {
			t.Errorf("the tree has grown from %d to %d leaves", size, s)
		}
	}
}

// postJSON submits notes in the bulk format and expects status 200.
func postJSON(c *nodetest.Harness, at string, notes ...[]byte) *client.SubmitAnswer {
	c.T.Helper()
	in := struct {
		Notes []string `json:"notes"`
	}{}
	for _, n := range notes {
		in.Notes = append(in.Notes, string(n))
	}
	body, err := json.Marshal(in)
	nodetest.Must(c.T, err)
	cl := c.As(at, nodetest.Dealer)
	req, err := http.NewRequestWithContext(c.T.Context(), http.MethodPost, "https://"+cl.Address+"/v1/records", bytes.NewReader(body))
	nodetest.Must(c.T, err)
	req.Header.Set("Content-Type", "application/json; charset=utf-8")
	resp, err := nodetest.RawRequest(cl, req)
	nodetest.Must(c.T, err)
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	nodetest.Must(c.T, err)
	out := new(client.SubmitAnswer)
	if err := json.Unmarshal(data, out); err != nil || resp.StatusCode != http.StatusOK || len(out.Records) != len(notes) {
		c.T.Fatalf("at %s: %s: %s", at, resp.Status, data)
	}
	return out
}

// A bulk submission to any node accepts the valid records under one checkpoint, and gives a reason for each invalid
// one.
func goodAndBadInOneBulk(t *testing.T, c *nodetest.Harness) {
	bad := c.BadRecords()
	policy := c.TrustPolicy()
	for _, at := range []string{c.WaitLeader(), c.Followers()[0], "mutual"} {
		before, _ := c.WaitAgreed()
		var notes [][]byte
		var codes []string
		for _, b := range bad {
			notes, codes = append(notes, c.Reading(nodetest.NewVIN(), 9000), b.Body), append(codes, "", b.Code)
		}
		ans := postJSON(c, at, notes...)
		for i, r := range ans.Records {
			switch {
			case codes[i] == "" && (r.Status != "accepted" || r.Index == nil || *r.Index >= ans.Size || r.LeafHash != verify.Hex(verify.LeafHash(notes[i]))):
				t.Errorf("at %s: record %d: %+v", at, i, r)
			case codes[i] != "" && (r.Status != "refused" || r.Error == nil || r.Error.Code != codes[i] || r.Index != nil):
				t.Errorf("at %s: record %d: %+v, want %s", at, i, r, codes[i])
			}
		}
		size, root := c.WaitAgreed()
		if grown := int(size - before); grown < len(bad)+1 || grown > 2*len(bad) {
			t.Errorf("at %s: %d leaves for %d records", at, grown, len(bad))
		}
		if want := c.CheckpointText(size, root); ans.Size != size || ans.Checkpoint != want {
			t.Errorf("at %s: the checkpoint is %q, want %q", at, ans.Checkpoint, want)
		}
		head, err := c.As(at, "").Get(t.Context(), "/checkpoint")
		nodetest.Must(t, err)
		if h, err := policy.Check(head, time.Now()); err != nil || h.Size < ans.Size {
			t.Errorf("at %s: the head is %+v (%v)", at, h, err)
		}
		// The response format is the same for a single record, or if all records are invalid.
		if r := postJSON(c, at, bad[0].Body); r.Records[0].Status != "refused" || r.Records[0].Error.Code != bad[0].Code {
			t.Errorf("at %s: %+v", at, r.Records[0])
		}
		if r := postJSON(c, at, bad[0].Body, bad[1].Body); r.Records[0].Status != "refused" || r.Records[1].Status != "refused" {
			t.Errorf("at %s: %+v", at, r.Records)
		}
		if r := postJSON(c, at, c.Reading(nodetest.NewVIN(), 9000)); r.Records[0].Status != "accepted" {
			t.Errorf("at %s: %+v", at, r.Records[0])
		}
	}
}
