package node_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/record/jcs"
)

const someOrigin = "milepost.example/demo/0123456789012345678901234567890123456789"

// seeded derives deterministic keys from their purpose.
func seeded(holder, use, name string) (*keyfile.Key, error) {
	return keyfile.NewKey(use, name, strings.NewReader((holder + use + name + strings.Repeat(".", 32))))
}

func requestFor(t testing.TB, kind, name, origin string, details jcs.Value) *cluster.Request {
	t.Helper()
	q, err := cluster.NewRequest(kind, name, origin, details, []string{"chief", "deputy"}, seeded)
	nodetest.Must(t, err)
	return q
}

func oslo(t testing.TB) *cluster.Request {
	return requestFor(t, cluster.AskMember, "dealer.example/oslo", someOrigin, jcs.Make(
		jcs.Field{Name: "country", Value: jcs.Text("NO")}, jcs.Field{Name: "kind", Value: jcs.Texts([]string{"DLR"})},
		jcs.Field{Name: "legal_name", Value: jcs.Text("Oslo Bil AS")}, jcs.Field{Name: "zone", Value: jcs.Text("Europe/Oslo")}))
}

func TestRequestRoundTrip(t *testing.T) {
	t.Parallel()
	spare := &cluster.Request{Kind: cluster.AskKey, Name: "dealer.example/oslo", Origin: someOrigin}
	k, err := seeded("", keyfile.UseRecord, "dealer.example/oslo")
	nodetest.Must(t, err)
	nodetest.Must(t, spare.Add(k, "anna", jcs.Make(jcs.Field{Name: "kind", Value: jcs.Text("obd")})))
	for name, q := range map[string]*cluster.Request{
		"a member":            oslo(t),
		"a node":              requestFor(t, cluster.AskNode, "oslo", someOrigin, (&cluster.NodeConfig{Address: "127.0.0.1:1", Member: "dealer.example/oslo"}).Details()),
		"a governor":          requestFor(t, cluster.AskGovernor, "board.example/chair", someOrigin, jcs.Value{}),
		"an initial governor": requestFor(t, cluster.AskGovernor, "board.example/chair", "", jcs.Value{}),
		"an actor's device":   spare,
	} {
		back, err := cluster.ParseRequest(q.Bytes())
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if !bytes.Equal(back.Bytes(), q.Bytes()) || !bytes.Equal(back.Body().Bytes(), q.Body().Bytes()) {
			t.Errorf("%s changed in a round trip to %s", name, back.Bytes())
		}
		for _, secret := range []string{"seed", "private"} {
			if strings.Contains(string(q.Bytes()), secret) {
				t.Errorf("%s holds a %s", name, secret)
			}
		}
	}
}

func TestRequestsAreStrict(t *testing.T) {
	t.Parallel()
	good := string(oslo(t).Bytes())
	founder := string(requestFor(t, cluster.AskGovernor, "board.example/chair", "", jcs.Value{}).Bytes())
	admin := oslo(t).Keys[0]
	for name, c := range map[string]struct{ in, from, to, code string }{
		"no newline":                 {good, "\n", "", "request_file"},
		"a space":                    {good, `"kind":`, `"kind": `, "request_file"},
		"another format":             {good, "request@v1", "request@v2", "request_file"},
		"an unknown field":           {good, `{"details"`, `{"a":1,"details"`, "request_file"},
		"another kind":               {good, `"kind":"member","name"`, `"kind":"king","name"`, "request_file"},
		"a detail out of place":      {good, `"country"`, `"colour"`, "request_file"},
		"no origin":                  {good, `,"origin":"` + someOrigin + `"`, "", "request_file"},
		"another log":                {good, `demo/0123`, `demo/0124`, "pop"},
		"no log":                     {good, `demo/0123`, `demo/01`, "request_file"},
		"another name":               {good, `"name":"dealer.example/oslo"`, `"name":"dealer.example/oslp"`, "request_file"},
		"an invalid name":            {good, `"name":"dealer.example/oslo"`, `"name":"Oslo"`, "request_file"},
		"another actor's same key":   {good, `"actor":"deputy"`, `"actor":"chief"`, "request_file"},
		"no TLS key":                 {good, `"use":"tls"`, `"use":"record"`, "request_file"},
		"a key for another use":      {good, `"use":"record"`, `"use":"admin"`, "request_file"},
		"keys out of order":          {good, `"use":"admin"`, `"use":"tls"`, "request_file"},
		"an admin key without actor": {good, `"actor":"chief",`, "", "request_file"},
		"no key":                     {founder, founder[strings.Index(founder, `"keys":[`)+8 : strings.Index(founder, `],"kind"`)], "", "request_file"},
		"two governors' keys": {founder, `"keys":[`, `"keys":[` + founder[strings.Index(founder, `"keys":[`)+8:strings.Index(founder, `],"kind"`)] + ",",
			"request_file"},
		"an invalid proof":           {good, `"pop":"`, `"pop":"AAAA`, "pop"},
		"a founder's proof":          {founder, `"public"`, `"pop":"AAAA","public"`, "pop"},
		"a weak key":                 {good, admin.Public, "dealer.example/oslo+00000000+AQ==", "key_form"},
		"a cosigner key of a member": {good, `"use":"record"`, `"use":"cosigner"`, "request_file"},
	} {
		data := strings.Replace(c.in, c.from, c.to, 1)
		if name == "no newline" {
			data = strings.TrimSuffix(good, "\n")
		}
		if data == c.in {
			t.Errorf("%s changes nothing", name)
		}
		if _, err := cluster.ParseRequest([]byte(data)); fault.Code(err) != c.code {
			t.Errorf("%s: want %s, got %v [%s]", name, c.code, err, fault.Code(err))
		}
	}
}

func FuzzParseRequest(f *testing.F) {
	f.Add(oslo(f).Bytes())
	f.Add(requestFor(f, cluster.AskGovernor, "board.example/chair", "", jcs.Value{}).Bytes())
	f.Add(requestFor(f, cluster.AskNode, "oslo", someOrigin, jcs.Value{}).Bytes())
	f.Fuzz(func(t *testing.T, data []byte) {
		q, err := cluster.ParseRequest(data)
		if err != nil {
			return
		}
		if !bytes.Equal(q.Bytes(), data) {
			t.Fatal("the request changed in a round trip")
		}
		q.Body()
	})
}

func TestPromoteKeyReplacesTheCurrentKey(t *testing.T) {
	t.Parallel()
	c := &cluster.Cluster{}
	c.SetDir(t.TempDir())
	const holder, use, name = "dealer.example/lyon", keyfile.UseRecord, "dealer.example/lyon"
	if _, err := c.PromoteKey(holder, use, "00000001"); err == nil {
		t.Fatal("PromoteKey succeeded without a replacement key")
	}
	first, made, err := cluster.KeyAt(c.KeyPath(holder, use), use, name, nil)
	if err != nil || !made {
		t.Fatalf("the first key: made %v, %v", made, err)
	}
	again, made, err := cluster.KeyAt(c.KeyPath(holder, use), use, name, nil)
	if err != nil || made || again.Seed != first.Seed {
		t.Fatalf("the same key once more: made %v, %v", made, err)
	}
	if _, _, err := cluster.KeyAt(c.KeyPath(holder, use), use, "dealer.example/turin", nil); fault.Code(err) != "key_file" {
		t.Fatalf("somebody else's key: %v", err)
	}
	next, _, err := cluster.KeyAt(c.NextKeyPath(holder, use), use, name, nil)
	nodetest.Must(t, err)
	former, err := c.PromoteKey(holder, use, "00000001")
	nodetest.Must(t, err)
	read := func(path string) *keyfile.Key {
		k, err := keyfile.ReadKeyFile(path, nil)
		nodetest.Must(t, err)
		return k
	}
	if read(c.KeyPath(holder, use)).Seed != next.Seed || read(former).Seed != first.Seed {
		t.Fatal("the keys are not where they should be")
	}
	if filepath.Base(former) != "dealer.example_lyon.record.00000001.key" {
		t.Errorf("the former key is in %s", former)
	}
	// An interruption between the two renames leaves only the next key.
	nodetest.Must(t, os.Rename(c.KeyPath(holder, use), c.NextKeyPath(holder, use)))
	if _, err := c.PromoteKey(holder, use, "00000002"); err != nil || read(c.KeyPath(holder, use)).Seed != next.Seed {
		t.Fatalf("after an interrupted run: %v", err)
	}
}
