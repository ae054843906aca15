package membership

import (
	"context"

	"github.com/hashicorp/raft"
)

// YieldForDiskSpace transfers leadership to the most up-to-date voter with enough disk space, if there is one.
func (m *Manager) YieldForDiskSpace(ctx context.Context) {
	var to raft.Server
	var size uint64
	for _, srv := range m.cfg.Raft.Servers() {
		s, ok := m.cfg.Peers.Status(string(srv.ID))
		if srv.Suffrage != raft.Voter || !ok || s.Err != nil || s.Report.Disk.Short {
			continue
		}
		if to.ID == "" || s.Report.TreeSize > size {
			to, size = srv, s.Report.TreeSize
		}
	}
	if to.ID == "" {
		return
	}
	m.cfg.Raft.HandOverTo(ctx, to)
}

// YieldIfUnreachable transfers leadership to a more reachable voter if most peers could not reach this node in two
// consecutive polls. Raft needs only the leader's outgoing connections. Without this check, a node could remain
// leader even though no follower can forward records to it.
func (m *Manager) YieldIfUnreachable(ctx context.Context) {
	missed := m.cfg.Peers.CountUnableToReach(m.cfg.ID)
	if !m.cfg.Raft.Leads() || 2*missed <= len(m.cfg.Peers.ClockOffsets()) {
		m.unreached = 0
		return
	}
	if m.unreached++; m.unreached < 2 {
		return
	}
	var to raft.Server
	for _, srv := range m.cfg.Raft.Servers() {
		s, ok := m.cfg.Peers.Status(string(srv.ID))
		if srv.Suffrage != raft.Voter || !ok || s.Err != nil || s.Report.Disk.Short {
			continue
		}
		if count := m.cfg.Peers.CountUnableToReach(string(srv.ID)); count < missed {
			to, missed = srv, count
		}
	}
	if to.ID == "" {
		return
	}
	m.cfg.Log.Warn("transferring leadership: most peers cannot reach this node", "peer", to.ID, "address", m.cfg.Address)
	m.cfg.Raft.HandOverTo(ctx, to)
}
