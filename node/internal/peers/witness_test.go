package peers

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
)

// A peer that stops after receiving the request is reported as unreachable, not as having an unknown outcome.
func TestCosignRequestIsRepeatedAfterABrokenConnection(t *testing.T) {
	identity, err := certs.NewTLSIdentity(make([]byte, certs.SeedSize))
	if err != nil {
		t.Fatal(err)
	}
	peer := httptest.NewUnstartedServer(nil)
	peer.Config.Handler = http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		peer.Listener.Close()
		panic(http.ErrAbortHandler)
	})
	acceptAll := func(_, _ string) error { return nil }
	peer.Listener = tls.NewListener(peer.Listener, certs.ServerConfig(identity, acceptAll, "http/1.1"))
	peer.Start()
	defer peer.Close()

	link := newLink("turin", client.NewClient(peer.Listener.Addr().String(), identity.Pin(), identity, nil))
	noProof := func(context.Context, uint64) [][32]byte { return nil }
	if _, err := link.Cosign(t.Context(), t.Context(), 1, []byte("checkpoint"), noProof); fault.Code(err) != "unreachable" {
		t.Errorf("got the code %q: %v", fault.Code(err), err)
	}
}

func TestCosignRequestWithoutItsProofIsNotSent(t *testing.T) {
	link := newLink("turin", client.NewClient("127.0.0.1:1", "", nil, func(context.Context, string, string) (net.Conn, error) {
		t.Error("the request was sent")
		return nil, net.ErrClosed
	}))
	link.old = 5
	noProof := func(context.Context, uint64) [][32]byte { return nil }
	if _, err := link.Cosign(t.Context(), t.Context(), 9, []byte("checkpoint"), noProof); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want an error that RecordCosign ignores", err)
	}
}

// Only the canonical encoding of an add-checkpoint request is accepted.
func FuzzCosignRequest(f *testing.F) {
	head := "milepost.example/demo/0123456789abcdef0123456789abcdef01234567\n3\nAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=\n\n— x AAAA\n"
	hash := strings.Repeat("A", 43) + "=\n"
	f.Add([]byte("old 0\n\n" + head))
	f.Add([]byte("old 2\n" + hash + hash + "\n" + head))
	f.Add([]byte("old 02\n" + hash + "\n" + head))
	f.Add([]byte("old 2\n" + hash[:42] + "B=\n\n" + head))
	f.Add([]byte("old 18446744073709551616\n\n" + head))
	f.Add([]byte("old 0\n" + strings.Repeat(hash, 64) + "\n" + head))
	f.Add([]byte("\n\n"))
	f.Fuzz(func(t *testing.T, body []byte) {
		r, err := ParseCosignRequest(body)
		if err != nil {
			if code := fault.Code(err); code != "request_form" {
				t.Errorf("code %q", code)
			}
			return
		}
		if again := FormatCosignRequest(r); !bytes.Equal(again, body) {
			t.Errorf("%q was accepted, but is re-encoded as %q", body, again)
		}
		if len(r.Proof) > 63 {
			t.Errorf("%d hashes", len(r.Proof))
		}
	})
}
