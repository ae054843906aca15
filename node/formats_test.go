package node_test

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"flag"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/embed"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// testdata/formats/<version> holds files written by that version. They never change, and every later version must
// read them.
//
//	cluster.zip         a stopped cluster: configuration, genesis, policy, keys, data of keptNodes, a backup
//	car.mileproof       a proof file
//	receipt.tlog-proof  the receipt of reading.record
//	trust.policy        the policy for both
//	*.key               a key, unencrypted and with the passphrase "demo"
//	expected.json       the expected contents and SHA-256 of each file
//
// To create the directory for a new formatsVersion, run:
//
//	go test ./node -run TestFormats -update
const formatsVersion = "v1"

var update = flag.Bool("update", false, "write the fixture directory for a new version")

const formatsDir = "testdata/formats"

// keptNodes are a majority of the voters; the other nodes catch up from them.
var keptNodes = []string{"lyon", "turin"}

// formatsExpected is expected.json.
type formatsExpected struct {
	Origin  string            `json:"origin"`
	Size    uint64            `json:"tree_size"`
	Root    string            `json:"root"`
	Subject string            `json:"subject"`
	Records int               `json:"records"`
	Scope   string            `json:"scope"`
	Key     string            `json:"key"`
	SHA256  map[string]string `json:"sha256"`
}

func TestFormats(t *testing.T) {
	t.Parallel()
	if *update {
		writeFormats(t, filepath.Join(formatsDir, formatsVersion))
	}
	dirs, err := filepath.Glob(formatsDir + "/v*")
	nodetest.Must(t, err)
	if len(dirs) == 0 {
		t.Fatal("no format fixtures were found")
	}
	for _, dir := range dirs {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			t.Parallel()
			readFormats(t, dir)
		})
	}
}

func readFormats(t *testing.T, dir string) {
	var want formatsExpected
	data, err := os.ReadFile(filepath.Join(dir, "expected.json"))
	nodetest.Must(t, err)
	nodetest.Must(t, json.Unmarshal(data, &want))
	files := map[string][]byte{}
	for name, sum := range want.SHA256 {
		files[name], err = os.ReadFile(filepath.Join(dir, name))
		nodetest.Must(t, err)
		if h := sha256.Sum256(files[name]); hex.EncodeToString(h[:]) != sum {
			t.Errorf("the fixture %s has been modified", name)
		}
	}
	policy, err := verify.ParsePolicy(files["trust.policy"])
	nodetest.Must(t, err)

	rep := verify.Verify(files["car.mileproof"], verify.Options{Policy: policy, Now: time.Now(), Subject: want.Subject})
	if !rep.Verified || rep.Records != want.Records || rep.Scope() != want.Scope {
		t.Errorf("%s: %v", rep.Scope(), rep.Failure)
	}
	receipt, err := verify.ParseTLogProof(files["receipt.tlog-proof"])
	nodetest.Must(t, err)
	if _, err := receipt.CheckInclusion(verify.LeafHash(files["reading.record"])); err != nil {
		t.Errorf("the receipt: %v", err)
	}
	if _, err := policy.Check(receipt.Checkpoint, time.Now()); err != nil {
		t.Errorf("the receipt's checkpoint: %v", err)
	}
	for name, passphrase := range map[string]func() ([]byte, error){"plain.key": nil, "passphrase.key": func() ([]byte, error) { return []byte("demo"), nil }} {
		path := filepath.Join(t.TempDir(), name)
		nodetest.Must(t, os.WriteFile(path, files[name], 0o600))
		k, err := keyfile.ReadKeyFile(path, passphrase)
		nodetest.Must(t, err)
		if public, err := k.Public(); err != nil || public != want.Key {
			t.Errorf("%s is the key %s (%v)", name, public, err)
		}
	}
	readStoppedCluster(t, files["cluster.zip"], &want, policy)
}

// readStoppedCluster checks and audits each node's data, then starts the cluster and writes to it.
func readStoppedCluster(t *testing.T, archive []byte, want *formatsExpected, policy *verify.Policy) {
	dir := t.TempDir()
	unzip(t, archive, dir)
	c, err := cluster.LoadCluster(filepath.Join(dir, "cluster.toml"))
	nodetest.Must(t, err)
	for _, id := range keptNodes {
		rep, err := datadir.Audit(t.Context(), c.DataPath(id), datadir.AuditOptions{Policy: policy, Now: time.Now(), Temp: t.TempDir()})
		nodetest.Must(t, err)
		if len(rep.Wrong) > 0 || rep.Size != want.Size || rep.Root != want.Root || rep.Origin != want.Origin {
			t.Errorf("the data of %s: %+v", id, rep)
		}
		if rep := nodetest.CheckDataDir(t, c.DataPath(id)); len(rep.Damage) > 0 || rep.Root != want.Root {
			t.Errorf("the data of %s: %+v", id, rep)
		}
	}
	m, err := datadir.ReadManifest(filepath.Join(dir, "backup"))
	nodetest.Must(t, err)
	if m.TreeSize != want.Size || m.Root != want.Root {
		t.Errorf("the backup: %+v", m)
	}
	for _, f := range m.Files {
		data, err := os.ReadFile(filepath.Join(dir, "backup", f.Name))
		nodetest.Must(t, err)
		if h := sha256.Sum256(data); hex.EncodeToString(h[:]) != f.SHA256 {
			t.Errorf("%s in the backup does not match the manifest", f.Name)
		}
	}

	nodes, cl, h := startStoredCluster(t, c, func(*node.Config) {}, func(id string, n *node.Node) {
		if size, root := n.TreeHead(); slices.Contains(keptNodes, id) && (size != want.Size || verify.Hex(root) != want.Root) {
			t.Errorf("%s starts with a tree of %d leaves, root %x", id, size, root)
		}
	})
	note := h.Reading(want.Subject[len("vehicle/"):], 200_000)
	nodetest.Eventually(t, "the stored cluster to accept a record", func() bool {
		_, err := cl.Submit(t.Context(), note)
		if err != nil && !nodetest.IsOutage(err) {
			t.Fatal(err)
		}
		return err == nil
	})
	file, err := cl.Proof(t.Context(), want.Subject)
	nodetest.Must(t, err)
	if rep := verify.Verify(file, verify.Options{Policy: policy, Now: time.Now(), Subject: want.Subject}); !rep.Verified || rep.Records != want.Records+1 {
		t.Errorf("the new proof file: %s: %v", rep.Scope(), rep.Failure)
	}
	// The stored rules do not list access.read, so reads are not logged and the API reports that. New rules enable
	// it.
	access := func() (h client.HistoryAnswer) {
		data, err := cl.Get(t.Context(), client.HistoryPath(want.Subject)+"?with=access")
		nodetest.Must(t, err)
		nodetest.Must(t, json.Unmarshal(data, &h))
		return h
	}
	if h := access(); h.ReadsSince != 0 || nodes["turin"].ReadsWaiting() != 0 {
		t.Errorf("reads are logged since %d, and %d are pending", h.ReadsSince, nodes["turin"].ReadsWaiting())
	}
	rules := rulesWith(h, c, "NODE", record.Lookup("access.read/1"))
	nodetest.Eventually(t, "rules that enable the new record type", func() bool {
		_, err := cl.Submit(t.Context(), rules)
		if err != nil && !nodetest.IsOutage(err) && fault.Code(err) != "newer_needed" { // the node has not polled all its peers yet
			t.Fatal(err)
		}
		return err == nil
	})
	nodetest.Eventually(t, "the read record on the log", func() bool {
		h := access()
		return h.ReadsSince > 0 && len(nodes["turin"].AccessHistory(want.Subject[len("vehicle/"):])) == 1
	})
}

// startStoredCluster starts the nodes of an unpacked fixture. It also returns the dealer's client of the node turin,
// and a harness that can only sign records.
func startStoredCluster(
	t *testing.T, c *cluster.Cluster, configure func(*node.Config), started func(id string, n *node.Node),
) (map[string]*node.Node, *client.Client, *nodetest.Harness) {
	var err error
	// The ledger holds the original addresses, so redirect them to free ports.
	ports := map[string]string{}
	for i := range c.Nodes {
		c.Nodes[i].Listen, err = embed.FreeAddress()
		nodetest.Must(t, err)
		ports[c.Nodes[i].Address] = c.Nodes[i].Listen
	}
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, ports[address])
	}
	nodes := map[string]*node.Node{}
	for _, n := range c.Nodes {
		own := *c
		own.Nodes = slices.Clone(c.Nodes)
		cfg := node.Config{Cluster: &own, ID: n.ID, Dial: dial}
		configure(&cfg)
		nodes[n.ID], err = node.Start(cfg)
		nodetest.Must(t, err)
		t.Cleanup(func() { nodes[n.ID].Stop(context.Background()) })
		started(n.ID, nodes[n.ID])
	}
	signer, err := keyOf(t, c, nodetest.Dealer, keyfile.UseRecord).Signer()
	nodetest.Must(t, err)
	identity, err := keyOf(t, c, nodetest.Dealer, keyfile.UseTLS).TLS()
	nodetest.Must(t, err)
	pin, err := keyOf(t, c, "node/turin", keyfile.UseTLS).Public()
	nodetest.Must(t, err)
	cl := client.NewClient(c.Nodes[1].Address, pin, identity, dial)
	t.Cleanup(cl.Close)
	return nodes, cl, &nodetest.Harness{T: t, Origin: nodes["turin"].Status().Origin, DealerSigner: signer}
}

// rulesWith returns the genesis rules with further types, all of which have the given writer.
func rulesWith(c *nodetest.Harness, of *cluster.Cluster, writer string, added ...*record.Type) []byte {
	f, err := cluster.ReadFounding(of.FoundingPath())
	nodetest.Must(c.T, err)
	rules := f.Genesis.Body.Get("rules")
	types, rights := rules.Get("types").Strings(), rules.Get("rights").List
	for _, def := range added {
		types = append(types, def.Name)
		rights = append(rights, jcs.Make(
			jcs.Field{Name: "read", Value: jcs.Texts(def.ReadClasses())}, jcs.Field{Name: "type", Value: jcs.Text(def.Name)},
			jcs.Field{Name: "write", Value: jcs.Texts([]string{writer})}))
	}
	slices.Sort(types)
	names := slices.Sorted(slices.Values(of.Governs.Names[:of.Governs.Threshold]))
	var signers []certs.Signer
	for _, name := range names {
		s, err := keyOf(c.T, of, name, keyfile.UseGovernor).Signer()
		nodetest.Must(c.T, err)
		signers = append(signers, s)
	}
	d := c.Draft("VF1AAAA0000000001")
	d.Author, d.Type, d.Subjects = names[0], "rules.published/1", []string{record.Governance}
	d.Body = rules.With("types", jcs.Texts(types)).With("rights", jcs.Array(rights...)).
		With("version", jcs.Number(rules.Get("version").Int+1)).With("prev", jcs.Text(verify.Hex(f.Genesis.Hash)))
	return c.Sign(d, signers...)
}

func keyOf(t testing.TB, c *cluster.Cluster, holder, use string) *keyfile.Key {
	t.Helper()
	k, err := keyfile.ReadKeyFile(c.KeyPath(holder, use), nil)
	nodetest.Must(t, err)
	return k
}

// writeFormats creates the fixture directory of a new version.
func writeFormats(t *testing.T, to string) {
	if _, err := os.Stat(to); err == nil {
		t.Fatalf("%s already exists; released fixtures never change, so a new format needs a new version", to)
	}
	c := nodetest.Start(t, nil)
	car := nodetest.NewVIN()
	reading := c.Reading(car, 23_456)
	ans := c.Ack("turin", reading)
	asked := c.CorrectionRequest(nodetest.OtherDealer, car, reading, 123_456)
	c.Ack("turin", asked, c.CaseStep(nodetest.Dealer, "case.evidence/1", car, asked, asked))
	size, root := c.WaitAgreed()
	want := formatsExpected{Origin: c.Origin, Size: size, Root: verify.Hex(root), Subject: record.VehicleSubject(car), SHA256: map[string]string{}}
	file, err := c.As("turin", nodetest.Dealer).Proof(t.Context(), want.Subject)
	nodetest.Must(t, err)
	rep := verify.Verify(file, verify.Options{Policy: c.TrustPolicy(), Now: time.Now()})
	want.Records, want.Scope = rep.Records, rep.Scope()
	receipt, err := c.As("turin", nodetest.Dealer).Receipt(t.Context(), ans.Records[0].LeafHash)
	nodetest.Must(t, err)
	for _, id := range c.IDs() {
		c.Eventually("the newest head at "+id, func() bool { return c.Nodes[id].Status().Published == size })
	}
	c.Stop()

	from := c.Cluster.Cluster.Path()
	_, err = c.Backup("lyon", filepath.Join(from, "backup"))
	nodetest.Must(t, err)
	relative := *c.Cluster.Cluster
	relative.Dir = "."
	text, err := toml.Marshal(&relative)
	nodetest.Must(t, err)
	nodetest.Must(t, os.WriteFile(filepath.Join(from, "cluster.toml"), text, 0o600))
	key := c.Key(nodetest.Dealer, keyfile.UseRecord)
	want.Key, err = key.Public()
	nodetest.Must(t, err)
	keys := t.TempDir()
	nodetest.Must(t, key.WriteFile(filepath.Join(keys, "plain.key"), nil))
	nodetest.Must(t, key.WriteFile(filepath.Join(keys, "passphrase.key"), []byte("demo")))
	plain, err := os.ReadFile(filepath.Join(keys, "plain.key"))
	nodetest.Must(t, err)
	sealed, err := os.ReadFile(filepath.Join(keys, "passphrase.key"))
	nodetest.Must(t, err)
	policy, err := os.ReadFile(c.Cluster.Cluster.PolicyPath())
	nodetest.Must(t, err)

	nodetest.Must(t, os.MkdirAll(to, 0o755))
	write := func(name string, data []byte) {
		nodetest.Must(t, os.WriteFile(filepath.Join(to, name), data, 0o644))
		h := sha256.Sum256(data)
		want.SHA256[name] = hex.EncodeToString(h[:])
	}
	for name, data := range map[string][]byte{"car.mileproof": file, "receipt.tlog-proof": receipt, "reading.record": reading,
		"trust.policy": policy, "plain.key": plain, "passphrase.key": sealed, "cluster.zip": zipped(t, from)} {
		write(name, data)
	}
	data, err := json.MarshalIndent(want, "", "  ")
	nodetest.Must(t, err)
	nodetest.Must(t, os.WriteFile(filepath.Join(to, "expected.json"), append(data, '\n'), 0o644))
}

func zipped(t testing.TB, dir string) []byte {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	z.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) { return flate.NewWriter(w, flate.BestCompression) })
	nodetest.Must(t, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if d.IsDir() && filepath.Base(filepath.Dir(path)) == "data" && !slices.Contains(keptNodes, d.Name()) {
			return fs.SkipDir
		}
		if err != nil || d.IsDir() {
			return err
		}
		name, err := filepath.Rel(dir, path)
		if err != nil {
			return err
		}
		w, err := z.Create(filepath.ToSlash(name))
		if err != nil {
			return err
		}
		data, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		_, err = w.Write(data)
		return err
	}))
	nodetest.Must(t, z.Close())
	return b.Bytes()
}

func unzip(t testing.TB, archive []byte, dir string) {
	t.Helper()
	z, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	nodetest.Must(t, err)
	for _, f := range z.File {
		if !filepath.IsLocal(f.Name) {
			t.Fatalf("the path %s escapes from the archive", f.Name)
		}
		path := filepath.Join(dir, f.Name)
		nodetest.Must(t, os.MkdirAll(filepath.Dir(path), 0o700))
		r, err := f.Open()
		nodetest.Must(t, err)
		data, err := io.ReadAll(r)
		nodetest.Must(t, err)
		nodetest.Must(t, os.WriteFile(path, data, 0o600)) // keys that others can read are refused
	}
}
