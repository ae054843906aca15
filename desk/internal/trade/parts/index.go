package parts

import (
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"sort"
	"strings"
	"unicode"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

// An index term is either a word from a part's name or a string that starts with one of these markers.
const (
	numberTerm    = "#" // followed by a prefix that many keys share; "#" alone lists every part
	modelTerm     = "@" // followed by "KEY FROM TO"
	universalTerm = "*"
	wearTerm      = "!" // followed by a Wear value

	// commonPrefix is the threshold for indexing a prefix. If more keys than this share the prefix, reading a
	// posting list is faster than scanning the keys.
	commonPrefix = 500
)

// index maps each search term to the parts that match it. It is built during an import.
type index map[string]*postings

type postings struct {
	last   int64
	deltas []byte
}

func (x index) add(term string, id int64) {
	p := x[term]
	if p == nil {
		p = &postings{}
		x[term] = p
	}
	p.last, p.deltas = id, binary.AppendVarint(p.deltas, id-p.last)
}

func (x index) addPart(id int64, p Part) {
	for _, word := range words(p.Name) {
		x.add(word, id)
	}
	for _, f := range p.Fits {
		x.add(fmt.Sprintf("%s%s %d %d", modelTerm, Key(f.Model), f.From, f.To), id)
	}
	if len(p.Fits) == 0 {
		x.add(universalTerm, id)
	}
	if p.Wear != "" {
		x.add(wearTerm+string(p.Wear), id)
	}
}

// addNumbers indexes sorted entries whose keys share a prefix of the given length. It adds a term for that prefix
// and for each longer prefix that is also common.
func (x index) addNumbers(entries []entry, length int) {
	term := numberTerm + entries[0].key[:length]
	for _, e := range entries {
		x.add(term, e.id)
	}
	if len(entries[0].key) == length {
		entries = entries[1:]
	}
	for len(entries) > 0 {
		end := sort.Search(len(entries), func(i int) bool { return entries[i].key[length] != entries[0].key[length] })
		if end > commonPrefix {
			x.addNumbers(entries[:end], length+1)
		}
		entries = entries[end:]
	}
}

func (x index) save(ctx context.Context, db *store.DB, version int64) error {
	for terms := range slices.Chunk(slices.Sorted(maps.Keys(x)), batchSize) {
		err := db.Update(ctx, func(tx *store.Tx) error {
			for _, term := range terms {
				err := tx.Exec(`INSERT INTO part_terms (version, term, postings) VALUES (?, ?, ?)`,
					version, term, x[term].deltas)
				if err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// words splits text into normalised words.
func words(text string) (found []string) {
	isSeparator := func(r rune) bool { return !unicode.In(r, unicode.Letter, unicode.Digit, unicode.Mark) }
	for field := range strings.FieldsFuncSeq(text, isSeparator) {
		if word := Key(field); word != "" {
			found = append(found, word)
		}
	}
	return found
}

// bitmap is a set of part IDs. All bitmaps of one search have the same length.
type bitmap []uint64

func (b bitmap) add(id int64)      { b[id/64] |= 1 << (id % 64) }
func (b bitmap) remove(id int64)   { b[id/64] &^= 1 << (id % 64) }
func (b bitmap) has(id int64) bool { return b[id/64]&(1<<(id%64)) != 0 }

func (b bitmap) count() (n int) {
	for _, block := range b {
		n += bits.OnesCount64(block)
	}
	return n
}

// after returns a limited number of the IDs that follow an ID, in ascending order.
func (b bitmap) after(id int64, limit int) (ids []int64) {
	for id++; id < int64(len(b))*64 && len(ids) < limit; id++ {
		if b.has(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

func (b bitmap) intersect(other bitmap) {
	for i := range b {
		b[i] &= other[i]
	}
}

func (b bitmap) addPostings(deltas []byte) error {
	for id := int64(0); len(deltas) > 0; {
		delta, size := binary.Varint(deltas)
		if id += delta; size <= 0 || id < 0 || id/64 >= int64(len(b)) {
			return fault.New("desk_storage", "part_terms", "the catalogue's index is damaged")
		}
		b.add(id)
		deltas = deltas[size:]
	}
	return nil
}
