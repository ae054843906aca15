package log

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"slices"

	"go.etcd.io/bbolt"
)

// Histories lie in the order of hashes, so that in a large log every record
// changes a page of its own, and even one record changes a dozen pages in all.
// With Config.Journal a commit appends its changes to the journal bucket
// instead, and keeps them in memory too (table.go). A flush moves them into
// their buckets, many to a page, and deletes the journal, in one transaction.
//
// The other buckets are thus always a whole tree of format 1, as of the last
// flush. A program that knows no journal takes the rest from the ledger again.
// The journal then does not go on from that tree any more, and is dropped.
//
// The bucket is one stream of frames, cut into pieces under their uint64 offsets:
//
//	frame   uint32 length || uint32 CRC-32C || content
//	change  byte table || uvarint length || key || uvarint length+1 || value
//
// The first frame says where the tree stood: "head" and "applied" of the meta
// bucket. Each other one has the changes of a commit; a length+1 of 0 deletes.
var journalBucket = []byte("journal")

const (
	// A longer journal has more changes to a page. But it takes memory, and its flush
	// holds up the writer: so it grows only as long as a flush writes few enough pages.
	minJournalBytes = 3 << 20
	maxJournalBytes = 12 << 20
	flushPages      = 12 << 10

	maxJournalCommits = 512 // a quiet log has short flushes

	pieceLen = 990 // four fill a page: bbolt writes the last page anew, and never splits one of four keys
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// journal is what is kept in memory of the journal bucket. The zero value is none.
type journal struct {
	tables  [tableCount]*memtable // shared with views, and never changed
	size    uint64                // of the stream
	commits int
	limit   uint64 // of its size, going by the flush before; 0 if there was none
	lastID  []byte // the last key of the ids bucket; nil if it is not known
}

func (j *journal) full() bool {
	return j.size >= max(j.limit, minJournalBytes) || j.commits >= maxJournalCommits
}

// limitAfter is the size for a journal after one whose flush wrote so many pages.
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

// flushedAt says where the tree stands without the journal.
func (b *buckets) flushedAt() []byte {
	return slices.Concat(b.meta.bucket.Get(metaHead), b.meta.bucket.Get(metaApplied))
}

// show lets a transaction see the journal's changes.
func (j *journal) show(b *buckets) {
	for i, t := range b.tables() {
		t.newer = j.tables[i]
	}
	b.ids.last = j.lastID
}

// begin has the changes of a transaction collect in a frame. The journal is that
// transaction's copy.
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
	if j.lastID == nil { // ids begin with a time: a new one is mostly beyond it
		last, _ := b.ids.bucket.Cursor().Last()
		j.lastID = bytes.Clone(last)
	}
	j.show(b)
	return f
}

// append writes the frame of a transaction.
func (j *journal) append(tx *bbolt.Tx, b *buckets, f frame) error {
	var stream []byte
	if j.size == 0 {
		if err := dropJournal(tx); err != nil { // one that an older program has left behind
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

// flush empties the journal into the buckets of a transaction.
func (j *journal) flush(tx *bbolt.Tx, b *buckets) error {
	j.show(b)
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

// readJournal reads what was not flushed.
func readJournal(tx *bbolt.Tx, b *buckets) (journal, error) {
	bucket := tx.Bucket(journalBucket)
	if bucket == nil {
		return journal{}, nil
	}
	var stream []byte
	err := bucket.ForEach(func(offset, piece []byte) error {
		if len(offset) != 8 || binary.BigEndian.Uint64(offset) != uint64(len(stream)) || len(piece) > pieceLen {
			return corrupt("its journal can't be read at byte %d", len(stream))
		}
		stream = append(stream, piece...)
		return nil
	})
	if err != nil {
		return journal{}, err
	}
	return parseJournal(stream, b.flushedAt())
}

// parseJournal returns none if the stream goes on from another tree.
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
		return journal{}, corrupt("commit %d of its journal can't be read", j.commits)
	}
	j.size = uint64(len(stream))
	return j, nil
}
