package log

import "github.com/transparency-dev/merkle/proof"

// InclusionAt is like Inclusion for the tree of an earlier size.
func (v *View) InclusionAt(index, size uint64) (hashes [][32]byte, err error) {
	if err := v.covers(size); err != nil {
		return nil, err
	}
	err = guarded(func() error { hashes, err = v.b.proveNodes(proof.Inclusion(index, size)); return err })
	return hashes, err
}

// ConsistencyAt is like Consistency for the tree of an earlier size.
func (v *View) ConsistencyAt(from, size uint64) (hashes [][32]byte, err error) {
	if err := v.covers(size); err != nil {
		return nil, err
	}
	err = guarded(func() error { hashes, err = v.b.proveNodes(proof.Consistency(from, size)); return err })
	return hashes, err
}
