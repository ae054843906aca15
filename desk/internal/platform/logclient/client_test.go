package logclient

import (
	"context"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
)

func TestFailover(t *testing.T) {
	c := New(Config{}, &client.Client{Address: "a"}, &client.Client{Address: "b"}, &client.Client{Address: "c"})
	type failures map[string]string // error code by node
	for _, step := range []struct {
		name     string
		failures failures
		tried    string
		code     string
		offline  bool
	}{
		{name: "own node first", tried: "a"},
		{name: "unavailable nodes are skipped", failures: failures{"a": "unreachable", "b": "behind"}, tried: "abc"},
		{name: "the last responder is preferred", tried: "c"},
		{name: "a refusal is final", failures: failures{"c": "no_access"}, tried: "c", code: "no_access"},
		{name: "outage", failures: failures{"a": "no_leader", "b": "no_quorum", "c": "unreachable"},
			tried: "cab", code: "no_quorum", offline: true},
		{name: "a missing document is not an outage",
			failures: failures{"a": "not_here", "b": "not_here", "c": "not_here"},
			tried:    "cab", code: "not_here"},
	} {
		tried, code := "", ""
		err := c.Do(t.Context(), func(_ context.Context, node *client.Client) error {
			tried += node.Address
			if code := step.failures[node.Address]; code != "" {
				return &fault.Error{Code: code}
			}
			return nil
		})
		if err != nil {
			code = fault.Code(err)
		}
		if tried != step.tried || code != step.code || c.Offline() != step.offline {
			t.Errorf("%s: tried %q, code %q, offline %v", step.name, tried, code, c.Offline())
		}
	}
}

func TestCancelledRequestIsNotAnOutage(t *testing.T) {
	c := New(Config{}, &client.Client{}, &client.Client{})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	calls := 0
	err := c.Do(ctx, func(context.Context, *client.Client) error {
		calls++
		cancel()
		return &fault.Error{Code: "unreachable"}
	})
	if err == nil || calls != 1 || c.Offline() {
		t.Errorf("error %v after %d calls, offline %v", err, calls, c.Offline())
	}
}

func TestOfflineClientUsesTheClusterFile(t *testing.T) {
	c := New(Config{Member: "dealer.example", Cluster: &cluster.Cluster{Members: []cluster.MemberConfig{
		{Name: "dealer.example", LegalName: "Garage", Zone: "Europe/Paris"},
	}}})
	name, zone := c.Host(t.Context()).LegalName, c.Zone(t.Context())
	if name != "Garage" || zone.String() != "Europe/Paris" {
		t.Errorf("host is %q in %v", name, zone)
	}
	if c.Registered(t.Context(), "key")[0] {
		t.Error("a key counts as registered although no node confirmed it")
	}
}
