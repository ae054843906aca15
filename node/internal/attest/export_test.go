package attest

import (
	"context"
	"time"

	"github.com/milepost-log/milepost/internal/stamp"
)

// Stamp requests a timestamp immediately.
func (a *Attester) Stamp(authority stamp.Authority, size uint64) error {
	return a.stamper.stamp(authority, size)
}

// Store stores a token without verifying it.
func (a *Attester) Store(authority stamp.Authority, size uint64, ms int64, token []byte) error {
	return a.archive.put(authority, timestamp{Entry{size, ms}, token})
}

// CopyFrom runs one pass of the copier against a simulated peer.
func (a *Attester) CopyFrom(ctx context.Context, peer string, authority stamp.Authority,
	get func(context.Context, string) ([]byte, error)) error {
	return a.copier.copyAuthority(ctx, peer, get, authority)
}

// SetInterval shortens the witnesses' interval, and permits an immediate request. Call it before RunWitnesses.
func (a *Attester) SetInterval(interval time.Duration) {
	listed := a.roster()
	listed.interval = interval
	a.witnesses.update(func() { clear(a.witnesses.states) })
}

// Follow processes a report as if it came from the leader.
func (a *Attester) Follow(report []byte) {
	a.witnesses.adopt(a.roster(), 0)
	a.follower.receive(a.roster(), report, nil)
}
