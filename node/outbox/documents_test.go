package outbox

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/documents"
	"github.com/milepost-log/milepost/record"
)

// PutDocument accepts a document of a logged record.
func (l *fakeLog) PutDocument(_ context.Context, leaf, digest string, key record.CommitmentKey, size int64, content io.Reader, _ uint64) (*client.HandedInAnswer, error) {
	data, err := io.ReadAll(content)
	if l.putting != nil {
		l.putting()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	_, known := l.index[leaf]
	switch {
	case err != nil:
		return nil, err
	case l.down != nil:
		return nil, l.down
	case !known:
		return nil, fault.New("no_record", "", "no record")
	case l.refuses[digest] != "":
		return nil, fault.New(l.refuses[digest], "", "not now")
	case int64(len(data)) != size:
		return nil, fault.New("document_other", "", "another size")
	}
	if l.papers == nil {
		l.papers = map[string][]byte{}
	}
	l.papers[leaf+"-"+digest] = append(key[:], data...)
	return &client.HandedInAnswer{Nodes: []string{"lyon"}}, nil
}

// withPhotos returns a signed record and its photos, one of which has a salted digest.
func withPhotos(t testing.TB, km int, photos ...string) (note []byte, papers []documents.Paper) {
	t.Helper()
	plain, err := record.Open(reading(member, km))
	must(t, err)
	keys := make([]record.CommitmentKey, len(photos))
	var all []record.Attachment
	for i, photo := range photos {
		sum := sha256.Sum256([]byte(photo))
		a := record.Attachment{Bytes: int64(len(photo)), Digest: record.FormatDigest(sum[:]), Kind: "photo", MediaType: "image/jpeg"}
		if i == 0 {
			keys[i], a.Salted = record.CommitmentKey{7}, true
			a.Digest = keys[i].Commit(plain.ID, record.AttachmentField, photo)
		}
		all = append(all, a)
	}
	text, err := record.Attach(plain.Text, all...)
	must(t, err)
	note, err = record.Sign(text, signerOf(member))
	must(t, err)
	r, err := record.Open(note)
	must(t, err)
	for i, d := range documents.Of(r) {
		papers = append(papers, documents.Paper{Document: d, Key: keys[i], Size: d.Bytes, Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(photos[i])), nil }})
	}
	return note, papers
}

// Documents are uploaded once and after their record, despite power failures.
func TestDocumentsThroughCrashes(t *testing.T) {
	t.Parallel()
	photos := []string{strings.Repeat("the leak ", 500), "the pump"}
	note, papers := withPhotos(t, 1, photos...)
	hash, crashes := hashOf(note), 0
	for step := 1; ; step++ {
		d, log := newMemDisk(uint64(step)), newLog()
		d.crashAt = step
		queued := false
		crashed := crashing(func() {
			q, err := Create(Config{Dir: "q", Origin: origin, Member: member, disk: d})
			must(t, err)
			_, err = q.AddWith(note, papers...)
			must(t, err)
			queued = true
			log.set(func() { log.refuses[papers[1].Sum] = "share_full" })
			if out, err := q.Flush(t.Context(), log, FlushOptions{}); fault.Code(err) != "share_full" || out.Documents != 1 {
				t.Errorf("%+v, %v", out, err)
			}
			log.set(func() { clear(log.refuses) })
			_, err = q.Flush(t.Context(), log, FlushOptions{})
			must(t, err)
		})
		d.restart()
		log.set(func() { clear(log.refuses) })
		at := fmt.Sprintf("step %d", step)
		q, err := Create(Config{Dir: "q", Origin: origin, Member: member, disk: d})
		must(t, err)
		_, err = q.Flush(t.Context(), log, FlushOptions{})
		must(t, err)
		if _, known := log.index[hash]; queued && !known {
			t.Fatalf("%s: the record is lost", at)
		} else if known {
			for i, p := range papers {
				if got := log.papers[hash+"-"+p.Sum]; !bytes.Equal(got, append(p.Key[:], photos[i]...)) {
					t.Fatalf("%s: for document %d, the nodes have %d bytes", at, i, len(got))
				}
			}
			if n, err := q.Documents(""); n > 0 || err != nil {
				t.Fatalf("%s: %d documents are left, %v", at, n, err)
			}
		}
		if !crashed {
			break
		}
		crashes++
	}
	if crashes < 30 {
		t.Errorf("only %d crashes", crashes)
	}
}

// A newly queued record does not wait for all uploads to finish.
func TestRecordsComeBeforeDocuments(t *testing.T) {
	t.Parallel()
	q, log := newTestQueue(t, nil), newLog()
	note, papers := withPhotos(t, 6, "the leak", "the pump", "the hose")
	_, err := q.AddWith(note, papers...)
	must(t, err)
	urgent, documents := reading(member, 7), 0
	log.putting = func() {
		switch documents++; documents {
		case 1:
			_, err := q.Add(urgent)
			must(t, err)
		case 2:
			if len(log.kept()) != 2 {
				t.Error("the record waits for the documents")
			}
		}
	}
	out, err := q.Flush(t.Context(), log, FlushOptions{})
	if err != nil || out.Accepted != 2 || out.Documents != 3 || documents != 3 {
		t.Errorf("%+v, %d documents, %v", out, documents, err)
	}
}

// A document without a record is removed after a day. A document whose acknowledged record was pruned is still
// uploaded.
func TestDocumentsWithoutTheirRecord(t *testing.T) {
	t.Parallel()
	d, log, now := newMemDisk(1), newLog(), time.Now()
	q, err := Create(Config{Dir: "q", Origin: origin, Member: member, disk: d, Now: func() time.Time { return now }})
	must(t, err)
	_, lost := withPhotos(t, 3, "lost in a crash")
	note, papers := withPhotos(t, 4, "the leak")
	must(t, q.Keep(lost...))
	log.set(func() { log.refuses[papers[0].Sum] = "not_allowed" })
	hash, err := q.AddWith(note, papers...)
	must(t, err)
	_, err = q.Flush(t.Context(), log, FlushOptions{})
	if wantCode(t, err, "not_allowed"); !errors.As(err, new(Late)) || !strings.Contains(err.Error(), papers[0].Sum) {
		t.Errorf("the error does not name the pending document: %v", err)
	}
	must(t, d.remove(q.path(sentDir, hash+recordSuffix)))
	log.set(func() { clear(log.refuses) })
	if out, err := q.Flush(t.Context(), log, FlushOptions{}); err != nil || out.Documents != 1 {
		t.Errorf("%+v, %v", out, err)
	}
	if n, err := q.Documents(""); n != 1 || err != nil {
		t.Errorf("%d documents remain, %v", n, err)
	}
	now = now.Add(staleAfter + time.Hour)
	_, err = q.Flush(t.Context(), log, FlushOptions{})
	must(t, err)
	if n, err := q.Documents(""); n != 0 || err != nil {
		t.Errorf("%d documents remain after a day, %v", n, err)
	}
}

// A mismatched or oversized file is rejected before its record is queued.
func TestMismatchedFilesAreRejected(t *testing.T) {
	t.Parallel()
	q := newTestQueue(t, nil)
	note, papers := withPhotos(t, 2, "the leak")
	wrong, large := papers[0], papers[0]
	wrong.Open = func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader("the lake")), nil }
	large.Bytes = documents.MaxBytes + 1
	_, err := q.AddWith(note, wrong)
	wantCode(t, err, "document_other")
	_, err = q.AddWith(note, large)
	wantCode(t, err, "too_large")
	count(t, q, 0, 0, 0)
	if n, err := q.Documents(""); n > 0 || err != nil {
		t.Errorf("%d documents, %v", n, err)
	}
	hash, err := q.AddWith(note, papers...)
	must(t, err)
	if got, err := q.Note(hash); err != nil || !bytes.Equal(got, note) {
		t.Errorf("the note of a queued record: %v", err)
	}
}

// A workshop system uploads an attachment and polls until the nodes have it.
func TestEndpointAcceptsDocuments(t *testing.T) {
	t.Parallel()
	log := newLog()
	d := openEndpoint(t, log, newTestQueue(t, nil), time.Minute)
	const photo = "the leak"
	sum := sha256.Sum256([]byte(photo))
	named := fmt.Sprintf(`"attachments": [{"bytes":%d,"digest":%q,"kind":"photo","media_type":"image/jpeg","salted":false}], "type"`, len(photo), record.FormatDigest(sum[:]))
	_, signed, _ := d.ask("POST", "/v1/sign", "job-1", []byte(strings.Replace(string(unsigned(5)), `"type"`, named, 1)), nil)
	path, digest := "/v1/sign/"+signed.LeafHash, hex.EncodeToString(sum[:])
	for _, c := range []struct {
		digest, file string
		status       int
		code         string
	}{{digest, "the lake", 422, "document_other"}, {strings.Repeat("0", 64), photo, 404, "no_document"}, {digest, photo, 202, ""}, {digest, photo, 202, ""}} {
		if status, _, code := d.ask("PUT", path+"/documents/"+c.digest, "", []byte(c.file), nil); status != c.status || code != c.code {
			t.Errorf("%s: %d %s", c.file, status, code)
		}
	}
	d.until("the upload", func() bool {
		_, a, _ := d.ask("GET", path, "", nil, nil)
		log.mu.Lock()
		defer log.mu.Unlock()
		return a.Papers == 0 && bytes.HasSuffix(log.papers[signed.LeafHash+"-"+digest], []byte(photo))
	})
}
