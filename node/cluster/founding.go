package cluster

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/internal/limits"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Limits for a genesis file.
const (
	maxFounding = 8 << 20 // bytes
	maxFounders = 511     // members, whose admissions must fit in one batch
)

// Founding is the contents of the genesis file that every node starts from: the genesis record, the admissions of
// the initial members and the registrations of any nodes that the genesis record has no space for.
// The file has the format of a bulk submission.
type Founding struct {
	Origin  string
	Genesis *record.Record
	Notes   [][]byte // signed records, starting with the genesis
	Records []*record.Record
}

// ReadFounding reads a genesis file. It verifies that the genesis hashes to the origin and that each record is valid
// at its position.
func ReadFounding(path string) (*Founding, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, fault.New("founding", path, "the genesis file cannot be read").Because(files.Bare(err)).
			WithHint(missingGenesisHint(path))
	}
	f, err := ParseFounding(data)
	if err != nil {
		return nil, fault.New("founding", path, "invalid genesis file").Because(err)
	}
	return f, nil
}

// missingGenesisHint explains how to obtain a genesis file. If keys or data already exist, the hint is to copy the
// file from another node, because creating a new genesis would start a different log.
func missingGenesisHint(path string) string {
	for _, sibling := range []string{"keys", "data", "trust.policy"} {
		if _, err := os.Stat(filepath.Join(filepath.Dir(path), sibling)); err == nil {
			return "copy founding.json there from any other node or founder of this log; all copies are identical and public"
		}
	}
	return "copy founding.json there from any node's operator, as it is public; " +
		"only the founders of a new log run `milepost cluster genesis`"
}

// Origin reads the log's origin from the genesis file.
func (c *Cluster) Origin() (string, error) {
	f, err := ReadFounding(c.FoundingPath())
	if err != nil {
		return "", err
	}
	return f.Origin, nil
}

// checkedFoundings caches the digests of verified genesis files. A command may load the file several times, and
// verifying every founder's signatures is slow.
var checkedFoundings sync.Map

// ParseFounding parses and verifies the contents of a genesis file.
func ParseFounding(data []byte) (*Founding, error) {
	if len(data) > maxFounding {
		return nil, fault.New("too_large", "", "the genesis file is too large")
	}
	notes, err := client.ParseNotes(data)
	if err != nil {
		return nil, err
	}
	if len(notes) == 0 || len(notes) > maxFounders+limits.MaxInitialNodes {
		return nil, fault.New("founding", "", "the genesis file has no records, or too many")
	}
	digest := sha256.Sum256(data)
	_, checked := checkedFoundings.Load(digest)
	f := &Founding{}
	var auth *verify.Authority
	for i, n := range notes {
		r, err := record.Open(n)
		if err != nil {
			return nil, fmt.Errorf("record %d: %w", i, err)
		}
		f.Notes, f.Records = append(f.Notes, n), append(f.Records, r)
		if i == 0 {
			f.Origin, f.Genesis = r.Origin, r
			auth = verify.NewAuthority(r.Origin)
			if verify.PredecessorOf(r) != nil {
				// A recovery genesis can be fully validated only with the predecessor log's leaves.
				if err := verify.CheckGenesis(r, certs.VerifyEd25519); err != nil {
					return nil, err
				}
				auth.Apply(r, verify.Place{Time: r.Captured.UnixMilli()})
				continue
			}
		}
		if checked {
			continue
		}
		at := verify.Place{Index: uint64(i), Time: r.Captured.UnixMilli()}
		if err := auth.Check(r, at, certs.VerifyEd25519); err != nil {
			return nil, fmt.Errorf("record %d: %w", i, err)
		}
		auth.Apply(r, at)
	}
	checkedFoundings.Store(digest, true)
	return f, nil
}

func (f *Founding) bytes() []byte {
	var out client.NotesJSON
	for _, n := range f.Notes {
		out.Notes = append(out.Notes, string(n))
	}
	b, _ := json.Marshal(out)
	return append(b, '\n')
}

// Found bootstraps a log on one machine. It generates any missing keys, signs the genesis and the member admissions
// with the governors' keys, and writes the genesis file and trust policy. It fails if the cluster is already
// bootstrapped. Founders on separate machines use NewFounding, Genesis and Founded instead.
func Found(c *Cluster, now time.Time) (*Founding, error) {
	if err := c.Unfounded(); err != nil {
		return nil, err
	}
	if err := limits.CheckBootstrap(len(c.Governs.Names), len(c.Members), len(c.Nodes), maxFounders); err != nil {
		return nil, err
	}
	key := func(holder, use, name string) (*keyfile.Key, error) {
		k, _, err := KeyAt(c.KeyPath(holder, use), use, name, nil)
		return k, err
	}
	var governors []*Request
	for _, g := range c.Governs.Names {
		q, err := NewRequest(AskGovernor, g, "", jcs.Value{}, nil, key)
		if err != nil {
			return nil, err
		}
		governors = append(governors, q)
	}
	founding, origin, err := NewFounding(c, governors)
	if err != nil {
		return nil, err
	}
	var requests []*Request
	for i := range c.Nodes {
		q, err := NewRequest(AskNode, c.Nodes[i].ID, origin, c.Nodes[i].Details(), nil, key)
		if err != nil {
			return nil, err
		}
		requests = append(requests, q)
	}
	for i := range c.Members {
		m := &c.Members[i]
		q, err := NewRequest(AskMember, m.Name, origin, m.Details(), m.Admins, key)
		if err != nil {
			return nil, err
		}
		requests = append(requests, q)
	}
	p, err := Genesis(c, founding, requests, now)
	if err != nil {
		return nil, err
	}
	signers := map[string]certs.Signer{}
	for _, g := range c.Governs.Names {
		k, err := key(g, keyfile.UseGovernor, g)
		if err != nil {
			return nil, err
		}
		if signers[g], err = k.Signer(); err != nil {
			return nil, err
		}
	}
	for next := p.Records[0]; ; p.Records = append(p.Records, next) {
		for _, name := range next.Missing() {
			if _, err := p.Sign(signers[name]); err != nil {
				return nil, err
			}
		}
		f, err := Founded(p)
		if err != nil {
			return nil, err
		}
		if next, err = f.NextNode(c, requests, now); err != nil {
			return nil, err
		}
		if next == nil {
			return f, f.Write(c)
		}
	}
}

// Unfounded checks that the cluster can be bootstrapped: it has no genesis file, and no node has a wildcard address.
func (c *Cluster) Unfounded() error {
	if _, err := os.Stat(c.FoundingPath()); !errors.Is(err, fs.ErrNotExist) {
		return fault.New("founded", c.FoundingPath(), "this cluster is already bootstrapped").
			WithHint("to create another log, choose a different dir")
	}
	for i := range c.Nodes {
		if err := CheckReachable(c.Nodes[i].Address); err != nil {
			return fault.New("config", fmt.Sprintf("node[%d].address", i), err.Error()).WithHint(fault.Hint(err))
		}
	}
	return nil
}

// Founded converts a fully signed genesis proposal to a Founding, and verifies it as a node would.
func Founded(p *record.Proposal) (*Founding, error) {
	f := &Founding{}
	for _, r := range p.Records {
		note, err := r.Note()
		if err != nil {
			return nil, err
		}
		f.Notes = append(f.Notes, note)
	}
	return ParseFounding(f.bytes())
}

// Write creates the genesis file and trust policy without overwriting existing files. It is safe to repeat after an
// interruption.
func (f *Founding) Write(c *Cluster) error {
	if err := writeNew(c.PolicyPath(), []byte(verify.PolicyText(f.PolicyRecord()))); err != nil {
		return err
	}
	return writeNew(c.FoundingPath(), f.bytes())
}

// writeNew creates a file atomically. It fails if the file already exists with different contents.
func writeNew(path string, data []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	err := durable.Create(path, data, 0o644)
	if there, rerr := os.ReadFile(path); err != nil && rerr == nil && bytes.Equal(there, data) {
		return nil
	}
	if err != nil {
		return fault.New("file_exists", path, "the file already exists or cannot be written").Because(err)
	}
	return nil
}
