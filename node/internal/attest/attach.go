package attest

import (
	"context"
	"slices"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/verify"
)

// Attach adds the available outside evidence to a proof file that was built from the given view. It waits briefly for
// responsive witnesses. If they sign a later checkpoint than the file's, it adds a bridge to that checkpoint.
func (a *Attester) Attach(ctx context.Context, view *log.View, f *verify.File) error {
	listed := a.parties()
	if len(listed.witnesses) == 0 && len(listed.authorities) == 0 {
		return nil
	}
	own, err := parseProof(f.TLogProof)
	if err != nil {
		return err
	}
	if len(listed.witnesses) > 0 {
		ctx, cancel := context.WithTimeout(ctx, proofWait)
		defer cancel()
		switch r := a.witnesses.collect(ctx, listed, view.Size, false); {
		case r == nil || len(r.signatures()) == 0:
		case r.Size == view.Size:
			own.add(r.signatures()...)
		default:
			bridge, err := a.bridgeTo(r, own.Index)
			if err != nil {
				return err
			}
			f.Bridges = append(f.Bridges, bridge.encode())
		}
	}
	var leaves []uint64
	for _, e := range f.History(f.Subject).Entries {
		leaves = append(leaves, e.Index)
	}
	err = a.addTimestamps(own, view, listed.authorities, append(leaves, own.Index))
	f.TLogProof = own.encode()
	return err
}

// Bridge adds outside evidence to the tlog-proof of an earlier seal: the witnesses' cosignatures and the seal's earliest
// timestamp. The result may have a later checkpoint than the argument.
func (a *Attester) Bridge(ctx context.Context, plain []byte) ([]byte, error) {
	listed := a.parties()
	bridge, err := parseProof(plain)
	if err != nil {
		return nil, err
	}
	if len(listed.witnesses) > 0 {
		ctx, cancel := context.WithTimeout(ctx, bridgeWait)
		defer cancel()
		if r := a.witnesses.collect(ctx, listed, bridge.size, true); r != nil && len(r.signatures()) > 0 {
			if bridge, err = a.bridgeTo(r, bridge.Index); err != nil {
				return nil, err
			}
		}
	}
	err = a.cfg.Heads.View(func(h *heads.Head) error {
		return a.addTimestamps(bridge, h.View, listed.authorities, []uint64{bridge.Index})
	})
	return bridge.encode(), err
}

// bridgeTo proves that the witnessed checkpoint of a round includes a leaf.
func (a *Attester) bridgeTo(r *round, index uint64) (*proof, error) {
	bridge := &proof{size: r.Size, note: certs.Note{Text: r.note.Text, Sigs: slices.Clone(r.note.Sigs)}}
	bridge.Index = index
	bridge.add(r.signatures()...)
	err := a.cfg.Heads.View(func(h *heads.Head) (err error) {
		bridge.Hashes, err = h.View.InclusionAt(index, r.Size)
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
