package forkwatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"golang.org/x/mod/sumdb/tlog"
)

// sighting is a signed checkpoint that a node served in this round or, if it is pending, in an earlier one.
type sighting struct {
	*checkpoint
	node    string
	from    *response // nil if the node has been removed
	pending bool
}

// sightings returns the checkpoints to compare, largest first. Smaller checkpoints are then compared with the tree
// that covers most.
func (r *round) sightings() (all []sighting) {
	byNode := map[string]*response{}
	for _, response := range r.responses {
		if byNode[response.ID] = response; response.checkpoint != nil {
			all = append(all, sighting{checkpoint: response.checkpoint, node: response.ID, from: response})
		}
	}
	for _, id := range slices.Sorted(maps.Keys(r.state.Nodes)) {
		if pending := r.state.Nodes[id].Pending; pending != nil {
			all = append(all, sighting{checkpoint: pending, node: id, from: byNode[id], pending: true})
		}
	}
	slices.SortStableFunc(all, func(a, b sighting) int { return cmp.Compare(b.Size, a.Size) })
	return all
}

func (s sighting) raise(status Status, detail string) {
	if s.from != nil {
		s.from.report.raise(status, detail)
	}
}

// compareAll compares every checkpoint with the latest consistent one, which it advances.
func (r *round) compareAll(ctx context.Context) {
	var unresolved []sighting
	for _, s := range r.sightings() {
		if err := r.compareWithLatest(ctx, s); err != nil {
			s.raise(Unverified, fmt.Sprintf("cannot compare the signed checkpoint of size %d: %v", s.Size, err))
			unresolved = append(unresolved, s)
		}
	}
	for i, larger := range unresolved {
		// The latest tree may be unavailable, for example after every node was restored. The nodes can still conflict.
		for _, smaller := range unresolved[i+1:] {
			if evidence, _ := r.compare(ctx, smaller.checkpoint, larger.checkpoint); evidence != nil {
				r.recordFork(evidence, conflict(smaller.checkpoint, larger.checkpoint), smaller, larger)
			}
		}
		if r.state.Nodes[larger.node].Pending == nil && larger.from != nil && larger.from.rival == nil {
			r.setPending(larger.node, larger.checkpoint)
		}
	}
}

func (r *round) setPending(node string, c *checkpoint) {
	remembered := r.state.Nodes[node]
	remembered.Pending = c
	r.state.Nodes[node] = remembered
}

// compareWithLatest returns an error if it can prove neither consistency nor a fork.
func (r *round) compareWithLatest(ctx context.Context, s sighting) error {
	smaller, larger := s.checkpoint, r.state.Latest
	if larger == nil || s.Size > larger.Size {
		smaller, larger = larger, smaller
	}
	var evidence *Evidence
	var err error
	if smaller == nil { // The first tree must have tiles, or no other checkpoint could be compared with it.
		_, _, err = r.provePrefix(ctx, larger, larger.Size)
	} else {
		evidence, err = r.compare(ctx, smaller, larger)
	}
	switch {
	case err != nil:
		return err
	case evidence != nil:
		if !r.recordFork(evidence, conflict(smaller, larger), s) {
			return errors.New("the evidence of a fork could not be saved")
		}
	case larger == s.checkpoint:
		// Retired keys may have leaked, so they must not choose the history that every node has to extend.
		if _, current, _ := r.trust.check(s.note, r.cfg.Now()); !current {
			return errors.New("it is ahead of the log, but satisfies only a previous trust policy")
		}
		r.state.Latest = s.checkpoint
	}
	if s.pending {
		r.setPending(s.node, nil)
	} else {
		s.from.consistent = evidence == nil
	}
	return nil
}

// compare returns evidence if two checkpoints conflict, and nil if they are consistent.
func (r *round) compare(ctx context.Context, smaller, larger *checkpoint) (_ *Evidence, err error) {
	e := &Evidence{Format: evidenceFormat, Smaller: string(smaller.note), Larger: string(larger.note), Prefix: larger.Root}
	if smaller.Size < larger.Size {
		e.Prefix, e.Proof, err = r.provePrefix(ctx, larger, smaller.Size)
	}
	if err != nil || e.Prefix == smaller.Root {
		return nil, err
	}
	return e, nil
}

// provePrefix tries every node that may have the tree. Any node will do, because the proof is verified.
func (r *round) provePrefix(
	ctx context.Context, tree *checkpoint, leaves uint64,
) (prefix tlog.Hash, proof tlog.TreeProof, err error) {
	err = fmt.Errorf("no node serves a tree of %d leaves", tree.Size)
	for _, source := range r.responses {
		if source.checkpoint == nil || source.checkpoint.Size < tree.Size {
			continue
		}
		if prefix, proof, err = source.provePrefix(ctx, tree.Checkpoint, leaves); err == nil {
			break
		}
		err = fmt.Errorf("tiles from %s: %w", source.ID, err)
	}
	return prefix, proof, err
}

// recordFork marks the nodes as forked, and reports whether the evidence is on disk.
func (r *round) recordFork(e *Evidence, detail string, involved ...sighting) (saved bool) {
	for _, s := range involved {
		s.raise(Forked, detail)
		if s.from != nil && s.from.rival != nil && len(e.Governance) == 0 {
			e.Governance = append(e.Governance, string(s.from.rival.proof))
		}
	}
	if r.trust.proof != nil {
		e.Governance = append(e.Governance, string(r.trust.proof))
	}
	err := r.dir.saveEvidence(involved[0].node, e)
	r.storageErr = errors.Join(r.storageErr, err)
	return err == nil
}
