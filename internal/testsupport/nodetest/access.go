package nodetest

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// Grant submits an access.granted record as Dealer and returns its leaf hash.
func (c *Harness) Grant(vin string, grantee jcs.Field, expires time.Time, types jcs.Value) string {
	c.T.Helper()
	return c.GrantBy(Dealer, vin, grantee, expires, types)
}

func (c *Harness) GrantBy(member, vin string, grantee jcs.Field, expires time.Time, types jcs.Value) string {
	c.T.Helper()
	signer, err := c.Signer(member)
	Must(c.T, err)
	d := c.Draft(vin)
	d.Author = member
	d.Type, d.Subjects = rectype.AccessGranted, []string{"access/" + vin}
	d.Body = jcs.Make(
		jcs.Field{Name: "basis", Value: jcs.Text("ownership_papers")}, jcs.Field{Name: "expires", Value: jcs.Text(record.FormatUTC(expires))},
		jcs.Field{Name: "grantee", Value: jcs.Make(grantee)}, jcs.Field{Name: "purpose", Value: jcs.Text("sale")},
		jcs.Field{Name: "types", Value: types})
	answer := c.AckAs("leeds", member, c.Sign(d, signer))
	c.WaitPublished(answer)
	return answer.Records[0].LeafHash
}

// WaitPublished waits until every node has published a checkpoint that covers an acknowledged submission.
func (c *Harness) WaitPublished(answer *client.SubmitAnswer) {
	c.T.Helper()
	for _, id := range c.IDs() {
		c.Eventually("the published head at "+id, func() bool { return c.Nodes[id].Status().Published >= answer.Size })
	}
}

// GrantUses counts the access.used records on a vehicle's access history.
func (c *Harness) GrantUses(vin string) (n int) {
	c.T.Helper()
	size, _ := c.WaitAgreed()
	c.WaitPublished(&client.SubmitAnswer{Size: size})
	for _, e := range c.accessHistory("leeds", vin) {
		if e.Type == rectype.AccessUsed {
			n++
		}
	}
	return n
}

// accessHistory returns a vehicle's access records in a node's published tree. It reads entry bundles, because any
// other kind of request would itself be logged as a read.
func (c *Harness) accessHistory(id, vin string) (records []*record.Record) {
	c.T.Helper()
	const width = 256
	size := c.Nodes[id].Status().Published
	for first := uint64(0); first < size; first += width {
		path := fmt.Sprintf("/tile/entries/%03d", first/width)
		if size-first < width {
			path += fmt.Sprintf(".p/%d", size-first)
		}
		bundle, err := c.As(id, Auditor).Get(c.T.Context(), path)
		Must(c.T, err)
		for len(bundle) > 0 {
			end := 2 + int(binary.BigEndian.Uint16(bundle))
			if r, err := record.Open(bundle[2:end]); err == nil && r.Lists("access/"+vin) { // seals are not records
				records = append(records, r)
			}
			bundle = bundle[end:]
		}
	}
	return records
}

// Readers lists the logged reads of a vehicle that did not use a grant. The result is sorted, and each string has
// the form "MEMBER RIGHT".
func (c *Harness) Readers(id, car string) []string {
	var all []string
	for _, r := range c.accessHistory(id, car) {
		if r.Type == rectype.AccessRead {
			all = append(all, r.Body.Get("member").Str+" "+r.Body.Get("right").Str)
		}
	}
	slices.Sort(all)
	return all
}

func HistoryWithAccess(t *testing.T, c *Harness, subject string) (h client.HistoryAnswer) {
	t.Helper()
	data, err := c.As("leeds", Dealer).Get(t.Context(), client.HistoryPath(subject)+"?with=access")
	Must(t, err)
	Must(t, json.Unmarshal(data, &h))
	return h
}
