package importplan

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

// A plain reading bypasses record.Sign, but must give the same note, or the same error for another member's key.
func TestReadingIsSignedAsByRecordSign(t *testing.T) {
	plan := build(t, nil, readingMap, "Date,Odo\n2024-03-14,30100\n")
	draft, c := slices.Collect(plan.Entries(0))[0].Draft.Record(), plan.config
	c.Author.Origin = "milepost.example/test/" + strings.Repeat("0", 40)
	text, err := c.text(draft)
	must(t, err)
	for _, name := range []string{member, "dealer.example/turin"} {
		c.Author.Key, err = certs.NewEd25519Signer(name, make([]byte, certs.SeedSize))
		must(t, err)
		want, wantErr := record.Sign(text, c.Author.Key)
		got, err := c.sign(draft, nil)
		if (err == nil) != (name == member) || fault.Code(err) != fault.Code(wantErr) || !bytes.Equal(got, want) {
			t.Errorf("key of %s: got %q and the error %v; want %q and %v", name, got, err, want, wantErr)
		}
	}
}
