package node_test

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// memberKinds lists the read classes that each kind of member sees without a grant. The column "wrote" applies to a
// member that has recorded a reading (if permitted) and opened a dispute. The column "not" applies to a member that
// has done neither. Members always see their own records. The table is transcribed from the specification.
var memberKinds = []struct{ kind, wrote, not string }{
	{"DLR", "VWA", ""}, {"MFR", "", ""}, {"PTI", "V", ""}, {"INS", "", ""}, {"FIN", "", ""}, {"ARB", "", ""}, {"FLT", "", ""}, {"AUD", "VA", "VA"},
}

func ofKind(kind string, wrote bool) string {
	if wrote {
		return strings.ToLower(kind) + ".writer.example"
	}
	return strings.ToLower(kind) + ".stranger.example"
}

// For every vehicle record type, the API shows each kind of member and each grantee exactly its read classes, both
// for single records and for whole histories. Case rules are disabled.
func TestEveryTypeForEveryKindOfMember_Long(t *testing.T) {
	t.Parallel()
	var more strings.Builder
	for _, m := range memberKinds {
		for _, wrote := range []bool{true, false} {
			fmt.Fprintf(&more, "[[member]]\nname = %q\nlegal_name = %q\nkind = [%q]\ncountry = \"FR\"\nzone = \"UTC\"\nadmins = [\"chief\", \"deputy\"]\n\n", ofKind(m.kind, wrote), m.kind, m.kind)
		}
	}
	c := nodetest.NewWith(t, embed.Config{Text: strings.Replace(embed.Example, "[[node]]", more.String()+"[[node]]", 1)}, func(_ string, cfg *node.Config) { cfg.Lie(node.Lies{Lawless: true}) })
	for _, n := range c.Cluster.Cluster.Nodes {
		c.StartNode(n.ID)
	}
	c.WaitReady()
	const car = "1N4AZ0CP1DC900001" // the VIN used in the examples
	classes, hashes, authors := oneOfEachType(c, car)

	secret := sha256.Sum256([]byte("the secret of the buyer's link"))
	ofVehicle, some := []string{}, []string{"insurance.event/1", "odometer.reading/1"}
	for typ, class := range classes {
		if strings.Contains(class, "V") {
			ofVehicle = append(ofVehicle, typ)
		}
	}
	slices.Sort(ofVehicle)
	c.GrantBy("dlr.writer.example", car, jcs.Field{Name: "secret_sha256", Value: jcs.Text(fmt.Sprintf("%x", sha256.Sum256(secret[:])))}, time.Now().Add(time.Hour), jcs.Texts(ofVehicle))
	c.GrantBy("dlr.writer.example", car, jcs.Field{Name: "member", Value: jcs.Text("ins.stranger.example")}, time.Now().Add(time.Hour), jcs.Texts(some))

	type reader struct {
		name   string
		client *client.Client
		sees   func(typ, class string) bool
	}
	byClass := func(letters string) func(string, string) bool {
		return func(_, class string) bool { return strings.ContainsAny(class, letters) }
	}
	link, err := c.Client("leeds", "")
	nodetest.Must(t, err)
	defer link.Close()
	link.Grant = base64.StdEncoding.EncodeToString(secret[:])
	readers := []reader{{"nobody", c.As("leeds", ""), func(string, string) bool { return false }}, {"a buyer by a link", link, byClass("V")}}
	for _, m := range memberKinds {
		for _, wrote := range []bool{true, false} {
			r := reader{name: ofKind(m.kind, wrote)}
			r.client, r.sees = c.As("leeds", r.name), byClass("C"+map[bool]string{true: m.wrote, false: m.not}[wrote])
			if r.name == "ins.stranger.example" {
				r.sees = func(typ, class string) bool { return slices.Contains(some, typ) || strings.Contains(class, "C") }
			}
			others := r.sees
			r.sees = func(typ, class string) bool { return authors[typ] == r.name || others(typ, class) }
			readers = append(readers, r)
		}
	}
	for _, r := range readers {
		t.Run(r.name, func(t *testing.T) {
			for typ, hash := range hashes {
				err := nodetest.Retry(func() error { _, err := r.client.Get(t.Context(), "/v1/records/"+hash); return err })
				if sees := r.sees(typ, classes[typ]); sees != (err == nil) {
					t.Errorf("%s (%s): %v, want %v", typ, classes[typ], err, sees)
				}
			}
			data, err := r.client.Get(t.Context(), client.HistoryPath(record.VehicleSubject(car)))
			if err != nil {
				if r.sees("odometer.reading/1", "V") || !slices.Contains([]string{"no_access", "unauthenticated"}, fault.Code(err)) {
					t.Errorf("fetching the history: %v", err)
				}
				return
			}
			var h client.HistoryAnswer
			nodetest.Must(t, json.Unmarshal(data, &h))
			for _, e := range h.Entries {
				for typ, hash := range hashes {
					if hash == e.LeafHash && (e.Note != "") != r.sees(typ, classes[typ]) {
						t.Errorf("%s in the history: shown %v", typ, e.Note != "")
					}
				}
			}
		})
	}
}

// oneOfEachType submits the example of every vehicle record type. It returns their read classes (from the record
// package's testdata/rights.txt), leaf hashes and authors.
func oneOfEachType(c *nodetest.Harness, car string) (classes, hashes, authors map[string]string) {
	c.T.Helper()
	text, err := os.ReadFile("../record/testdata/rights.txt")
	nodetest.Must(c.T, err)
	classes, hashes, authors = map[string]string{}, map[string]string{}, map[string]string{}
	waiting := map[string]*record.Type{}
	for line := range strings.Lines(string(text)) {
		if cells := strings.Split(line, " | "); len(cells) == 4 && line[0] != '#' {
			if def := record.Lookup(cells[0]); slices.ContainsFunc(def.Subjects, func(s string) bool { return slices.Contains([]string{"vehicle", "workshop", "access"}, s) }) {
				classes[def.Name], waiting[def.Name] = cells[1], def
			}
		}
	}
	there := func(typ string) string { return hashes[typ] }
	second := c.AckAs("leeds", "dlr.writer.example", exampleOf(c, record.Lookup("odometer.reading/1"), "dlr.writer.example", car, nil, "")).Records[0].LeafHash
	for len(waiting) > 0 {
		before := len(waiting)
		for name, def := range waiting {
			if note := exampleOf(c, def, writerOf(def), car, there, second); note != nil {
				hashes[name], authors[name] = c.AckAs("leeds", "dlr.writer.example", note).Records[0].LeafHash, writerOf(def)
				delete(waiting, name)
			}
		}
		if len(waiting) == before {
			c.T.Fatalf("these types refer to records that do not exist: %v", waiting)
		}
	}
	for _, m := range memberKinds { // every member writes at least one record
		author := ofKind(m.kind, true)
		for _, typ := range []string{"odometer.reading/1", "dispute.opened/1"} {
			if def := record.Lookup(typ); slices.Contains(def.Writers, m.kind) || slices.Contains(def.Writers, "any") {
				c.AckAs("leeds", author, exampleOf(c, def, author, car, there, second))
			}
		}
	}
	c.WaitAgreed()
	return classes, hashes, authors
}

// writerOf is a member that may write a type.
func writerOf(def *record.Type) string {
	for _, m := range memberKinds {
		if slices.Contains(def.Writers, m.kind) {
			return ofKind(m.kind, true)
		}
	}
	if slices.Contains(def.Writers, "NODE") {
		return nodetest.Dealer
	}
	return "dlr.writer.example"
}

// exampleOf signs a type's example with references to existing records, or returns nil if one is still missing. An
// odometer replacement refers to two different readings.
func exampleOf(c *nodetest.Harness, def *record.Type, author, car string, there func(typ string) string, second string) []byte {
	c.T.Helper()
	body, err := jcs.Read([]byte(def.Example))
	nodetest.Must(c.T, err)
	if def.Field("note") != nil { // a reading of this log
		body = body.With("note", jcs.Text(base64.StdEncoding.EncodeToString(c.Reading(car, 50_000))))
	}
	ofItsOwn := def.Name == fsm.DocumentErased // needs a record by the same author that is not part of a case
	if ofItsOwn {
		reading := c.AckAs("leeds", author, exampleOf(c, record.Lookup("odometer.reading/1"), author, car, nil, "")).Records[0].LeafHash
		body = jcs.Make(jcs.Field{Name: "basis", Value: jcs.Text("request")}, jcs.Field{Name: "digest", Value: jcs.Text(fmt.Sprintf("%x", sha256.Sum256(nil)))},
			jcs.Field{Name: "record", Value: jcs.Text(reading)})
	}
	signer, err := c.Signer(author)
	nodetest.Must(c.T, err)
	d := c.Draft(car)
	d.Author, d.Type, d.Body, d.More = author, def.Name, body, nodetest.PhotoAttachment()
	d.Subjects, err = def.SubjectsOf(body, author, record.VehicleSubject(car), "campaign/26V-014")
	nodetest.Must(c.T, err)
	if ofItsOwn {
		return c.Sign(d, signer)
	}
	r, err := record.Open(c.Sign(d, signer))
	nodetest.Must(c.T, err)
	used := map[string]bool{}
	for _, ref := range r.References() {
		if ref.Type == def.Name { // a reference to the same type is optional
			d.Body.Obj = slices.DeleteFunc(slices.Clone(d.Body.Obj), func(f jcs.Field) bool { return "body."+f.Name == ref.At })
			continue
		}
		hash := there(cmp.Or(ref.Type, body.Get("replacement_type").Str, "odometer.reading/1"))
		if hash == "" {
			return nil
		}
		if used[hash] {
			hash = second
		}
		used[hash] = true
		d.Body, err = def.EachHash(d.Body, func(at, text string) (string, error) {
			if at == ref.At {
				return hash, nil
			}
			return text, nil
		})
		nodetest.Must(c.T, err)
	}
	return c.Sign(d, signer)
}
