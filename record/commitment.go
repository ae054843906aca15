package record

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"fmt"
	"hash"
	"io"

	"github.com/milepost-log/milepost/record/jcs"
)

// CommitmentHeader begins the message of every commitment.
const CommitmentHeader = "milepost/personal@v1"

// AttachmentField is the field name reserved for commitments to attachments.
const AttachmentField = "attachment"

// CommitmentKey creates and opens one commitment. Anyone with the key can check a value against the commitment.
// Without the key the commitment reveals nothing, even to a brute-force search.
type CommitmentKey [32]byte

// NewCommitmentKey reads a new key from random.
func NewCommitmentKey(random io.Reader) (key CommitmentKey, err error) {
	if _, err = io.ReadFull(random, key[:]); err != nil {
		return key, fmt.Errorf("generate commitment key: %w", err)
	}
	return key, nil
}

// Hash returns a hash.Hash that computes a commitment. Write the value to it and call Sum. The result is the
// HMAC-SHA-256 (RFC 2104) of this message:
//
//	milepost/personal@v1 LF record id LF field LF value
//
// The value is the content of an attachment, or text in UTF-8. The message includes the record ID and field name so
// that equal values give different commitments.
func (key CommitmentKey) Hash(id, field string) hash.Hash {
	h := hmac.New(sha256.New, key[:])
	io.WriteString(h, CommitmentHeader+"\n"+id+"\n"+field+"\n")
	return h
}

// Commit returns the commitment to a text, encoded as in a record.
func (key CommitmentKey) Commit(id, field, value string) string {
	h := key.Hash(id, field)
	io.WriteString(h, value)
	return FormatDigest(h.Sum(nil))
}

// FormatDigest encodes a digest or commitment for a record: padded base64, RFC 4648 section 4.
func FormatDigest(sum []byte) string { return base64.StdEncoding.EncodeToString(sum) }

// sameDigest compares two canonically encoded digests in constant time.
func sameDigest(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }

// Committed is a commitment in a record, with the name of its field.
type Committed struct {
	Commitment string
	Field      string
}

// Commitments lists a record's commitments: first those in `personal`, then those in the body. For an unknown record
// type it lists only `personal`.
func (r *Record) Commitments() (cs []Committed) {
	for _, p := range r.Envelope.Get("personal").List {
		cs = append(cs, Committed{p.Get("commitment").Str, p.Get("field").Str})
	}
	if r.Def != nil {
		cs = commitmentsIn(cs, r.Def.Body, r.Body)
	}
	if amended := Lookup(r.Body.Get("replacement_type").Str); amended != nil && r.Def != nil {
		cs = commitmentsIn(cs, amended.Body, r.Body.Get("replacement"))
	}
	return cs
}

func commitmentsIn(cs []Committed, k Kind, v jcs.Value) []Committed {
	switch k := k.(type) {
	case Object:
		for _, f := range k {
			fv := v.Get(f.Name)
			switch {
			case fv.Kind == 0:
			case isCommitment(f.Kind):
				cs = append(cs, Committed{fv.Str, f.Name})
			default:
				cs = commitmentsIn(cs, f.Kind, fv)
			}
		}
	case List:
		for _, e := range v.List {
			cs = commitmentsIn(cs, k.Of, e)
		}
	}
	return cs
}

// isCommitment reports whether a field holds a commitment. In a record body, every 32-byte base64 field is a
// commitment.
func isCommitment(k Kind) bool {
	f, ok := k.(Form)
	return ok && f.What == digest.What
}

// IsAmount reports whether a commitment field holds money: a cost, or an amount claimed or paid.
func IsAmount(field string) bool { return field == "amount" || field == "cost" || field == "costs" }

// commitsTo reports whether a top-level field of the body holds a commitment.
func (t *Type) commitsTo(field string) bool {
	for _, f := range t.Body {
		if f.Name == field {
			return isCommitment(f.Kind)
		}
	}
	return false
}
