package attachment

import (
	"errors"
	"hash"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/milepost-log/milepost/certs/files"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify/render/page"
)

// Results of matching files to attachments.
type (
	Presented = page.Presented
	File      = page.File
	Slot      = page.Slot
)

// maxShown is the size in bytes of the largest picture that a report displays.
const maxShown = 16 << 20

// Match finds, for each file, the matching attachments in the records. A salted attachment can be matched only if
// its opening is supplied. If a photo's location was removed before attaching, Match uses the cleaned copy stored
// next to the original.
func Match(records []*record.Record, paths []string, openings []record.Opening) (*Presented, error) {
	found, err := match(records, paths, openings)
	if err != nil {
		return nil, err
	}
	meant := slices.Clone(paths)
	for i, f := range found.Files {
		if len(f.Of) > 0 {
			continue
		}
		if to, ok := attachedCopy(paths[i]); ok {
			more, err := ReadOpenings(to + Suffix)
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return nil, err
			}
			meant[i], openings = to, slices.Concat(openings, more)
		}
	}
	if slices.Equal(meant, paths) {
		return found, nil
	}
	return match(records, slices.Compact(meant), openings)
}

func match(records []*record.Record, paths []string, openings []record.Opening) (*Presented, error) {
	keys := map[record.Opening]bool{}
	byCommitment := map[string][]record.Opening{}
	for _, o := range openings {
		if o.Field == record.AttachmentField && !keys[o] {
			keys[o], byCommitment[o.Record+o.Commitment] = true, append(byCommitment[o.Record+o.Commitment], o)
		}
	}
	out, slots, shown := &Presented{}, slotsOf(records), map[Slot]bool{}
	for _, path := range paths {
		var hashes []hash.Hash
		var salted []Slot // salted[i] is the attachment that hashes[i] is computed for
		for _, p := range slots {
			for _, o := range byCommitment[p.Record.ID+p.Digest] {
				hashes, salted = append(hashes, o.Key.Hash(o.Record, o.Field)), append(salted, p)
			}
		}
		s, err := stream(path, hashes...)
		if err != nil {
			return nil, err
		}
		f, fits := File{Name: filepath.Base(path), Bytes: s.size, SHA256: s.sha256}, map[Slot]bool{}
		for i, p := range salted {
			fits[p] = fits[p] || s.more[i] == p.Digest
		}
		for _, p := range slots {
			switch {
			case p.Bytes != s.size:
			case fits[p], !p.Salted && p.Digest == record.FormatDigest(s.sha256[:]):
				shown[p] = true
				f.Of = append(f.Of, p)
			case p.Salted:
				f.Closed++
			}
		}
		if kind := s.mediaType(); len(f.Of) > 0 && page.Pictures[kind] && s.size <= maxShown {
			if f.Picture, err = files.Read(path, maxShown); err != nil {
				return nil, err
			}
			f.Type = kind
		}
		out.Files = append(out.Files, f)
	}
	for _, p := range slots {
		if !shown[p] {
			out.Missing = append(out.Missing, p)
		}
	}
	return out, nil
}

// slotsOf lists the attachments of all records.
func slotsOf(records []*record.Record) (slots []Slot) {
	for _, r := range records {
		for i, a := range r.Attachments() {
			slots = append(slots, Slot{Attachment: a, Record: r, Number: i + 1})
		}
	}
	return slots
}
