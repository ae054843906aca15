package peers

import (
	"bytes"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
)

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
