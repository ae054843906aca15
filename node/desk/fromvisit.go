package desk

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/milepost-log/milepost/record"
)

// cameFrom is the visit from whose page somebody opens a case about its car; an empty one
// if there is none.
func (d *Desk) cameFrom(c *call, v *car) (*Visit, error) {
	visit, err := d.keptVisit(c.r.URL.Query().Get("visit"))
	if visit == nil || visit.Reading == nil || visit.Plain() != v.Vehicle {
		visit = &Visit{}
	}
	return visit, err
}

// readingHash is the leaf hash of the mileage on arrival; "" if that isn't signed.
func (v *Visit) readingHash() string {
	if v.Reading == nil {
		return ""
	}
	return v.Reading.Hash
}

// photosOf are the photos that the records of a visit name.
func (d *Desk) photosOf(v *Visit) ([]*Paper, error) {
	all, err := d.papersOf(v.ID)
	return slices.DeleteFunc(all, func(p *Paper) bool { return !p.Photo() || p.Leaf == "" }), err
}

// bringPhotos gives a form a copy of each photo of a visit, or none, as the form says.
func (d *Desk) bringPhotos(ctx context.Context, v *Visit, photos []*Paper, f *Form) (bad wrong, err error) {
	wanted := f.Values.Has("along")
	for _, p := range photos {
		i := slices.IndexFunc(f.papers, func(o *Paper) bool { return o.From == p.ID })
		switch {
		case !wanted && i >= 0:
			f.papers[i].Leaf = "" // of a try that the log refused
			if err = d.store.change(func(t *tx) error { return t.keepPaper(f.ID, f.papers[i]) }); err == nil {
				err = d.dropPaper(f.ID, f.papers[i].ID)
			}
		case !wanted || i >= 0:
		case len(f.papers) >= maxPapers:
			return wrong{"along": fmt.Sprintf("At most %d photos and papers.", maxPapers)}, nil
		default:
			var data []byte
			if data, err = d.signedContent(ctx, v, p); err == nil {
				err = d.writePaper(f.ID, &Paper{MediaType: p.MediaType, Bytes: p.Bytes, Kind: "photo", From: p.ID}, data)
			}
		}
		if errors.Is(err, errNotHandedIn) {
			return wrong{"along": "The nodes don’t have them all. Leave them out, and choose a photo."}, nil
		}
		if err == nil {
			f.papers, err = d.papersOf(f.ID)
		}
		if err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// signedContent opens a paper of a visit, here or at the nodes.
func (d *Desk) signedContent(ctx context.Context, v *Visit, p *Paper) ([]byte, error) {
	if data, err := d.content(p); !errors.Is(err, fs.ErrNotExist) {
		return data, err
	}
	sum, err := hex.DecodeString(p.Sum)
	if err != nil {
		return nil, err
	}
	for _, note := range v.notes() {
		r, err := record.Open(note)
		if err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(r.Attachments(), func(a record.Attachment) bool { return a.Digest == record.FormatDigest(sum) }); i >= 0 {
			return d.fetch(ctx, r, i)
		}
	}
	return nil, errNotHandedIn
}
