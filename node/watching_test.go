package node_test

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil/promlint"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
)

// Status, metrics and logs reflect a wrong clock, two node failures and their recovery.
func TestWatching(t *testing.T) {
	t.Parallel()
	clock := nodetest.NewClocks()
	clock.Set("turin", 30*time.Second)
	c := nodetest.Start(t, func(id string, cfg *node.Config) {
		cfg.Now = clock.Of(id)
		cfg.SightEvery(200 * time.Millisecond)
	})
	c.RunSubtests(t,
		nodetest.Subtest{Name: "metrics follow the conventions", Run: testMetricsLint},
		nodetest.Subtest{Name: "all is well", Run: testWell},
		nodetest.Subtest{Name: "one node is down", Run: testOneDown},
		nodetest.Subtest{Name: "the node returns to an idle log", Run: testBackWhenIdle},
		nodetest.Subtest{Name: "no quorum is left", Run: testNoQuorum},
		nodetest.Subtest{Name: "all is well again", Run: testWellAgain},
	)
}

func testMetricsLint(t *testing.T, c *nodetest.Harness) {
	// A labelled counter only appears after its first increment, so cause a rejection.
	c.As("lyon", "").Get(t.Context(), "/v1/status")
	c.Eventually("metrics of peers", func() bool { return metric(c, "lyon", "milepost_peer_up") == 3 })
	text, err := c.As("lyon", nodetest.Dealer).Get(t.Context(), "/metrics")
	nodetest.Must(t, err)
	problems, err := promlint.New(strings.NewReader(string(text))).Lint()
	nodetest.Must(t, err)
	for _, p := range problems {
		t.Errorf("%s: %s", p.Metric, p.Text)
	}
	if n := strings.Count(string(text), "# HELP milepost_"); n < 30 {
		t.Errorf("only %d metrics of milepost", n)
	}
}

func testWell(t *testing.T, c *nodetest.Harness) {
	leader := c.WaitLeader()
	c.Ack("mutual", c.Readings(3)...)
	size, _ := c.WaitAgreed()
	for _, id := range c.IDs() {
		c.Eventually(id+" being ready", func() bool { return metric(c, id, "milepost_ready") == 1 })
		for name, want := range map[string]float64{
			"milepost_tree_size": float64(size), "milepost_lag_leaves": 0, "milepost_quorum_cosigners": 3, "milepost_policy_cosigners": 4,
			"milepost_tolerated_liars": 1, "milepost_feature_level": 1, "milepost_node_key_registered": 3, "milepost_node_key_next": 0,
			"milepost_leader": map[bool]float64{true: 1}[id == leader], "milepost_leader_known": 1,
		} {
			if got := metric(c, id, name); got != want {
				t.Errorf("%s: %s is %v, not %v", id, name, got, want)
			}
		}
		for _, name := range []string{"milepost_disk_free_bytes", "milepost_database_bytes", "milepost_member_keys", "milepost_published_timestamp_seconds"} {
			if metric(c, id, name) <= 0 {
				t.Errorf("%s: %s is missing", id, name)
			}
		}
	}
	if metric(c, leader, `milepost_cosignature_seconds_count`) == 0 {
		t.Error("the leader does not report the duration of cosigning")
	}
	c.Eventually("the clock of turin, as leeds sees it", func() bool {
		ahead := metric(c, "leeds", `milepost_peer_clock_offset_seconds`) // only turin's clock is wrong
		return ahead > 25 && ahead < 35
	})
}

func testOneDown(t *testing.T, c *nodetest.Harness) {
	lead(c, "lyon")
	c.StopNode("mutual")
	c.Ack("lyon", c.Readings(2)...)
	c.Eventually("lyon to report mutual as missing", func() bool {
		st := c.Nodes["lyon"].Status()
		return len(st.Silent) == 1 && st.Silent[0].Node == "mutual" && st.Silent[0].Error.Code == "unreachable" && st.Silent[0].Size > 0
	})
	c.Eventually("turin seeing that mutual is down", func() bool {
		for _, p := range c.Nodes["turin"].Status().Peers {
			if p.Node == "mutual" && p.Sighting != nil && p.Error != nil && p.Error.Code == "unreachable" && p.Seen != "" {
				return true
			}
		}
		return false
	})
	c.Eventually("the failure to be logged", func() bool {
		return c.Logged("turin", `msg="peer is not responding" peer=mutual`) && c.Logged("lyon", `msg="peer did not cosign" peer=mutual`)
	})
	if st := c.Nodes["lyon"].Status(); len(st.NotReady) > 0 {
		t.Errorf("the node is not ready although only one of four nodes is down: %+v", st.NotReady)
	}
}

// A returning node is no longer listed as silent, even without a new record.
func testBackWhenIdle(t *testing.T, c *nodetest.Harness) {
	c.StartNode("mutual")
	c.Eventually("mutual to cosign again", func() bool { return len(c.Nodes["lyon"].Status().Silent) == 0 })
	c.StopNode("mutual")
}

func testNoQuorum(t *testing.T, c *nodetest.Harness) {
	c.StopNode("leeds")
	// Lyon and turin form a Raft majority but not a quorum.
	told := make(chan error, 1)
	go func() {
		_, err := c.Nodes["lyon"].Submit(t.Context(), c.Readings(1)...)
		told <- err
	}()
	var status int
	var body string
	c.Eventually("lyon not being ready", func() bool {
		status, body = readyz(c, "lyon", "json")
		return strings.Contains(body, `"no_quorum"`)
	})
	var answer struct {
		Ready  bool
		Node   string
		Checks []struct {
			Name             string
			OK               bool
			Says, Code, Hint string
		}
	}
	nodetest.Must(t, json.Unmarshal([]byte(body), &answer))
	if status != http.StatusServiceUnavailable || answer.Ready || answer.Node != "lyon" || len(answer.Checks) != 9 {
		t.Errorf("%d %s", status, body)
	}
	for _, check := range answer.Checks {
		if check.OK != (check.Code == "") || check.Says == "" || check.OK != (check.Hint == "") {
			t.Errorf("check %+v", check)
		}
	}
	status, body = readyz(c, "lyon", "text")
	for _, words := range []string{"[ok] leader   lyon leads\n", "[NO] quorum ", "mutual (unreachable)", "leeds (unreachable)", "what to do: start the nodes", "\nnot ready\n"} {
		if status != http.StatusServiceUnavailable || !strings.Contains(body, words) {
			t.Errorf("%d, %q is missing:\n%s", status, words, body)
		}
	}
	if status, body = readyz(c, "lyon", ""); status != http.StatusServiceUnavailable || !strings.Contains(body, `"code":"no_quorum"`) {
		t.Errorf("%d %s", status, body)
	}
	if status, _ = readyz(c, "lyon", "xml"); status != http.StatusBadRequest {
		t.Errorf("an unknown format got status %d", status)
	}
	if metric(c, "lyon", "milepost_not_ready") != 1 || metric(c, "lyon", "milepost_ready") != 0 || metric(c, "lyon", "milepost_quorum_wait_seconds") == 0 {
		t.Error("the metrics do not report the missing quorum")
	}
	c.Eventually("the missing quorum to be logged", func() bool { return c.Logged("lyon", "code=no_quorum") })
	err := <-told
	nodetest.WantCode(t, err, "unknown")
	for _, words := range []string{"there is no quorum", "leeds (unreachable)", "mutual (unreachable)"} {
		if !strings.Contains(err.Error(), words) {
			t.Errorf("the submission error %q does not contain %q", err, words)
		}
	}
}

func testWellAgain(t *testing.T, c *nodetest.Harness) {
	c.StartNode("leeds")
	c.StartNode("mutual")
	c.WaitAgreed()
	for _, id := range c.IDs() {
		c.Eventually(id+" being ready", func() bool {
			status, body := readyz(c, id, "")
			return status == http.StatusOK && body == "ready\n"
		})
		c.Eventually(id+" to log that it is ready", func() bool { return c.Logged(id, `msg="ready: records can be sent here"`) })
	}
	c.Ack("leeds", c.Readings(1)...)
	c.Eventually("no node to be reported as missing", func() bool {
		st := c.Nodes[c.WaitLeader()].Status()
		up := 0
		for _, p := range st.Peers {
			if p.Sighting != nil && p.Error == nil && p.Ready {
				up++
			}
		}
		return len(st.Silent) == 0 && up == 3
	})
	if !c.Logged("lyon", `msg="peer is cosigning again" peer=mutual`) {
		t.Error("the peer's return was not logged")
	}
}

// A new node knows no members yet. It must return a temporary error rather than reject their keys.
func TestRequestsBeforeTheGenesisIsApplied(t *testing.T) {
	t.Parallel()
	c := nodetest.New(t, nil)
	c.StartNode("lyon")
	_, err := c.As("lyon", nodetest.Dealer).Governance(t.Context(), false)
	nodetest.WantCode(t, err, "no_head")
}

// readyz requests /readyz anonymously.
func readyz(c *nodetest.Harness, id, format string) (status int, body string) {
	c.T.Helper()
	entry, err := c.Cluster.Cluster.Node(id)
	nodetest.Must(c.T, err)
	pin, err := c.Key("node/"+id, keyfile.UseTLS).Public()
	nodetest.Must(c.T, err)
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: certs.ClientConfig(nil, pin, "http/1.1"), DisableKeepAlives: true}}
	resp, err := client.Get("https://" + entry.Address + "/readyz?format=" + format)
	nodetest.Must(c.T, err)
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	nodetest.Must(c.T, err)
	return resp.StatusCode, string(data)
}
