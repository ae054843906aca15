package doctor

import (
	"path/filepath"

	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/verify/governance"
)

// findMember reports whether this machine acts for a member, as a desk's machine does. If no member was specified, it
// selects the first member whose TLS key is here.
func (d *doctor) findMember() bool {
	if d.Member != "" {
		return true
	}
	paths, _ := filepath.Glob(d.cl.KeyPath("*", keyfile.UseTLS)) // an invalid pattern matches nothing
	for _, path := range paths {
		// The file's name does not determine the member's name, which may contain slashes and underscores.
		if k, err := keyfile.ReadKeyFile(path, d.Passphrase); err == nil && d.cl.KeyPath(k.Name, keyfile.UseTLS) == path {
			d.Member = k.Name
			return true
		}
	}
	return false
}

// examineMember checks that a node accepts the member's TLS key.
func (d *doctor) examineMember() {
	d.ok("keys", "this machine has no node: checking the connection of %s", d.Member)
	if d.peer == nil {
		d.fails("member", d.dialErr)
		return
	}
	m, err := d.peer.MemberAsKnown(d.ctx, d.Member)
	if err != nil {
		d.fails("member", err)
		return
	}
	d.ok("member", "%s is admitted, and its TLS key %s is in force", m.Name, governance.KeyID(d.peer.Identity().Pin()))
}
