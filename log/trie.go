package log

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"math/bits"

	"github.com/milepost-log/milepost/verify"
)

// The index tree is not stored. Its leaves are the entries of the histories bucket in key order, so the keys under
// any node are adjacent and usually on one page. Only the upper part is held in memory: a binary trie over the key
// bits, ending in slots of at most slotKeys keys. A slot stores only its root hash. Lower nodes are recomputed from
// a bucket scan when needed for a proof or a new root.
//
// The trie is not path-compressed, but has the same root as the Patricia tree. A node with two children is at the
// bit where their keys first differ, so it is an inner node of the Patricia tree. A node with one child simply takes
// that child's hash.
//
// A slot splits when it exceeds slotKeys keys. Keys are never deleted, so the same keys always produce the same
// trie. Nodes are immutable: a new root shares all unchanged paths with the old root, and each View has its own
// root.

// slotKeys is a trade-off between memory and hashing. Each slot takes about 100 bytes and is typically two thirds full.
// Each changed key requires hashing up to slotKeys inner nodes.
const slotKeys = 32

// node is a non-empty subtree; nil represents an empty subtree. A slot is a node without children.
type node struct {
	hash        [32]byte
	left, right *node
}

func (n *node) slot() bool { return n.left == nil && n.right == nil }

func (n *node) root() [32]byte {
	if n == nil {
		return sha256.Sum256(nil) // the empty tree
	}
	return n.hash
}

func join(left, right *node, depth int) *node {
	n := &node{left: left, right: right}
	switch {
	case left == nil:
		n.hash = right.hash
	case right == nil:
		n.hash = left.hash
	default:
		n.hash = verify.MPTInner(left.hash, right.hash, byte(depth))
	}
	return n
}

// leaf is a leaf of the index tree.
type leaf struct {
	key  [32]byte
	hash [32]byte
}

// common returns the number of leading bits that two keys share.
func common(a, b *[32]byte) int {
	for i := 0; i < 32; i += 8 {
		if x := binary.BigEndian.Uint64(a[i:]) ^ binary.BigEndian.Uint64(b[i:]); x != 0 {
			return 8*i + bits.LeadingZeros64(x)
		}
	}
	return 256
}

// splitLeaves takes two or more sorted leaves, and returns the index at which the right subtree starts and the bit
// that separates the subtrees.
func splitLeaves(leaves []leaf) (mid, bit int) {
	bit = common(&leaves[0].key, &leaves[len(leaves)-1].key)
	lo, hi := 0, len(leaves)-1 // that bit is 0 in leaves[lo] and 1 in leaves[hi]
	for hi-lo > 1 {
		if m := (lo + hi) / 2; verify.MPTBit(&leaves[m].key, byte(bit)) == 0 {
			lo = m
		} else {
			hi = m
		}
	}
	return hi, bit
}

// leavesRoot returns the root of the tree over one or more leaves, in key order.
func leavesRoot(leaves []leaf) [32]byte {
	if len(leaves) == 1 {
		return leaves[0].hash
	}
	mid, bit := splitLeaves(leaves)
	return verify.MPTInner(leavesRoot(leaves[:mid]), leavesRoot(leaves[mid:]), byte(bit))
}

// trieWalk scans the histories bucket in key order. It buffers a window of slotKeys+1 leaves, which is just enough
// to detect that a slot has too many keys and must split.
type trieWalk struct {
	table  *table
	cursor *cursor
	window []leaf
	next   [2][]byte // the cursor's current key and value; the key is nil at the end
	err    error
}

func newTrieWalk(histories *table) *trieWalk {
	return &trieWalk{table: histories, cursor: histories.Cursor(), window: make([]leaf, 0, slotKeys+1)}
}

func (w *trieWalk) seek(prefix *[32]byte) {
	w.window = w.window[:0]
	w.next[0], w.next[1] = w.cursor.Seek(prefix[:])
}

// fill extends the window until it is full or the next key is outside the prefix.
func (w *trieWalk) fill(prefix *[32]byte, depth int) {
	for len(w.window) <= slotKeys && w.next[0] != nil {
		if len(w.next[0]) != 32 || len(w.next[1]) < 32 {
			w.err = corrupt("a history is corrupt")
			return
		}
		key := [32]byte(w.next[0])
		if common(&key, prefix) < depth {
			return
		}
		w.window = append(w.window, leaf{key, [32]byte(w.next[1])})
		w.next[0], w.next[1] = w.cursor.Next()
	}
}

// build constructs the subtree for a key prefix that is depth bits long. The remaining bits of prefix must be 0, and
// the walk must be positioned at the subtree's first key.
func (w *trieWalk) build(prefix [32]byte, depth int) *node {
	w.fill(&prefix, depth)
	n := 0
	for n < len(w.window) && common(&w.window[n].key, &prefix) >= depth {
		n++
	}
	switch {
	case n == 0 || w.err != nil:
		return nil
	case n <= slotKeys:
		slot := &node{hash: leavesRoot(w.window[:n])}
		w.window = w.window[:copy(w.window, w.window[n:])]
		return slot
	}
	left := w.build(prefix, depth+1)
	prefix[depth/8] |= 0x80 >> (depth % 8)
	right := w.build(prefix, depth+1)
	if w.err != nil {
		return nil
	}
	return join(left, right, depth)
}

// update returns a new version of subtree n that reflects changes to the given histories. The keys must be sorted
// and belong under n.
func (w *trieWalk) update(n *node, depth int, keys [][32]byte) *node {
	if len(keys) == 0 {
		return n
	}
	if n == nil || n.slot() {
		prefix := truncate(keys[0], depth)
		w.seek(&prefix)
		return w.build(prefix, depth)
	}
	mid := 0
	for mid < len(keys) && verify.MPTBit(&keys[mid], byte(depth)) == 0 {
		mid++
	}
	if len(keys) >= parallelThreshold {
		return w.updateBoth(n, depth, keys[:mid], keys[mid:])
	}
	left, right := w.update(n.left, depth+1, keys[:mid]), w.update(n.right, depth+1, keys[mid:])
	if w.err != nil {
		return nil
	}
	return join(left, right, depth)
}

// updateBoth updates both children of n concurrently.
func (w *trieWalk) updateBoth(n *node, depth int, zeroes, ones [][32]byte) *node {
	var left, right *node
	other := newTrieWalk(w.table)
	w.err = inParallel(
		func() error { left = w.update(n.left, depth+1, zeroes); return w.err },
		func() error { right = other.update(n.right, depth+1, ones); return other.err })
	if w.err != nil {
		return nil
	}
	return join(left, right, depth)
}

// truncate clears all bits of key from depth on.
func truncate(key [32]byte, depth int) [32]byte {
	if depth < 256 {
		key[depth/8] &= ^byte(0xff >> (depth % 8))
		clear(key[depth/8+1:])
	}
	return key
}

// buildTrie builds the whole trie in one scan.
func (b *buckets) buildTrie() (*node, error) {
	w := newTrieWalk(&b.histories)
	w.seek(&[32]byte{})
	root := w.build([32]byte{}, 0)
	return root, w.err
}

// updateTrie returns the trie after the histories of the given keys have
// changed; the keys are sorted and unique.
func (b *buckets) updateTrie(root *node, keys [][32]byte) (*node, error) {
	w := newTrieWalk(&b.histories)
	root = w.update(root, 0, keys)
	return root, w.err
}

// prove builds a presence or absence proof for key. It descends from the root, following the key's bit at each
// branch, to either the key's own leaf or the leaf that proves its absence.
func (b *buckets) prove(root *node, key [32]byte) (*verify.MPTProof, error) {
	if root == nil {
		return nil, misused("the index is empty")
	}
	var steps []verify.MPTStep // from the root down
	var prefix [32]byte
	n, depth := root, 0
	for ; !n.slot(); depth++ {
		right := verify.MPTBit(&key, byte(depth)) == 1
		switch {
		case n.left == nil:
			right = true
		case n.right == nil:
			right = false
		case right:
			steps = append(steps, verify.MPTStep{Bit: byte(depth), Sibling: n.left.hash})
		default:
			steps = append(steps, verify.MPTStep{Bit: byte(depth), Sibling: n.right.hash})
		}
		if right {
			prefix[depth/8] |= 0x80 >> (depth % 8)
			n = n.right
		} else {
			n = n.left
		}
	}
	w := newTrieWalk(&b.histories)
	w.seek(&prefix)
	w.fill(&prefix, depth)
	leaves := w.window
	if w.err != nil {
		return nil, w.err
	}
	if len(leaves) == 0 || leavesRoot(leaves) != n.hash {
		return nil, corrupt("the histories do not match the index root")
	}
	for len(leaves) > 1 {
		mid, bit := splitLeaves(leaves)
		if verify.MPTBit(&key, byte(bit)) == 0 {
			steps = append(steps, verify.MPTStep{Bit: byte(bit), Sibling: leavesRoot(leaves[mid:])})
			leaves = leaves[:mid]
		} else {
			steps = append(steps, verify.MPTStep{Bit: byte(bit), Sibling: leavesRoot(leaves[:mid])})
			leaves = leaves[mid:]
		}
	}
	h, err := parseHistory(b.histories.Get(leaves[0].key[:]))
	if err != nil {
		return nil, err
	}
	p := &verify.MPTProof{Present: leaves[0].key == key, Value: h.value()}
	if !p.Present {
		p.Key = leaves[0].key
	}
	if verify.MPTLeaf(leaves[0].key, p.Value) != leaves[0].hash {
		return nil, corrupt("a history does not match its index leaf")
	}
	for i := len(steps) - 1; i >= 0; i-- {
		p.Steps = append(p.Steps, steps[i])
	}
	return p, nil
}

// compareKeys orders keys as bbolt does.
func compareKeys(a, b [32]byte) int { return bytes.Compare(a[:], b[:]) }
