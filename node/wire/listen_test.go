package wire_test

import (
	"fmt"
	"net"
	"strings"
	"syscall"
	"testing"

	"github.com/milepost-log/milepost/node/wire"
)

// An address that is not yet available, as at boot, is not reported as a port conflict.
func TestListenHint(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, taken := net.Listen("tcp", l.Addr().String())
	_, elsewhere := net.Listen("tcp", "192.0.2.1:7401")
	for _, test := range []struct {
		err  error
		want string
	}{
		{taken, "stop the program"}, {elsewhere, "check that the address belongs to this machine and its network is up; if peers use a different address, set listen in the [[node]] entry"}, {fmt.Errorf("listen: %w", syscall.EACCES), "below 1024"},
	} {
		if got := wire.ListenHint(test.err); test.err == nil || !strings.Contains(got, test.want) {
			t.Errorf("%v: %q", test.err, got)
		}
	}
}
