package cluster

import (
	"context"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/client"
)

// DialAsSigner is like Dial, but authenticates with a governor's or administrator's key instead of a TLS key. Nodes let
// such a client read the governors and members, and submit changes to them.
func (c *Cluster) DialAsSigner(ctx context.Context, k *keyfile.Key, named string) (*client.Client, error) {
	identity, err := signerIdentity(k)
	if err != nil {
		return nil, err
	}
	return c.dial(ctx, named, []*certs.TLSIdentity{identity})
}

// signerIdentity returns a TLS identity with the same key pair as a governor's or administrator's key. A peer cannot
// obtain a signature on a record this way, because TLS 1.3 signs only messages that begin with 64 spaces.
func signerIdentity(k *keyfile.Key) (*certs.TLSIdentity, error) {
	if k.Use != keyfile.UseGovernor && k.Use != keyfile.UseAdmin {
		return nil, fault.New("key_use", k.Name, "expected a governor key or an admin key, found a "+k.Use+" key")
	}
	return certs.NewTLSIdentity(k.Seed[:])
}

// governorIdentity loads a governor's key from the cluster directory as a TLS identity.
func (c *Cluster) governorIdentity(name string, passphrase func() ([]byte, error)) (*certs.TLSIdentity, error) {
	k, err := keyfile.ReadKeyFile(c.KeyPath(name, keyfile.UseGovernor), passphrase)
	if err != nil {
		return nil, err
	}
	return signerIdentity(k)
}
