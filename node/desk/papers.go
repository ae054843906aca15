package desk

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/outbox"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// Paper is a photo or document of a visit or a case. Its file is here, encrypted, until the nodes
// keep it; the log has a salted digest of it.
type Paper struct {
	ID        string // random
	MediaType string
	Bytes     int64
	Kind      string `json:",omitempty"` // as the record names it; "" for photo or document
	From      string `json:",omitempty"` // id of the visit's photo that it is a copy of

	Key       record.CommitmentKey // of its digest, once it is signed
	Leaf, Sum string               // of the record that names it, and the digest there, in hex
	HandedIn  bool
}

// Bounds of papers.
const (
	maxPaper    = 16 << 20
	maxPapers   = 12 // of one visit
	handInEvery = 30 * time.Second
	handInTakes = 2 * time.Minute // over a thin line
)

// shown are the kinds of file that a page shows; all others are saved.
var shown = map[string]bool{"image/jpeg": true, "image/png": true, "image/webp": true}

// Photo reports whether it is one.
func (p *Paper) Photo() bool { return shown[p.MediaType] }

func (d *Desk) paperPath(id string) string { return filepath.Join(d.cfg.Dir, "papers", id) }

// papers lists those of a visit, the oldest first.
func (t *tx) papers(visit string) (all []*Paper, err error) {
	c := t.Bucket([]byte(papersBucket)).Cursor()
	for k, sealed := c.Seek([]byte(visit + "/")); k != nil && strings.HasPrefix(string(k), visit+"/"); k, sealed = c.Next() {
		p := new(Paper)
		if err := t.open(papersBucket, k, sealed, p); err != nil {
			return nil, err
		}
		all = append(all, p)
	}
	return all, nil
}

func (t *tx) keepPaper(visit string, p *Paper) error { return t.put(papersBucket, visit+"/"+p.ID, p) }

func (d *Desk) papersOf(visit string) (all []*Paper, err error) {
	err = d.store.read(func(t *tx) error { all, err = t.papers(visit); return err })
	return all, err
}

// content opens the file of a paper.
func (d *Desk) content(p *Paper) ([]byte, error) {
	sealed, err := os.ReadFile(d.paperPath(p.ID))
	if err != nil {
		return nil, fault.New("file", d.paperPath(p.ID), "a photo or document of a visit can't be read").Because(err)
	}
	return d.store.sealer.Open(nil, nil, sealed, place(papersBucket, []byte(p.ID)))
}

// postPaper takes a file for a visit that is being typed.
func (d *Desk) postPaper(c *call) error {
	visit := c.r.PathValue("id")
	if !visitID.MatchString(visit) {
		return errNoPage
	}
	data, err := io.ReadAll(http.MaxBytesReader(c.w, c.whole, maxPaper))
	if err != nil {
		return c.says(http.StatusRequestEntityTooLarge, "This file is too large: 16 MB at most.")
	}
	p, what, err := d.addPaper(visit, "", data)
	if err != nil {
		return err
	}
	if what != "" {
		return c.says(http.StatusUnprocessableEntity, what)
	}
	return c.says(http.StatusOK, p.ID)
}

// copyPapers gives a visit the photos and papers of another one, as far as they are here.
func (d *Desk) copyPapers(from, to string) error {
	all, err := d.papersOf(from)
	for _, p := range all {
		data, err := d.content(p)
		if errors.Is(err, fs.ErrNotExist) { // the nodes have it
			continue
		}
		if err == nil {
			err = d.writePaper(to, &Paper{MediaType: p.MediaType, Bytes: p.Bytes, Kind: p.Kind}, data)
		}
		if err != nil {
			return err
		}
	}
	return err
}

// dropPaper takes back one that isn't signed.
func (d *Desk) dropPaper(visit, id string) error {
	var gone bool
	err := d.store.change(func(t *tx) error {
		all, err := t.papers(visit)
		for _, p := range all {
			if p.ID == id && p.Leaf == "" {
				gone = true
				return t.delete(papersBucket, visit+"/"+id)
			}
		}
		return err
	})
	if err == nil && gone {
		err = os.Remove(d.paperPath(id))
	}
	return err
}

// getPaper shows one that is here.
func (d *Desk) getPaper(c *call) error {
	all, err := d.papersOf(c.r.PathValue("id"))
	if err != nil {
		return err
	}
	for _, p := range all {
		if p.ID == c.r.PathValue("paper") {
			data, err := d.content(p)
			if errors.Is(err, fs.ErrNotExist) { // the nodes have it
				return errNoPage
			}
			if err != nil {
				return err
			}
			return c.file(p.MediaType, "", data)
		}
	}
	return errNoPage
}

// file answers with a file: a photo to be looked at, all else to be saved.
func (c *call) file(kind, name string, data []byte) error {
	if kind == letterType {
		kind += "; charset=utf-8"
	} else if !shown[kind] {
		kind = "application/octet-stream"
		c.w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="%s"`, name))
	}
	c.w.Header().Set("Content-Type", kind)
	_, err := c.w.Write(data)
	return err
}

// attach names papers in the text of a record of an id, by salted digests.
func (d *Desk) attach(text, id string, papers []*Paper) (string, error) {
	var all []record.Attachment
	for _, p := range papers {
		data, err := d.content(p)
		if err != nil {
			return "", err
		}
		if p.Key, err = record.NewCommitmentKey(rand.Reader); err != nil {
			return "", err
		}
		sum := p.Key.Hash(id, record.AttachmentField)
		sum.Write(data)
		digest := sum.Sum(nil)
		p.Sum = hex.EncodeToString(digest)
		kind := p.Kind
		if kind == "" && p.Photo() {
			kind = "photo"
		}
		all = append(all, record.Attachment{Bytes: p.Bytes, Digest: record.FormatDigest(digest), Kind: cmp.Or(kind, "document"), MediaType: p.MediaType, Salted: true})
	}
	return record.Attach(text, all...)
}

// handInAll hands papers in whenever there may be some, until ctx ends.
func (d *Desk) handInAll(ctx context.Context) {
	said := ""
	for ctx.Err() == nil {
		err := errors.Join(d.handIn(ctx), d.handInPrices(ctx), d.handInForms(ctx))
		if code := fault.Code(err); err != nil && code != said && ctx.Err() == nil {
			d.cfg.Log.Warn("photos, papers and prices can't be handed in yet", "err", err)
			said = code
		} else if err == nil {
			said = ""
		}
		select {
		case <-ctx.Done():
		case <-d.papersWait:
		case <-time.After(handInEvery):
		}
	}
}

// handIn hands in the papers of records that are on the log. Once nodes keep a file it
// isn't kept here.
func (d *Desk) handIn(ctx context.Context) error {
	type waiting struct {
		visit string
		*Paper
	}
	var due []waiting
	err := d.store.read(func(t *tx) error {
		return t.each(papersBucket, func(key string, open func(any) error) error {
			p := new(Paper)
			err := open(p)
			if p.Leaf != "" && !p.HandedIn {
				visit, _, _ := strings.Cut(key, "/")
				due = append(due, waiting{visit, p})
			}
			return err
		})
	})
	for _, p := range due {
		if on, ferr := d.onTheLog(p.visit, p.Paper); !on {
			err = errors.Join(err, ferr)
			continue
		}
		err = errors.Join(err, d.handInOne(ctx, p.visit, p.Paper))
	}
	return err
}

// onTheLog reports whether the record that names a paper is acknowledged.
func (d *Desk) onTheLog(visit string, p *Paper) (bool, error) {
	if f, err := d.keptForm(visit); f != nil || err != nil {
		return err == nil && f.On, err
	}
	it, err := d.queue.Find(p.Leaf)
	return err == nil && it.State == outbox.Acknowledged, nil
}

// handInOne hands in a paper whose record is on the log.
func (d *Desk) handInOne(ctx context.Context, visit string, p *Paper) error {
	data, err := d.content(p)
	if errors.Is(err, fs.ErrNotExist) { // it was handed in meanwhile
		return nil
	}
	if err != nil {
		return err
	}
	err = d.line.askFor(ctx, handInTakes, func(ctx context.Context, c *client.Client) error {
		_, err := c.PutDocument(ctx, p.Leaf, p.Sum, p.Key, p.Bytes, bytes.NewReader(data), 0)
		return err
	})
	if err != nil {
		return err
	}
	p.HandedIn = true
	if err := d.store.change(func(t *tx) error { return t.keepPaper(visit, p) }); err != nil {
		return err
	}
	if err := os.Remove(d.paperPath(p.ID)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// document is one that a record of a car's history names.
type document struct {
	Text, Href string
	Photo      bool
}

// priced are the kinds of paper in a case as which an invoice may be handed in.
var priced = []string{"examination", "proof", "receipt", "contract", "paper"}

// opens reports whether an account may open a document of a record. A customer has no part
// in cases, and an invoice has prices in it.
func (a *Account) opens(r *record.Record, doc record.Attachment) bool {
	ofCase := r.Def == nil || r.Def.Case != "" && r.Def.Case != "recall"
	if ofCase && !slices.Contains(inside, a.Role) {
		return false
	}
	return a.prices() || doc.Kind != "invoice" && !(ofCase && slices.Contains(priced, doc.Kind))
}

func documentsOf(vehicle string, r *record.Record, a *Account) (all []document) {
	for i, doc := range r.Attachments() {
		if !a.opens(r, doc) {
			continue
		}
		all = append(all, document{plainCode(doc.Kind), fmt.Sprintf("/cars/%s/documents/%x/%d", vehicle, r.Hash, i), shown[doc.MediaType]})
	}
	return all
}

var errNotHandedIn = fault.New("no_document", "", "This isn’t handed in yet, or isn’t for you.").WithHint("If the visit was saved just now, try again in a moment.")

// getDocument fetches a document from a node, and holds it against its record.
func (d *Desk) getDocument(c *call) error {
	subject, err := vehicleOf(c.r.PathValue("vin"))
	if err != nil {
		return errNoPage
	}
	v, err := d.carOrPart(c.r.Context(), subject)
	if err != nil {
		return err
	}
	var number int
	if _, err := fmt.Sscan(c.r.PathValue("number"), &number); err != nil {
		return errNoPage
	}
	for _, e := range v.results {
		if e.Record == nil || verify.Hex(e.Hash) != c.r.PathValue("leaf") || number < 0 || number >= len(e.Record.Attachments()) {
			continue
		}
		if e.Subject != subject && !slices.Contains(inside, c.account.Role) || !c.account.opens(e.Record, e.Record.Attachments()[number]) {
			return errRole
		}
		data, err := d.fetch(c.r.Context(), e.Record, number)
		if err != nil {
			return err
		}
		a := e.Record.Attachments()[number]
		return c.file(a.MediaType, fmt.Sprintf("%s-%d.pdf", a.Kind, number+1), data)
	}
	return errNoPage
}

// fetch gets a document of a record from a node, and holds it against the record.
func (d *Desk) fetch(ctx context.Context, r *record.Record, number int) (data []byte, err error) {
	a := r.Attachments()[number]
	digest, err := base64.StdEncoding.DecodeString(a.Digest)
	if err != nil {
		return nil, err
	}
	var sum hash.Hash
	leaf := verify.Hex(r.Hash)
	err = d.line.askFor(ctx, handInTakes, func(ctx context.Context, cl *client.Client) error {
		return cl.Document(ctx, leaf, hex.EncodeToString(digest), func(key record.CommitmentKey, in io.Reader) (err error) {
			if sum = sha256.New(); a.Salted {
				sum = key.Hash(r.ID, record.AttachmentField)
			}
			data, err = io.ReadAll(io.TeeReader(io.LimitReader(in, a.Bytes+1), sum))
			return err
		})
	})
	if noLine(err) {
		return nil, err
	}
	if err != nil {
		return nil, errNotHandedIn
	}
	if record.FormatDigest(sum.Sum(nil)) != a.Digest {
		return nil, fault.New("unexpected", "", "the node sent another document than the record names")
	}
	return data, nil
}
