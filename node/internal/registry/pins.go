package registry

import (
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// NodeByPin returns the node with the given TLS key, or nil.
func (reg *Registry) NodeByPin(pin string) *verify.Node {
	for _, v := range reg.Nodes() {
		if v.TLS.VKey == pin && v.TLS.Live() {
			return v
		}
	}
	return nil
}

// RaftPeer returns the ID of the peer that may send Raft messages with the given TLS key.
func (reg *Registry) RaftPeer(pin string) (string, bool) {
	for id, v := range reg.Nodes() {
		if id != reg.cfg.ID && slices.Contains(reg.RaftPins(v), pin) {
			return id, true
		}
	}
	return "", false
}

// RaftPins returns the TLS keys that a node may use for Raft. After a key rotation, the previous key stays valid
// until a published checkpoint covers the rotation. The node needs that key to receive the rotation record through
// Raft, and its cosignature may be needed for the checkpoint.
func (reg *Registry) RaftPins(v *verify.Node) []string {
	pins := []string{v.TLS.VKey}
	_, published, _ := reg.cfg.Heads.State()
	reg.cfg.State.WithAuthority(func(a *verify.Authority) {
		if a.Governance == nil {
			return
		}
		for _, f := range a.Governance.Former {
			if f.Key.Use == verify.UseTLS && f.Name == record.NodeName(reg.cfg.Origin,
				v.ID) && f.Key.Revoked.Index >= published {
				pins = append(pins[:1], f.Key.VKey)
			}
		}
	})
	return pins
}

// NodeAt returns the node at a Raft address, or nil. The Raft configuration takes precedence, because it differs
// from the registered address while a node is moving.
func (reg *Registry) NodeAt(addr raft.ServerAddress, servers []raft.Server) *verify.Node {
	nodes := reg.Nodes()
	for _, s := range servers {
		if v := nodes[string(s.ID)]; v != nil && s.Address == addr {
			return v
		}
	}
	for _, v := range nodes {
		if v.Address == string(addr) {
			return v
		}
	}
	return nil
}

// Holder returns the name of the node or member that owns a TLS key, or "".
func (reg *Registry) Holder(pin string) string {
	if v := reg.NodeByPin(pin); v != nil {
		return "node " + v.ID
	}
	name := ""
	reg.cfg.State.WithAuthority(func(a *verify.Authority) {
		if m := a.MemberByPin(pin); m != nil {
			name = m.Name
		}
	})
	return name
}

// RejectRevoked returns an error for a revoked TLS key. It allows unregistered keys, because anyone may use the
// public endpoints.
func (reg *Registry) RejectRevoked(pin string) (err error) {
	reg.cfg.State.WithAuthority(func(a *verify.Authority) {
		for _, m := range a.Members {
			for _, k := range m.Keys {
				if k.Use == verify.UseTLS && k.VKey == pin && !k.Live() {
					err = fault.New("key_revoked", "", fmt.Sprintf("TLS key %s of %s was revoked", k.ID, m.Name))
				}
			}
		}
	})
	return err
}

// DisabledPins returns the member TLS keys that are revoked or belong to a suspended member.
func (reg *Registry) DisabledPins() []string {
	var pins []string
	reg.cfg.State.WithAuthority(func(a *verify.Authority) {
		for _, m := range a.Members {
			for _, k := range m.Keys {
				if k.Use == verify.UseTLS && (!k.Live() || m.Suspended != nil) {
					pins = append(pins, k.VKey)
				}
			}
		}
	})
	return pins
}

// WasNode reports whether a TLS key formerly belonged to a node.
func (reg *Registry) WasNode(pin string) (was bool) {
	reg.cfg.State.WithAuthority(func(a *verify.Authority) {
		was = a.Governance != nil && slices.ContainsFunc(a.Governance.Former, func(f verify.Former) bool {
			return f.Key.Use == verify.UseTLS && f.Key.VKey == pin
		})
	})
	return was
}
