package membership

import (
	"context"

	"github.com/hashicorp/raft"
)

// YieldForDiskSpace hands leadership to the voter with room that has most of the log.
// Where none has room it stays: the others could do no better.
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

// YieldIfUnreachable hands leadership over once most of the others have not reached
// this node at two looks in a row, if there is a voter that they reach better.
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
	m.cfg.Log.Warn("another node is to lead: most of the others do not reach this one", "peer", to.ID, "address", m.cfg.Address)
	m.cfg.Raft.HandOverTo(ctx, to)
}
