package cluster

import (
	"errors"
	"io/fs"
	"net"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/node/client"
)

// Client returns a client for node id, authenticated with the member's TLS key file, or anonymous if member is
// empty.
func (c *Cluster) Client(id, member string, passphrase func() ([]byte, error)) (*client.Client, error) {
	var identity *certs.TLSIdentity
	if member != "" {
		k, err := keyfile.ReadKeyFile(c.KeyPath(member, keyfile.UseTLS), passphrase)
		if err != nil {
			return nil, err
		}
		if identity, err = k.TLS(); err != nil {
			return nil, err
		}
	}
	return c.ClientAs(id, identity)
}

// ToSelf calls fn with a client that connects to the local node using that node's own identity. During a key
// rotation, the node may already be using its replacement key. In that case, fn is called again with that key.
func (c *Cluster) ToSelf(id string, passphrase func() ([]byte, error), fn func(*client.Client) error) (err error) {
	entry, err := c.Node(id)
	if err != nil {
		return err
	}
	address := entry.Address
	if host, port, serr := net.SplitHostPort(entry.Listen); serr == nil {
		if address = entry.Listen; CheckReachable(address) != nil { // wildcard listen address
			address = net.JoinHostPort(map[bool]string{true: "::1", false: "127.0.0.1"}[host == "::"], port)
		}
	}
	holder := "node/" + id
	for i, path := range []string{c.KeyPath(holder, keyfile.UseTLS), c.NextKeyPath(holder, keyfile.UseTLS)} {
		k, kerr := keyfile.ReadKeyFile(path, passphrase)
		if i == 1 && errors.Is(kerr, fs.ErrNotExist) {
			return err
		}
		if kerr != nil {
			return kerr
		}
		identity, kerr := k.TLS()
		if kerr != nil {
			return kerr
		}
		self := client.NewClient(address, identity.Pin(), identity, nil)
		err = fn(self)
		self.Close()
		if fault.Code(err) != "wrong_server_key" {
			return err
		}
	}
	return err
}

// ClientAs is like Client, but takes a loaded identity, or nil for anonymous access. The node's TLS key is pinned
// from the cluster file or, failing that, the genesis. If neither has the key, the error code is pin_missing.
func (c *Cluster) ClientAs(id string, identity *certs.TLSIdentity) (*client.Client, error) {
	entry, err := c.Node(id)
	if err != nil {
		return nil, err
	}
	pin := entry.TLSKey
	if pin == "" {
		founding, err := ReadFounding(c.FoundingPath())
		if err != nil {
			return nil, err
		}
		for _, n := range founding.Nodes() {
			if n.Get("id").Str == id {
				pin = n.Get("tls_key").Str
			}
		}
	}
	if pin == "" {
		return nil, fault.New("pin_missing", c.path,
			"neither the cluster file nor the genesis file has the TLS key of node "+id).
			WithHint("add tls_key to the node's [[node]] table; run `milepost key show` on its machine to print the key")
	}
	return client.NewClient(entry.Address, pin, identity, nil), nil
}
