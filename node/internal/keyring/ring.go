package keyring

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/cluster"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Config identifies the node whose keys a Ring holds.
type Config struct {
	ID      string
	Origin  string
	Cluster *cluster.Cluster
	Now     func() time.Time

	// Registered returns this node's registration, or nil while the node is still joining.
	Registered func() (*verify.Node, error)
	// Outdated reports whether the node is replaying registrations that later ones may have replaced. The key files
	// need not match those. It may be nil.
	Outdated func() bool
}

// Ring holds the private keys of a node. It is safe for concurrent use.
type Ring struct {
	cfg        Config
	passphrase func() ([]byte, error)
	unlocked   []byte // passphrase entered at startup; nil if no key is encrypted

	mu   sync.Mutex // held while key files are read
	keys atomic.Pointer[keySet]
}

// Open loads the node's keys. passphrase may be nil if no key file is encrypted.
func Open(cfg Config, passphrase func() ([]byte, error)) (*Ring, error) {
	r := &Ring{cfg: cfg}
	if passphrase != nil {
		r.passphrase = func() (_ []byte, err error) {
			r.unlocked, err = passphrase()
			return r.unlocked, err
		}
	}
	if err := r.Reload(); err != nil {
		return nil, err
	}
	r.passphrase = passphrase
	return r, nil
}

// Passphrase returns the passphrase entered at startup, or nil if none was needed.
func (r *Ring) Passphrase() []byte { return r.unlocked }

// Identity returns the current TLS identity.
func (r *Ring) Identity() *certs.TLSIdentity { return r.keys.Load().identity }

// Has reports whether the ring holds the private key for the given public key.
func (r *Ring) Has(use, public string) bool { return r.keys.Load().has(use, public) }

// FirstLogSigner returns the log key that was loaded first.
func (r *Ring) FirstLogSigner() certs.Signer { return r.keys.Load().logs[0] }

// Uses lists the kinds of key that every node registers.
var Uses = []string{keyfile.UseLog, keyfile.UseCosigner, keyfile.UseTLS}

// Reload reads the current and next key files and compares them with the registered keys. Signing keys that were
// loaded earlier are retained.
func (r *Ring) Reload() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	own := record.NodeName(r.cfg.Origin, r.cfg.ID)
	set := &keySet{}
	if before := r.keys.Load(); before != nil {
		*set = *before
	}
	v, err := r.cfg.Registered()
	if err != nil {
		return err
	}
	for _, u := range []struct {
		use, name string
		want      func(*verify.Node) string
	}{
		{keyfile.UseLog, r.cfg.Origin, func(v *verify.Node) string { return v.Log.VKey }},
		{keyfile.UseCosigner, own, func(v *verify.Node) string { return v.Cosigner.VKey }},
		{keyfile.UseTLS, own, func(v *verify.Node) string { return v.TLS.VKey }},
	} {
		want := ""
		if v != nil {
			want = u.want(v)
		}
		err := r.loadUse(set, u.use, u.name, want)
		if errors.As(err, new(notRegistered)) && r.cfg.Outdated != nil && r.cfg.Outdated() {
			if r.keys.Load() != nil {
				continue // retain the keys that are loaded
			}
			err = r.loadUse(set, u.use, u.name, "")
		}
		if err != nil {
			return err
		}
	}
	r.keys.Store(set)
	return nil
}

// loadUse reads the files for one kind of key (see Uses). The argument "want" is the registered public key. It is ""
// while the node is still joining, in which case the current key file is accepted.
func (r *Ring) loadUse(set *keySet, use, name, want string) error {
	if set.has(use, want) {
		return nil // avoids an unnecessary passphrase prompt
	}
	found := false
	for i, path := range []string{r.cfg.Cluster.KeyPath("node/"+r.cfg.ID, use),
		r.cfg.Cluster.NextKeyPath("node/"+r.cfg.ID, use)} {
		k, err := keyfile.ReadKeyFile(path, r.passphrase)
		if errors.Is(err, fs.ErrNotExist) && (i == 1 || found) {
			continue
		}
		if err != nil {
			return err
		}
		if k.Use != use || k.Name != name {
			return foreignKey(path,
				fmt.Sprintf("the file holds the %s key of %s, not the %s key of %s", k.Use, k.Name, use, name))
		}
		public, err := k.Public()
		if err != nil {
			return err
		}
		registered := public == want || want == "" && i == 0
		found = found || registered
		if err := set.add(k, public, registered, r.cfg.Now); err != nil {
			return err
		}
		if info, err := os.Stat(path); err == nil && i == 1 && registered {
			set.next = maps.Clone(set.next)
			if set.next == nil {
				set.next = map[string]fs.FileInfo{}
			}
			set.next[use] = info
		}
	}
	if !found {
		return notRegistered{foreignKey(r.cfg.Cluster.KeyPath("node/"+r.cfg.ID, use),
			"the file does not hold the "+use+" key that the log has registered for this node")}
	}
	return nil
}

// notRegistered marks the error for valid key files that do not hold the registered key.
type notRegistered struct{ error }

func (e notRegistered) Unwrap() error { return e.error }

// Pending returns the kinds of key (see Uses) that have a .next.key file whose key is not registered yet.
func (r *Ring) Pending() (uses []string) {
	set := r.keys.Load()
	for _, use := range Uses {
		if info, err := os.Stat(r.cfg.Cluster.NextKeyPath("node/"+r.cfg.ID, use)); err == nil && !os.SameFile(info,
			set.next[use]) {
			uses = append(uses, use)
		}
	}
	return uses
}

// LogSigners returns this node's log keys that appear in any of the policies.
func (r *Ring) LogSigners(policies []*verify.Policy) (out []certs.Signer) {
	listed := map[string]bool{}
	for _, p := range policies {
		for _, l := range p.Logs() {
			listed[l.VKey()] = true
		}
	}
	for _, s := range r.keys.Load().logs {
		if listed[s.VKey()] {
			out = append(out, s)
		}
	}
	return out
}

// Cosigners returns this node's cosigner keys that appear in any of the policies.
func (r *Ring) Cosigners(policies []*verify.Policy) (out []certs.Cosigner) {
	keys := heads.Counted(policies)
	for _, s := range r.keys.Load().cosigners {
		if keys[heads.CosignerID(s.Name(), s.ID())] != nil {
			out = append(out, s)
		}
	}
	return out
}

func foreignKey(path, why string) error {
	return fault.New("key_file", path, why).
		WithHint("the keys and the genesis file must belong to the same log; put a replacement key in a .next.key file")
}

// keySet is an immutable set of loaded keys. After a rotation it holds both the old and the new signing keys.
type keySet struct {
	logs      []certs.Signer
	cosigners []certs.Cosigner
	identity  *certs.TLSIdentity
	// next maps a kind of key to the metadata of its .next.key file. It lists only files whose key is already
	// registered.
	next map[string]fs.FileInfo
}

func (r *keySet) has(use, public string) bool {
	switch use {
	case keyfile.UseLog:
		for _, s := range r.logs {
			if s.VKey() == public {
				return true
			}
		}
	case keyfile.UseCosigner:
		for _, s := range r.cosigners {
			if s.VKey() == public {
				return true
			}
		}
	}
	return use == keyfile.UseTLS && r.identity != nil && r.identity.Pin() == public
}

// add adds a key to the set. A TLS key is used only if it is the registered one.
func (r *keySet) add(k *keyfile.Key, public string, registered bool, now func() time.Time) error {
	if r.has(k.Use, public) {
		return nil
	}
	switch k.Use {
	case keyfile.UseLog:
		s, err := k.Signer()
		if err != nil {
			return err
		}
		r.logs = append(r.logs[:len(r.logs):len(r.logs)], s)
	case keyfile.UseCosigner:
		s, err := k.Cosigner(now)
		if err != nil {
			return err
		}
		r.cosigners = append(r.cosigners[:len(r.cosigners):len(r.cosigners)], s.(certs.Cosigner))
	case keyfile.UseTLS:
		if !registered {
			return nil
		}
		id, err := k.TLS()
		if err != nil {
			return err
		}
		r.identity = id
	}
	return nil
}
