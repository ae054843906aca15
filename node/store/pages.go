package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"os"
)

// These constants describe the parts of the bbolt file format needed to walk its pages. bbolt uses native byte
// order, which is assumed to be little-endian.
//
//	page    uint64 id || uint16 flags || uint16 count || uint32 overflow || elements || keys and values
//	branch  uint32 pos || uint32 key size || uint64 page
//	leaf    uint32 flags || uint32 pos || uint32 key size || uint32 value size
//	bucket  uint64 root page (0 if inline) || uint64 sequence || inline page
//	meta    uint32 magic, version, page size, flags || bucket root ||
//	        uint64 freelist, high water, transaction, FNV-1a checksum
//
// pos is relative to the start of its element.
const (
	boltMagic    = 0xED0CDAED
	boltVersion  = 2
	noFreelist   = ^uint64(0)
	pageHeader   = 16
	elementSize  = 16
	bucketHeader = 16

	branchPage   = 0x01
	leafPage     = 0x02
	freelistPage = 0x10
	bucketLeaf   = 0x01
)

// Size limits for a page and its overflow, in bytes, so that a flipped bit cannot cause a huge allocation.
const (
	maxPageBytes = 2 * MaxEntry
	maxFreelist  = 4 << 30 // 8 bytes for each free page
)

// CheckPages validates the structure of a bbolt file without using bbolt. The file must not be open for writing.
// Each page must have the right ID and type, and be reachable only once. Its elements must fit within the page, and
// its keys must be sorted and within the parent's range. bbolt assumes all this, and a corrupt page number can send
// it into an endless loop. Values are not checked. The error identifies the page.
func CheckPages(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("check the pages: %w", err)
	}
	defer f.Close()
	w := &pageWalk{f: f}
	return w.run()
}

// Hold locks a bbolt file against writers until release is called. It reads only the meta pages. It fails with
// data_in_use, or with ledger_corrupt if both meta pages are invalid.
func Hold(path string) (release func() error, err error) {
	db, err := openBolt(path, Config{ReadOnly: true})
	if err != nil {
		return nil, err
	}
	return db.Close, nil
}

type pageWalk struct {
	f    *os.File
	size int    // page size in bytes
	high uint64 // high-water mark: the first unused page
	seen []uint64
}

var errPages = errors.New("invalid page structure")

func badPage(id uint64, format string, args ...any) error {
	return fmt.Errorf("%w: page %d %s", errPages, id, fmt.Sprintf(format, args...))
}

func (w *pageWalk) run() error {
	var root, freelist, txid uint64
	found := false
	err := w.metas(func(m []byte) {
		if id := binary.LittleEndian.Uint64(m[48:]); !found || id > txid {
			found, txid = true, id
			w.size = int(binary.LittleEndian.Uint32(m[8:]))
			root, freelist, w.high = binary.LittleEndian.Uint64(m[16:]), binary.LittleEndian.Uint64(m[32:]), binary.LittleEndian.Uint64(m[40:])
		}
	})
	if err != nil {
		return err
	}
	info, err := w.f.Stat()
	switch {
	case err != nil:
		return fmt.Errorf("check the pages: %w", err)
	case !found || w.size < 512 || w.size > 1<<16:
		return fmt.Errorf("%w: both meta pages are invalid", errPages)
	case w.high > uint64(info.Size())/uint64(w.size):
		return fmt.Errorf("%w: the file has %d bytes but should have %d pages of %d bytes", errPages, info.Size(),
			w.high, w.size)
	}
	w.seen = make([]uint64, w.high/64+1)
	if freelist != noFreelist {
		p, err := w.read(freelist)
		if err != nil {
			return err
		}
		if err := w.checkFreelist(freelist, p); err != nil {
			return err
		}
	}
	return w.walk(root, nil, nil)
}

// metas calls fn with the contents of each meta page. It fails if either page is invalid.
func (w *pageWalk) metas(fn func(m []byte)) error {
	head := make([]byte, 4096)
	if _, err := w.f.ReadAt(head, 0); err != nil {
		return fmt.Errorf("%w: the file is too short", errPages)
	}
	for _, at := range []int64{0, int64(w.pageSize(head))} {
		m := make([]byte, 80)
		if _, err := w.f.ReadAt(m, at); err != nil {
			continue
		}
		m = m[pageHeader:]
		sum := fnv.New64a()
		sum.Write(m[:56])
		if binary.LittleEndian.Uint32(m) != boltMagic || binary.LittleEndian.Uint32(m[4:]) != boltVersion ||
			binary.LittleEndian.Uint64(m[56:]) != sum.Sum64() {
			// Treat one invalid meta page as an error, because bbolt would silently use the other page and could
			// lose a transaction.
			return fmt.Errorf("%w: the meta page at byte %d is invalid", errPages, at)
		}
		fn(m)
	}
	return nil
}

// CheckMetas validates only the two meta pages of a bbolt file. If one is corrupt, bbolt silently uses the other and
// overwrites the evidence at its next commit.
func CheckMetas(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("check the meta pages: %w", err)
	}
	defer f.Close()
	return (&pageWalk{f: f}).metas(func([]byte) {})
}

// pageSize returns the page size in the first meta page if it is plausible, and the system page size otherwise.
func (w *pageWalk) pageSize(head []byte) int {
	n := int(binary.LittleEndian.Uint32(head[pageHeader+8:]))
	if n < 512 || n > 1<<16 || n&(n-1) != 0 {
		return os.Getpagesize()
	}
	return n
}

// read returns a page with its overflow, and marks it as visited.
func (w *pageWalk) read(id uint64) ([]byte, error) {
	if id < 2 || id >= w.high {
		return nil, badPage(id, "is outside the file")
	}
	head := make([]byte, pageHeader)
	if _, err := w.f.ReadAt(head, int64(id)*int64(w.size)); err != nil {
		return nil, fmt.Errorf("read page %d: %w", id, err)
	}
	over := uint64(binary.LittleEndian.Uint32(head[12:]))
	if got := binary.LittleEndian.Uint64(head); got != id {
		return nil, badPage(id, "has page ID %d in its header", got)
	}
	most := uint64(maxPageBytes)
	if binary.LittleEndian.Uint16(head[8:]) == freelistPage {
		most = maxFreelist
	}
	if id+over >= w.high || over*uint64(w.size) > most {
		return nil, badPage(id, "has an overflow of %d pages", over)
	}
	for i := id; i <= id+over; i++ {
		if w.seen[i/64]&(1<<(i%64)) != 0 {
			return nil, badPage(i, "is reached twice")
		}
		w.seen[i/64] |= 1 << (i % 64)
	}
	p := make([]byte, (int(over)+1)*w.size)
	if _, err := w.f.ReadAt(p, int64(id)*int64(w.size)); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("read page %d: %w", id, err)
	}
	return p, nil
}

// checkFreelist rejects out-of-range and duplicate free pages, which could make bbolt allocate a page that is in
// use.
func (w *pageWalk) checkFreelist(id uint64, p []byte) error {
	if flags := binary.LittleEndian.Uint16(p[8:]); flags != freelistPage {
		return badPage(id, "is not a freelist")
	}
	n, at := uint64(binary.LittleEndian.Uint16(p[10:])), pageHeader
	if n == 0xFFFF {
		n, at = binary.LittleEndian.Uint64(p[at:]), at+8
	}
	if n > uint64(len(p)-at)/8 {
		return badPage(id, "lists %d free pages", n)
	}
	for i := range n {
		free := binary.LittleEndian.Uint64(p[at+int(i)*8:])
		if free < 2 || free >= w.high || w.seen[free/64]&(1<<(free%64)) != 0 {
			return badPage(id, "lists page %d as free", free)
		}
		w.seen[free/64] |= 1 << (free % 64)
	}
	return nil
}

// walk checks the subtree under a page, whose keys must be in [low, high). A nil limit is ignored.
func (w *pageWalk) walk(id uint64, low, high []byte) error {
	p, err := w.read(id)
	if err != nil {
		return err
	}
	return w.elements(id, p, low, high)
}

func (w *pageWalk) elements(id uint64, p []byte, low, high []byte) error {
	if len(p) < pageHeader {
		return badPage(id, "contains a truncated bucket")
	}
	flags, count := binary.LittleEndian.Uint16(p[8:]), int(binary.LittleEndian.Uint16(p[10:]))
	if flags != branchPage && flags != leafPage {
		return badPage(id, "has the unexpected type %x", flags)
	}
	if pageHeader+count*elementSize > len(p) || flags == branchPage && count == 0 {
		return badPage(id, "has an invalid element count of %d", count)
	}
	at := func(i int) (from uint64, e, k, v []byte, err error) {
		base := pageHeader + i*elementSize
		e = p[base : base+elementSize]
		pos, ksize, vsize := uint64(binary.LittleEndian.Uint32(e)), uint64(binary.LittleEndian.Uint32(e[4:])), uint64(0)
		if flags == leafPage {
			pos, ksize, vsize = uint64(binary.LittleEndian.Uint32(e[4:])), uint64(binary.LittleEndian.Uint32(e[8:])), uint64(binary.LittleEndian.Uint32(e[12:]))
		}
		from = uint64(base) + pos
		if pos < uint64((count-i)*elementSize) || from+ksize+vsize > uint64(len(p)) {
			return 0, nil, nil, nil, badPage(id, "has element %d out of range", i)
		}
		return from, e, p[from : from+ksize], p[from+ksize : from+ksize+vsize], nil
	}
	var before []byte
	next := uint64(pageHeader + count*elementSize) // expected offset of the next key; bbolt leaves no gaps
	for i := range count {
		from, e, k, v, err := at(i)
		if err != nil {
			return err
		}
		if from != next {
			return badPage(id, "has element %d at byte %d, but the previous element ends at %d", i, from, next)
		}
		next += uint64(len(k) + len(v))
		// Keys must be strictly increasing and within the range given by the parent branch.
		if i > 0 && bytes.Compare(before, k) >= 0 || high != nil && bytes.Compare(k, high) >= 0 || low != nil &&
			bytes.Compare(k, low) < 0 {
			return badPage(id, "has the key of element %d out of order", i)
		}
		before = k
		if flags == branchPage {
			below := high
			if i+1 < count {
				if _, _, below, _, err = at(i + 1); err != nil {
					return err
				}
			}
			err = w.walk(binary.LittleEndian.Uint64(e[8:]), k, below)
		} else if f := binary.LittleEndian.Uint32(e); f == bucketLeaf {
			err = w.bucket(id, v)
		} else if f != 0 {
			err = badPage(id, "has element %d of the unknown kind %x", i, f)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (w *pageWalk) bucket(id uint64, v []byte) error {
	if len(v) < bucketHeader {
		return badPage(id, "contains a truncated bucket")
	}
	if root := binary.LittleEndian.Uint64(v); root != 0 {
		return w.walk(root, nil, nil)
	}
	return w.elements(id, v[bucketHeader:], nil, nil)
}
