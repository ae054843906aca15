package attest

import (
	"context"
	"slices"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/verify"
)

// Attach adds the available outside evidence to a proof file that was built from the given view. If a recent witnessed
// checkpoint covers all of the file's records, the file is proved under it. Otherwise Attach waits for the responsive
// witnesses. If they signed a later checkpoint than the file's, it adds a bridge to that checkpoint.
func (a *Attester) Attach(ctx context.Context, view *log.View, f *verify.File) (err error) {
	listed := a.roster()
	if len(listed.witnesses) == 0 && len(listed.authorities) == 0 {
		return nil
	}
	var witnessed round
	if len(listed.witnesses) > 0 {
		if witnessed, err = a.witness(ctx, listed, view, f); err != nil {
			return err
		}
	}
	own, err := parseProof(f.TLogProof)
	if err != nil {
		return err
	}
	// Without later cosignatures, the bridge repeats the file's own checkpoint, and is added only if timestamps need it.
	bridge, needed := own.clone(), witnessed.size > own.size
	if !needed {
		own.add(witnessed.cosignatures()...)
	} else if bridge, err = a.bridgeTo(witnessed, own.Index); err != nil {
		return err
	}
	var leaves []uint64
	for _, e := range f.History(f.Subject).Entries {
		leaves = append(leaves, e.Index)
	}
	plain := len(bridge.note.Sigs)
	err = a.addTimestamps(view, listed.authorities, append(leaves, own.Index), own, bridge)
	if f.TLogProof = own.encode(); needed || len(bridge.note.Sigs) > plain {
		f.Bridges = append(f.Bridges, bridge.encode())
	}
	return err
}

// witness returns the round whose cosignatures a file gets, or the zero value. It rebases the file if that round
// precedes the view.
func (a *Attester) witness(ctx context.Context, listed *roster, view *log.View, f *verify.File) (round, error) {
	earlier, least := a.snapshots.covering(listed, f, view.Size), view.Size
	defer release(earlier)
	if len(earlier) > 0 {
		least = earlier[0].Size
	}
	r := a.witnesses.await(ctx, listed, func(r round) bool { return r.size >= least }, false)
	for _, head := range slices.Backward(earlier) {
		if head.Size <= r.size && r.size < view.Size {
			return r, rebase(f, head)
		}
	}
	return r, nil
}

// Bridge adds outside evidence to the tlog-proof of an earlier seal: the witnesses' cosignatures and the seal's earliest
// timestamp. The result may have another checkpoint than the argument.
func (a *Attester) Bridge(ctx context.Context, plain []byte) ([]byte, error) {
	listed := a.roster()
	bridge, err := parseProof(plain)
	if err != nil {
		return nil, err
	}
	if len(listed.witnesses) > 0 {
		r := a.witnesses.await(ctx, listed, func(r round) bool {
			return r.size >= bridge.size || r.size > bridge.Index && a.cfg.Now().Sub(r.time) <= listed.recent()
		}, true)
		if r.size == bridge.size || r.size == 0 {
			bridge.add(r.cosignatures()...)
		} else if bridge, err = a.bridgeTo(r, bridge.Index); err != nil {
			return nil, err
		}
	}
	err = a.cfg.Heads.View(func(h *heads.Head) error {
		return a.addTimestamps(h.View, listed.authorities, []uint64{bridge.Index}, bridge)
	})
	return bridge.encode(), err
}

// bridgeTo proves that the witnessed checkpoint of a round includes a leaf.
func (a *Attester) bridgeTo(r round, index uint64) (*proof, error) {
	bridge := (&proof{size: r.size, note: *r.note}).clone()
	bridge.Index = index
	bridge.add(r.cosignatures()...)
	err := a.cfg.Heads.View(func(h *heads.Head) (err error) {
		bridge.Hashes, err = h.View.InclusionAt(index, r.size)
		return err
	})
	return bridge, err
}

// proof is a tlog-proof whose checkpoint can receive further signature lines.
type proof struct {
	verify.TLogProof
	size uint64
	note certs.Note
}

func parseProof(data []byte) (*proof, error) {
	parsed, err := verify.ParseTLogProof(data)
	if err != nil {
		return nil, err
	}
	checkpoint, note, err := verify.ParseCheckpoint(parsed.Checkpoint)
	if err != nil {
		return nil, err
	}
	return &proof{TLogProof: *parsed, size: checkpoint.Size, note: *note}, nil
}

func (p *proof) clone() *proof {
	copied := *p
	copied.note.Sigs = slices.Clone(p.note.Sigs)
	return &copied
}

// space returns how many more lines and bytes the checkpoint may have.
func (p *proof) space() (lines, bytes int) {
	return verify.MaxCheckpointSigs - len(p.note.Sigs), verify.MaxCheckpoint - len(p.note.Bytes())
}

// add appends cosignatures, except those that would make verifiers reject the checkpoint: a second line by the same
// key, or a line beyond the limits.
func (p *proof) add(sigs ...certs.Sig) {
	for _, sig := range sigs {
		lines, bytes := p.space()
		twice := slices.ContainsFunc(p.note.Sigs, func(s certs.Sig) bool { return s.Name == sig.Name && s.ID == sig.ID })
		if !twice && lines > 0 && len(sig.Line()) <= bytes {
			p.note.Sigs = append(p.note.Sigs, sig)
		}
	}
}

func (p *proof) encode() []byte {
	p.Checkpoint = p.note.Bytes()
	return p.Bytes()
}
