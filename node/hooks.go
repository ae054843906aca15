package node

import (
	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/setback"
)

// testHooks lets this package's tests simulate a faulty or dishonest node. No hook is set in production.
type testHooks struct {
	program        fsm.Program                         // simulates another version
	clockUnchecked bool                                // skips the leader's clock check
	rounds         func() bool                         // enables or disables cosigning rounds
	propose        func() error                        // runs before each proposal; an error fails the batch
	submit         func([][]byte) *client.SubmitAnswer // fakes the leader's response, unless it returns nil
	status         func(*client.Status)                // alters the status response
	maxTree        int                                 // size limit of tree.db in bytes; 0 uses Config.MaxSize
	transport      func(raft.Transport) raft.Transport // wraps all outgoing Raft messages
	shameless      bool                                // keeps running after a fork is detected
	cosign         func([]certs.Sig) []certs.Sig       // alters cosignatures returned to peers
	ledgerEntry    func([]byte) []byte                 // alters ledger entries returned to peers
	reach          func(*setback.Reach) error          // alters or fails the progress response
}
