package registry_test

import (
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/internal/fixture"
)

func TestPeersAreKnownBeforeAndAfterBootstrap(t *testing.T) {
	c := fixture.Cluster(t, 2)
	lyon, turin := fixture.Open(t, c, "lyon"), fixture.Open(t, c, "turin")
	check := func(missing int) {
		t.Helper()
		for pin, want := range map[string]string{turin.Keys.Identity().Pin(): "turin", lyon.Keys.Identity().Pin(): "", "x": ""} {
			if id, ok := lyon.Registry.RaftPeer(pin); id != want || ok != (want != "") {
				t.Errorf("RaftPeer(%s) = %q, %v; want %q", pin, id, ok, want)
			}
		}
		if got := len(lyon.Registry.MissingGenesisRecords()); got != missing {
			t.Errorf("%d bootstrap records are missing, want %d", got, missing)
		}
		fixture.Must(t, lyon.Registry.PolicyError())
	}
	check(len(lyon.Founding.Records))
	lyon.Bootstrap(t, time.Now())
	check(0)
	for id, code := range map[string]string{"turin": "behind", "oslo": "node_unknown"} {
		if err := lyon.Registry.RequirePublished(id); fault.Code(err) != code {
			t.Errorf("RequirePublished(%s) = %v, want %s", id, err, code)
		}
	}
}
