package log

import (
	"bytes"

	"github.com/tidwall/btree"
	"go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"
)

// table is a bucket overlaid with its unflushed journal changes. Its methods mirror the bbolt.Bucket methods.
type table struct {
	bucket *bbolt.Bucket
	number byte      // table number in the journal
	newer  *memtable // unflushed changes; may be nil
	last   []byte    // no key in the bucket sorts after this value; nil if unknown
	frame  *frame    // receives writes; nil to write directly to the bucket
}

// memtable holds the latest change to each key. It is copy-on-write, so each view can cheaply have its own snapshot.
type memtable = btree.BTreeG[*change]

// change sets a key, or deletes it if the value is nil.
type change struct{ key, value []byte }

func newMemtable() *memtable {
	less := func(a, b *change) bool { return bytes.Compare(a.key, b.key) < 0 }
	return btree.NewBTreeGOptions(less, btree.Options{NoLocks: true}) // views read immutable copies
}

func (t *table) Get(key []byte) []byte {
	if t.newer != nil {
		if c, ok := t.newer.Get(&change{key: key}); ok {
			return c.value
		}
	}
	if t.last != nil && bytes.Compare(key, t.last) > 0 {
		return nil
	}
	return t.bucket.Get(key)
}

// Put stores a value without copying it. The value must not be nil, and the caller must not modify it afterwards.
func (t *table) Put(key, value []byte) error {
	switch {
	case t.frame == nil:
		return t.bucket.Put(key, value)
	// Reject keys that bbolt would reject, because a journal that contained such a key could never be flushed.
	case len(key) == 0:
		return berrors.ErrKeyRequired
	case len(key) > bbolt.MaxKeySize:
		return berrors.ErrKeyTooLarge
	}
	t.change(key, value)
	return nil
}

func (t *table) Delete(key []byte) error {
	if t.frame == nil {
		return t.bucket.Delete(key)
	}
	t.change(key, nil)
	return nil
}

func (t *table) change(key, value []byte) {
	c := &change{bytes.Clone(key), value}
	t.newer.Set(c)
	t.frame.add(t.number, c)
}

// flush moves the changes into the bucket.
func (t *table) flush() (err error) {
	if t.newer == nil {
		return nil
	}
	t.newer.Scan(func(c *change) bool {
		if c.value == nil {
			err = t.bucket.Delete(c.key)
		} else {
			err = t.bucket.Put(c.key, c.value)
		}
		return err == nil
	})
	t.newer, t.last = nil, nil
	return err
}

// floor returns the entry with the greatest key less than or equal to key, or nil. The table's keys must be inserted
// in increasing order and never deleted.
func (t *table) floor(key []byte) (k, v []byte) {
	if t.newer != nil {
		t.newer.Descend(&change{key: key}, func(c *change) bool { k, v = c.key, c.value; return false })
		if k != nil {
			return k, v
		}
	}
	c := t.bucket.Cursor()
	switch k, v = c.Seek(key); {
	case k == nil:
		return c.Last() // the behaviour of Prev past the end is undocumented
	case !bytes.Equal(k, key):
		return c.Prev()
	}
	return k, v
}

// cursor iterates over a table in key order.
type cursor struct {
	bucket  *bbolt.Cursor
	stored  change // the bucket cursor's current entry; the key is nil at the end
	newer   btree.IterG[*change]
	changes bool // whether the iterator named newer has entries left
}

func (t *table) Cursor() *cursor {
	c := &cursor{bucket: t.bucket.Cursor()}
	if t.newer != nil {
		c.newer = t.newer.Iter()
	}
	return c
}

func (c *cursor) First() (key, value []byte) { return c.Seek(nil) }

func (c *cursor) Seek(from []byte) (key, value []byte) {
	c.stored.key, c.stored.value = c.bucket.Seek(from)
	c.changes = c.newer.Seek(&change{key: from})
	return c.Next()
}

func (c *cursor) Next() (key, value []byte) {
	for c.changes {
		next, order := c.newer.Item(), -1
		if c.stored.key != nil {
			order = bytes.Compare(next.key, c.stored.key)
		}
		if order > 0 {
			break
		}
		if order == 0 {
			c.stored.key, c.stored.value = c.bucket.Next()
		}
		if c.changes = c.newer.Next(); next.value != nil {
			return next.key, next.value
		}
	}
	if key, value = c.stored.key, c.stored.value; key != nil {
		c.stored.key, c.stored.value = c.bucket.Next()
	}
	return key, value
}
