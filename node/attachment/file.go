package attachment

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/media"
	"github.com/milepost-log/milepost/record"
)

// Of reads the file at path and fills in the attachment's size and digest, and its media type if that is not set.
// The argument id is the ID of the record to which the file is attached. If the attachment is salted, Of also
// returns its opening.
func Of(a record.Attachment, id, path string) (record.Attachment, *record.Opening, error) {
	var key record.CommitmentKey
	var hidden []hash.Hash // computes the commitment of a salted attachment
	if a.Salted {
		var err error
		if key, err = record.NewCommitmentKey(rand.Reader); err != nil {
			return a, nil, err
		}
		hidden = append(hidden, key.Hash(id, record.AttachmentField))
	}
	s, err := stream(path, hidden...)
	if err != nil {
		return a, nil, err
	}
	if s.size == 0 {
		return a, nil, fault.New("file", path, "the file is empty")
	}
	if a.MediaType == "" {
		a.MediaType = s.mediaType()
	}
	a.Bytes, a.Digest = s.size, record.FormatDigest(s.sha256[:])
	if !a.Salted {
		return a, nil, nil
	}
	a.Digest = s.more[0]
	return a, &record.Opening{Commitment: a.Digest, Field: record.AttachmentField, Key: key, Record: id}, nil
}

// streamed holds the results of one pass over a file, which may be larger than memory.
type streamed struct {
	size   int64
	sha256 [32]byte
	head   []byte // leading bytes, for detecting the media type
	more   []string
}

// stream computes the SHA-256 and any further hashes of a file in one pass.
func stream(path string, more ...hash.Hash) (*streamed, error) {
	unreadable := func(err error) error {
		return fault.New("file", path, "the file cannot be read").Because(errors.Unwrap(err))
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, unreadable(err)
	}
	defer f.Close()
	s, sum := &streamed{}, sha256.New()
	head := make([]byte, media.HeadBytes)
	n, err := io.ReadFull(f, head)
	if err != nil && err != io.EOF && err != io.ErrUnexpectedEOF {
		return nil, unreadable(err)
	}
	s.head = head[:n]
	into := []io.Writer{sum}
	for _, h := range more {
		into = append(into, h)
	}
	in := io.MultiReader(bytes.NewReader(s.head), io.LimitReader(f, record.MaxAttachmentBytes+1))
	if s.size, err = io.Copy(io.MultiWriter(into...), in); err != nil {
		return nil, unreadable(err)
	}
	if s.size > record.MaxAttachmentBytes {
		return nil, fault.New("too_large", path,
			fmt.Sprintf("an attachment has at most %d bytes", int64(record.MaxAttachmentBytes)))
	}
	sum.Sum(s.sha256[:0])
	for _, h := range more {
		s.more = append(s.more, record.FormatDigest(h.Sum(nil)))
	}
	return s, nil
}

// mediaType detects the file's media type.
func (s *streamed) mediaType() string { return media.DetectType(s.head) }
