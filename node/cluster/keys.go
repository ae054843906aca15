package cluster

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
)

// Key files are stored in the cluster directory:
//
//	keys/<holder>.<use>.key       the current key
//	keys/<holder>.<use>.next.key  its replacement, pending registration on the log
//	keys/<holder>.<use>.<id>.key  retired keys

// KeyPath returns the path of a key file. holder is node/<id>, or the name of a governor or member.
func (c *Cluster) KeyPath(holder, use string) string { return c.keyPath(holder, use, "") }

// NextKeyPath returns the path of the replacement key during a rotation.
func (c *Cluster) NextKeyPath(holder, use string) string { return c.keyPath(holder, use, ".next") }

func (c *Cluster) keyPath(holder, use, suffix string) string {
	return c.Path("keys", strings.ReplaceAll(holder, "/", "_")+"."+use+suffix+".key")
}

// PromoteKey archives the current key file under its key ID and moves the next key file, which must exist, into its
// place.
func (c *Cluster) PromoteKey(holder, use, formerID string) (former string, err error) {
	now, next := c.KeyPath(holder, use), c.NextKeyPath(holder, use)
	former = c.keyPath(holder, use, "."+formerID)
	if _, err := os.Stat(next); err != nil {
		return "", fmt.Errorf("next key file: %w", err)
	}
	// A crash between the renames leaves no current key. Calling PromoteKey again completes the move.
	if err := os.Rename(now, former); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("set the former key file aside: %w", err)
	}
	if err := os.Rename(next, now); err != nil {
		return "", fmt.Errorf("put the new key file in place: %w", err)
	}
	return former, nil
}

// KeyAt loads the key with the given use and name from path, or generates it if the file does not exist.
func KeyAt(path, use, name string, passphrase func() ([]byte, error)) (k *keyfile.Key, made bool, err error) {
	k, err = keyfile.ReadKeyFile(path, passphrase)
	if errors.Is(err, fs.ErrNotExist) {
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return nil, false, err
		}
		if k, err = keyfile.NewKey(use, name, rand.Reader); err != nil {
			return nil, false, err
		}
		return k, true, k.WriteFile(path, nil)
	}
	if err == nil && (k.Use != use || k.Name != name) {
		err = fault.New("key_file", path,
			fmt.Sprintf("the file contains the %s key of %s, not the %s key of %s", k.Use, k.Name, use, name))
	}
	return k, false, err
}

// BegunPath returns the path of a node's first-start marker. The marker is stored with the keys so that it survives
// the loss of the data disk.
func (c *Cluster) BegunPath(id string) string { return c.Path("keys", "node_"+id+".begun") }

// ReachedPath returns the path of a node's progress marker (setback.Mark), which is also stored with the keys.
func (c *Cluster) ReachedPath(id string) string { return c.Path("keys", "node_"+id+".reached") }

// Begun reports whether the node's marker shows that it has already participated in this log.
func (c *Cluster) Begun(id, origin string) (bool, error) {
	path := c.BegunPath(id)
	marked, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, fault.New("file", path, "cannot read the file").Because(err)
	}
	return strings.TrimSpace(string(marked)) == origin, nil
}

// NodesHere lists the nodes whose TLS keys are in the cluster directory. In production there is normally one.
func (c *Cluster) NodesHere() (ids []string) {
	for _, n := range c.Nodes {
		if _, err := os.Stat(c.KeyPath("node/"+n.ID, keyfile.UseTLS)); err == nil {
			ids = append(ids, n.ID)
		}
	}
	return ids
}
