package node_test

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"testing"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
)

// A response is built before it is sent, so a slow reader holds no view open and cannot make tree.db grow.
func TestSlowReadersHoldNoView_Long(t *testing.T) {
	t.Parallel()
	c := nodetest.Start(t, nil)
	car := nodetest.NewVIN()
	first := c.Ack("leeds", c.Reading(car, 50_000)).Records[0].LeafHash
	for range 8 {
		c.Ack("leeds", c.Visits(car, first, 12)...) // 6 MB, more than the socket buffers hold
	}
	c.WaitAgreed()
	few := func() bool { return c.Nodes["leeds"].Views() == 1 } // the latest view is also the published one
	c.Eventually("the node to become idle", few)
	entry, err := c.Cluster.Cluster.Node("leeds")
	nodetest.Must(t, err)
	identity, err := c.Key(nodetest.Dealer, "tls").TLS()
	nodetest.Must(t, err)
	pin, err := c.Key("node/leeds", "tls").Public()
	nodetest.Must(t, err)
	for range 5 {
		tcp, err := net.Dial("tcp", entry.Address)
		nodetest.Must(t, err)
		defer tcp.Close()
		nodetest.Must(t, tcp.(*net.TCPConn).SetReadBuffer(4<<10))
		conn := tls.Client(tcp, certs.ClientConfig(identity, pin, "http/1.1"))
		fmt.Fprintf(conn, "GET /v1/vehicles/%s HTTP/1.1\r\nHost: x\r\n\r\n", car)
		_, err = io.ReadFull(conn, make([]byte, 1000)) // read nothing further
		nodetest.Must(t, err)
	}
	// Views of newer checkpoints are released while the readers stay stalled.
	c.Ack("leeds", c.Reading(nodetest.NewVIN(), 50_000))
	c.Eventually("the views to be released despite the stalled readers", few)
}
