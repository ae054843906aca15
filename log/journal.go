package log

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"slices"

	"go.etcd.io/bbolt"
)

// Histories are ordered by hash, so in a large log each record dirties a different page, and even a one-record
// commit writes about a dozen pages. With Config.Journal, a commit instead appends its changes to the journal bucket
// and also applies them to in-memory tables (table.go). A flush later moves the accumulated changes into their
// buckets and deletes the journal in one transaction.
//
// The other buckets therefore always hold a complete format 1 tree as of the last flush. A version without journal
// support replays the entries after that flush from the ledger. The journal then no longer matches the tree, and is
// discarded.
//
// The bucket holds a stream of frames, split into pieces keyed by uint64 offset:
//
//	frame   uint32 length || uint32 CRC-32C || content
//	change  byte table || uvarint length || key || uvarint length+1 || value
//
// The first frame identifies the base tree by the meta bucket's "head" and "applied" values. Each later frame holds
// one commit's changes. In a change, the value 0 in the field "length+1" marks a deletion.
var journalBucket = []byte("journal")

const (
	// A longer journal combines more changes per page, but uses more memory and blocks the writer for longer during
	// a flush. The size limit adapts so that a flush writes about flushPages pages.
	minJournalBytes = 3 << 20
	maxJournalBytes = 12 << 20
	flushPages      = 12 << 10

	maxJournalCommits = 512 // keeps flushes short on a quiet log

	pieceLen = 990 // four pieces fill a page, and bbolt never splits a page with four keys
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// journal is the in-memory form of the journal bucket. The zero value is an empty journal.
type journal struct {
	tables  [tableCount]*memtable // shared with views, and never changed
	size    uint64                // stream length in bytes
	commits int
	limit   uint64 // size that triggers the next flush; 0 until the first flush has set it
	lastID  []byte // the last key of the ids bucket; nil if it is not known
}

func (j *journal) full() bool {
	return j.size >= max(j.limit, minJournalBytes) || j.commits >= maxJournalCommits
}

// limitAfter returns the next size limit, given the previous journal's size and the pages written by its flush.
func limitAfter(size uint64, pages int64) uint64 {
	return min(size*flushPages/uint64(max(pages, 1)), maxJournalBytes)
}

// frame collects the changes of a transaction.
type frame []byte

func (f *frame) add(table byte, c *change) {
	out := append(binary.AppendUvarint(append(*f, table), uint64(len(c.key))), c.key...)
	if c.value == nil {
		*f = append(out, 0)
	} else {
		*f = append(binary.AppendUvarint(out, uint64(len(c.value))+1), c.value...)
	}
}

func appendFrame(stream, content []byte) []byte {
	stream = binary.BigEndian.AppendUint32(stream, uint32(len(content)))
	return append(binary.BigEndian.AppendUint32(stream, crc32.Checksum(content, castagnoli)), content...)
}

func (d *decoder) frame() []byte {
	header := d.bytes(8)
	if d.bad {
		return nil
	}
	content := d.bytes(uint64(binary.BigEndian.Uint32(header)))
	d.bad = d.bad || crc32.Checksum(content, castagnoli) != binary.BigEndian.Uint32(header[4:])
	return content
}

// flushedAt returns bytes that identify the tree as of the last flush, ignoring any journalled changes.
func (b *buckets) flushedAt() []byte {
	return slices.Concat(b.meta.bucket.Get(metaHead), b.meta.bucket.Get(metaApplied))
}

// overlay makes the journal's changes visible through b.
func (j *journal) overlay(b *buckets) {
	for i, t := range b.tables() {
		t.newer = j.tables[i]
	}
	b.ids.last = j.lastID
}

// begin redirects a transaction's writes to a new frame. Call it only on the transaction's own copy of the journal.
func (j *journal) begin(b *buckets) *frame {
	f := new(frame)
	for i, t := range b.tables() {
		if j.tables[i] == nil {
			j.tables[i] = newMemtable()
		} else {
			j.tables[i] = j.tables[i].Copy()
		}
		t.number, t.frame = byte(i), f
	}
	if j.lastID == nil { // most new IDs sort after lastID, so their lookups can skip the bucket
		last, _ := b.ids.bucket.Cursor().Last()
		j.lastID = bytes.Clone(last)
	}
	j.overlay(b)
	return f
}

// append writes a transaction's frame of changes to the end of the journal bucket.
func (j *journal) append(tx *bbolt.Tx, b *buckets, f frame) error {
	var stream []byte
	if j.size == 0 {
		if err := dropJournal(tx); err != nil { // an older version of milepost may have left a stale journal
			return err
		}
		stream = appendFrame(nil, b.flushedAt())
	}
	bucket, err := tx.CreateBucketIfNotExists(journalBucket)
	if err != nil {
		return err
	}
	bucket.FillPercent = 1
	for piece := range slices.Chunk(appendFrame(stream, f), pieceLen) {
		if err := bucket.Put(binary.BigEndian.AppendUint64(nil, j.size), piece); err != nil {
			return err
		}
		j.size += uint64(len(piece))
	}
	j.commits++
	return nil
}

// flush moves all journalled changes into the main buckets within tx, and deletes the journal.
func (j *journal) flush(tx *bbolt.Tx, b *buckets) error {
	j.overlay(b)
	for _, t := range b.tables() {
		if err := t.flush(); err != nil {
			return err
		}
	}
	*j = journal{}
	return dropJournal(tx)
}

func dropJournal(tx *bbolt.Tx) error {
	if tx.Bucket(journalBucket) == nil {
		return nil
	}
	return tx.DeleteBucket(journalBucket)
}

// readJournal loads the unflushed changes.
func readJournal(tx *bbolt.Tx, b *buckets) (journal, error) {
	bucket := tx.Bucket(journalBucket)
	if bucket == nil {
		return journal{}, nil
	}
	var stream []byte
	err := bucket.ForEach(func(offset, piece []byte) error {
		if len(offset) != 8 || binary.BigEndian.Uint64(offset) != uint64(len(stream)) || len(piece) > pieceLen {
			return corrupt("the journal is corrupt at byte %d", len(stream))
		}
		stream = append(stream, piece...)
		return nil
	})
	if err != nil {
		return journal{}, err
	}
	return parseJournal(stream, b.flushedAt())
}

// parseJournal decodes a stream. It returns an empty journal if the stream is based on a different tree state.
func parseJournal(stream, flushedAt []byte) (j journal, err error) {
	in := decoder{rest: stream}
	if from := in.frame(); !in.bad && !bytes.Equal(from, flushedAt) {
		return j, nil
	}
	for i := range j.tables {
		j.tables[i] = newMemtable()
	}
	for ; len(in.rest) > 0 && !in.bad; j.commits++ {
		for f := (decoder{rest: in.frame()}); len(f.rest) > 0 && !in.bad; {
			table := f.uvarint()
			c := &change{key: f.bytes(f.uvarint())}
			if n := f.uvarint(); n > 0 {
				c.value = f.bytes(n - 1)
			}
			if in.bad = f.bad || table >= tableCount; !in.bad {
				j.tables[table].Set(c)
			}
		}
	}
	if in.bad {
		return journal{}, corrupt("commit %d of the journal is corrupt", j.commits)
	}
	j.size = uint64(len(stream))
	return j, nil
}
