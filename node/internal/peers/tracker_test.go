package peers_test

import (
	"context"
	"slices"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/api"
	"github.com/milepost-log/milepost/node/internal/fixture"
)

func TestLinksAreReusedUntilDisconnected(t *testing.T) {
	tracker := fixture.Open(t, fixture.Cluster(t, 3), "lyon").Peers
	if ids := tracker.IDs(); !slices.Equal(ids, []string{"leeds", "turin"}) || tracker.Link("lyon") != nil {
		t.Errorf("peers: %q", ids)
	}
	link := tracker.Link("turin")
	if tracker.Link("turin") != link {
		t.Error("the link was not reused")
	}
	tracker.Disconnect()
	if tracker.Link("turin") == link {
		t.Error("the link survived Disconnect")
	}
}

func TestRejectionsAreCountedButLoggedOnce(t *testing.T) {
	tracker := fixture.Open(t, fixture.Cluster(t, 3), "lyon").Peers
	for i := range 100 {
		if tracker.RecordRejection("turin", 1, fault.New("consistency", "", "bad proof"), "request") != (i == 0) {
			t.Errorf("wrong logging decision for rejection %d", i)
		}
	}
	tracker.Blame("leeds", 1, api.ErrNoLeader) // temporary, so not the peer's fault
	if all := tracker.Rejections(); len(all) != 1 || all[0].Node != "turin" || all[0].Count != 100 {
		t.Errorf("rejections: %+v", all)
	}
}

func TestPeerIsSilentUntilItCosignsAgain(t *testing.T) {
	tracker := fixture.Open(t, fixture.Cluster(t, 3), "lyon").Peers
	for id, err := range map[string]error{"turin": api.ErrStopping, "removed": api.ErrStopping, "leeds": context.Canceled} {
		tracker.RecordCosign(id, 5, err)
	}
	if silent := tracker.Silent(); len(silent) != 1 || silent[0].Node != "turin" {
		t.Errorf("silent peers: %+v", silent)
	}
	tracker.RecordCosign("turin", 6, nil)
	if silent := tracker.Silent(); len(silent) != 0 {
		t.Errorf("silent peers after recovery: %+v", silent)
	}
}
