package documents

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"hash"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
)

// MaxBytes is the size limit for a stored document.
const MaxBytes = 32 << 20

// Name identifies a document by its record and digest.
type Name struct {
	Author string // the record's author
	Leaf   string // the record's leaf hash, in hex
	Sum    string // the document's digest in the record, in hex
}

// valid reports whether the name is well formed, and therefore safe to use in a path.
func (n Name) valid() bool {
	isHash := func(text string) bool { return len(text) == 64 && strings.Trim(text, "0123456789abcdef") == "" }
	return certs.ValidName(n.Author) && isHash(n.Leaf) && isHash(n.Sum)
}

// Document describes a file that is attached to a record, or a value such as a cost that the record contains only as
// a commitment.
type Document struct {
	Name
	record.Attachment        // for a value, Attachment.Kind is the field name and the size is unknown
	Field             string // the value's field name; empty for a file
	History           string // subject of the history that would record an erasure; may be empty
	recordID          string
}

// Of lists a record's documents: first its attached files, then its committed values.
func Of(r *record.Record) (all []Document) {
	history := ""
	for _, s := range r.Subjects {
		if history == "" && (strings.HasPrefix(s, "vehicle/") || strings.HasPrefix(s, "workshop/")) {
			history = s
		}
	}
	add := func(a record.Attachment, field string) {
		digest, err := base64.StdEncoding.DecodeString(a.Digest)
		if err != nil {
			return // unreachable: the record has been validated
		}
		if slices.ContainsFunc(all, func(d Document) bool { return d.Digest == a.Digest && field != "" }) {
			return // skip a duplicate, because a commitment may appear both inside and outside the body
		}
		all = append(all, Document{Name: Name{Author: r.Author, Leaf: hex.EncodeToString(r.Hash[:]), Sum: hex.EncodeToString(digest)},
			Attachment: a, Field: field, History: history, recordID: r.ID})
	}
	for _, a := range r.Attachments() {
		add(a, "")
	}
	for _, c := range r.Commitments() {
		add(record.Attachment{Digest: c.Commitment, Kind: c.Field, MediaType: "text/plain; charset=utf-8", Salted: true}, c.Field)
	}
	return all
}

// Keepable returns an error if nodes can never store this document. Codes: not_allowed, too_large.
func (d *Document) Keepable() error {
	switch {
	case d.History == "":
		return fault.New("not_allowed", "", "nodes store documents only for records about vehicles, because other documents could not be erased").
			WithHint("send the file to its recipient directly; the record still proves its authenticity")
	case d.Bytes > MaxBytes:
		return ErrTooLarge(d.Bytes)
	}
	return nil
}

// maxSize returns a file's size, or the size limit for a value.
func (d *Document) maxSize() int64 {
	if d.Field != "" {
		return record.MaxPersonalValue
	}
	return d.Bytes
}

// May reports whether bytes is a valid size for the document.
func (d *Document) May(bytes int64) bool {
	if d.Field != "" {
		return bytes > 0 && bytes <= d.maxSize()
	}
	return bytes == d.Bytes
}

// Find returns the record's document with the given hex digest. Code: no_document.
func Find(r *record.Record, digest string) (*Document, error) {
	for _, d := range Of(r) {
		if d.Sum == digest {
			return &d, nil
		}
	}
	return nil, fault.New("no_document", "", "the record names no document with this digest").
		WithHint("`milepost document list` shows the record's documents")
}

// hash returns a hash whose sum is the document's digest.
func (d *Document) hash(key record.CommitmentKey) hash.Hash {
	if d.Salted {
		return key.Hash(d.recordID, cmp.Or(d.Field, record.AttachmentField))
	}
	return sha256.New()
}
