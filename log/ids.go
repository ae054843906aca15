package log

import (
	"encoding/binary"
)

// The ids bucket maps (author, ID) to a leaf index, to detect duplicates. The key starts with the ID because UUIDv7
// is time-ordered, which keeps inserts near the end. Authors are stored as numbers because names can be 100 bytes
// long.

func idKey(id [16]byte, author []byte) []byte {
	return append(append(make([]byte, 0, 20), id[:]...), author...)
}

// lookupID returns the leaf index of the record with the given author and ID.
func (b *buckets) lookupID(author string, id [16]byte) (index uint64, found bool, err error) {
	number := b.authors.Get([]byte(author))
	if number == nil {
		return 0, false, nil
	}
	value := b.ids.Get(idKey(id, number))
	if value == nil {
		return 0, false, nil
	}
	in := decoder{rest: value}
	index = in.uvarint()
	if in.bad || len(in.rest) > 0 {
		return 0, false, corrupt("the leaf index of a record ID is corrupt")
	}
	return index, true, nil
}

func (b *buckets) putID(author string, id [16]byte, index uint64) error {
	number := b.authors.Get([]byte(author))
	if number == nil {
		n, err := b.authors.NextSequence()
		if err != nil {
			return err
		}
		number = binary.BigEndian.AppendUint32(nil, uint32(n))
		if err := b.authors.Put([]byte(author), number); err != nil {
			return err
		}
	}
	return b.ids.Put(idKey(id, number), binary.AppendUvarint(nil, index))
}
