package log

import (
	"encoding/binary"
	"slices"
)

// The hashes bucket maps leaf hashes to indices. Hashes are random, so one key per leaf would dirty a page per
// record, doubling the total writes. The bucket is instead organised into runs, like a log-structured merge tree. A
// run at level k covers 256·16^k leaves, and 16 runs merge into one run at the next level. The latest leaves (fewer
// than 256) are not in a run and are found by scanning their tiles.
//
// A run is partitioned by the top bits of the hash into cells of about 64 unordered entries:
//
//	byte level || uint64 run || uint32 cell -> (6-byte hash prefix || leaf)*
//
// Here leaf is the offset within the run, using as few bytes as the level allows. Prefix matches are confirmed
// against the tiles, so collisions are harmless even if deliberate.
//
// Merges are incremental: for every 256 new leaves, one cell from each of the 16 runs is merged, so no append waits
// for a large merge. Merge progress is a function of the tree size and is not stored.
const (
	runBits    = 8 // a run of level 0 has 2^8 leaves
	cellBits   = 6 // a cell has about 2^6 entries
	fanBits    = 4 // 2^4 runs are merged into one
	prefixLen  = 6
	runLevels  = 8 // top-level runs have 2^36 leaves and are never merged
	mergeEvery = 8 // each merge advances one step per 2^8 leaves
)

// runShift is the base-2 logarithm of the number of leaves in a run.
func runShift(level int) int { return runBits + fanBits*level }

// cellShift is the base-2 logarithm of the number of cells in a run.
func cellShift(level int) int { return runShift(level) - cellBits }

// offsetLen is the number of bytes of a leaf's offset in a run.
func offsetLen(level int) int { return (runShift(level) + 7) / 8 }

func cellKey(level int, run, cell uint64) []byte {
	key := binary.BigEndian.AppendUint64([]byte{byte(level)}, run)
	return binary.BigEndian.AppendUint32(key, uint32(cell))
}

// cellOf returns the number of the cell that stores hashes with the given prefix, in a run at the given level.
func cellOf(level int, prefix []byte) uint64 {
	return uint64(binary.BigEndian.Uint32(prefix)) >> (32 - cellShift(level))
}

// merged returns how many merge steps into the given level are complete at a tree size. Building one run takes
// 2^cellShift(level-1) steps. Suppose that the run covers N leaves. Its merge starts N/16 leaves after the run's
// last leaf, so that the last input run is complete. The merge finishes within a further N/4 leaves.
func merged(level int, size uint64) uint64 {
	if level == 0 || level >= runLevels {
		return 0
	}
	ready, beyond := size>>runShift(level), size&(1<<runShift(level)-1)
	if ready == 0 {
		return 0
	}
	steps := uint64(1) << cellShift(level-1)
	done := uint64(0)
	if late := uint64(1) << runShift(level-1); beyond > late {
		done = min(steps, (beyond-late)>>mergeEvery)
	}
	return (ready-1)*steps + done
}

// indexHashes indexes the leaves in [from, to), which must already be in the tiles.
func (b *buckets) indexHashes(from, to uint64) error {
	for run := from >> runBits; run < to>>runBits; run++ {
		if err := b.makeRun(run); err != nil {
			return err
		}
	}
	for level := 1; level < runLevels; level++ {
		for step := merged(level, from); step < merged(level, to); step++ {
			shift := cellShift(level - 1)
			if err := b.mergeCells(level, step>>shift, step&(1<<shift-1)); err != nil {
				return err
			}
		}
	}
	return nil
}

// makeRun builds a level 0 run from the leaf hashes stored in the tiles.
func (b *buckets) makeRun(run uint64) error {
	cells := make([][]byte, 1<<cellShift(0))
	first := run << runBits
	for i := uint64(0); i < 1<<runBits; i += chunkLen {
		hashes, err := b.hashesOf(0, first+i, chunkLen)
		if err != nil {
			return err
		}
		for j := range hashes {
			c := &cells[cellOf(0, hashes[j][:])]
			*c = append(append(*c, hashes[j][:prefixLen]...), byte(i)+byte(j))
		}
	}
	return b.putCells(0, run, 0, cells)
}

// mergeCells merges one cell from each of 16 lower-level runs into the corresponding 16 cells of their parent run.
func (b *buckets) mergeCells(level int, run, cell uint64) error {
	const fan = 1 << fanBits
	cells := make([][]byte, fan)
	width := offsetLen(level)
	for i := uint64(0); i < fan; i++ {
		key := cellKey(level-1, run<<fanBits+i, cell)
		err := eachInCell(level-1, b.hashes.Get(key), func(prefix []byte, offset uint64) error {
			c := &cells[cellOf(level, prefix)%fan]
			*c = append(*c, prefix...)
			offset += i << runShift(level-1)
			for at := width - 1; at >= 0; at-- {
				*c = append(*c, byte(offset>>(8*at)))
			}
			return nil
		})
		if err != nil {
			return err
		}
		if err := b.hashes.Delete(key); err != nil {
			return err
		}
	}
	return b.putCells(level, run, cell<<fanBits, cells)
}

func (b *buckets) putCells(level int, run, first uint64, cells [][]byte) error {
	for i, c := range cells {
		if len(c) == 0 {
			continue
		}
		if err := b.hashes.Put(cellKey(level, run, first+uint64(i)), c); err != nil {
			return err
		}
	}
	return nil
}

// eachInCell calls fn for every entry in a cell, and stops if fn returns an error.
func eachInCell(level int, cell []byte, fn func(prefix []byte, offset uint64) error) error {
	width := prefixLen + offsetLen(level)
	if len(cell)%width != 0 {
		return corrupt("a cell of leaf hashes is corrupt")
	}
	for ; len(cell) > 0; cell = cell[width:] {
		offset := uint64(0)
		for _, x := range cell[prefixLen:width] {
			offset = offset<<8 | uint64(x)
		}
		if err := fn(cell[:prefixLen], offset); err != nil {
			return err
		}
	}
	return nil
}

// findHash returns a leaf with the given hash in the tree of the given size.
func (b *buckets) findHash(h *[32]byte, size uint64) (index uint64, found bool, err error) {
	for at := size &^ (1<<runBits - 1); at < size; at += chunkLen {
		tail, err := b.hashesOf(0, at, int(min(chunkLen, size-at)))
		if err != nil {
			return 0, false, err
		}
		if i := slices.Index(tail, *h); i >= 0 {
			return at + uint64(i), true, nil
		}
	}
	for level := 0; level < runLevels && !found; level++ {
		cell := cellOf(level, h[:])
		runs := size >> runBits // number of runs created at this level
		if level > 0 {
			// A run that is still being built can be searched only if the cell for this hash has been merged into
			// it.
			shift := cellShift(level - 1)
			steps := merged(level, size)
			runs = steps >> shift
			if cell>>fanBits < steps&(1<<shift-1) {
				runs++
			}
		}
		// Skip the runs in which the cell for this hash has already been merged into the next level.
		shift := cellShift(level)
		gone := uint64(0)
		if level+1 < runLevels {
			steps := merged(level+1, size)
			gone = steps >> shift
			if cell < steps&(1<<shift-1) {
				gone++
			}
		}
		for run := gone << fanBits; run < runs && !found; run++ {
			err := eachInCell(level, b.hashes.Get(cellKey(level, run, cell)), func(prefix []byte, offset uint64) error {
				if found || string(prefix) != string(h[:prefixLen]) {
					return nil
				}
				at := run<<runShift(level) + offset
				got, err := b.leafHash(at)
				if err == nil && got == *h {
					index, found = at, true
				}
				return err
			})
			if err != nil {
				return 0, false, err
			}
		}
	}
	return index, found, nil
}
