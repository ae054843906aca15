package outbox

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
)

// In the watched folder, the location of a file shows the state of its record:
//
//	NAME.json           written by the workshop system
//	pending/NAME.json   signed and queued, but not acknowledged
//	done/NAME.json      acknowledged; see NAME.answer.json and NAME.receipt
//	refused/NAME.json   refused; see NAME.error.txt
//
// Every step is safe to repeat after a crash, because the file's content is its idempotency token.
const (
	doneDir     = "done"
	errorSuffix = ".error.txt"
	folderKey   = "folder:" // prefix of the idempotency token of a file
)

// folder is the state of the watched folder. Only the scanning goroutine accesses it.
type folder struct {
	seen      map[string]observation
	known     map[string]string // maps each pending file's name to its record's leaf hash
	lastError string            // last error that was logged
}

// observation counts the consecutive scans in which a file was unchanged.
type observation struct {
	fileInfo
	times int
}

// The workshop system may still be writing a new file, so a file must be unchanged for two scans before it is
// processed. A file with invalid JSON may be incomplete, so it gets more scans before it is refused.
const (
	scansUntilStable  = 2
	scansUntilInvalid = 6
)

func (w *Workshop) openFolder() error {
	if w.cfg.Folder == "" {
		return nil
	}
	w.folder = folder{seen: map[string]observation{}, known: map[string]string{}}
	d := w.cfg.Queue.disk
	if _, err := d.stat(w.cfg.Folder); err != nil {
		return fault.New("file", w.cfg.Folder, "the watched folder cannot be read").Because(files.Bare(err))
	}
	if _, err := d.stat(filepath.Join(w.cfg.Folder, headFile)); err == nil {
		return fault.New("file", w.cfg.Folder, "the directory is an outbox and cannot be watched").
			WithHint("use a separate folder for unsigned records")
	}
	for _, dir := range []string{pendingDir, doneDir, refusedDir} {
		if err := d.mkdir(filepath.Join(w.cfg.Folder, dir)); err != nil {
			return err
		}
	}
	return nil
}

// watch polls the folder, because file system notifications do not work on network shares.
func (w *Workshop) watch(ctx context.Context) {
	for ctx.Err() == nil {
		answers := w.answers()
		lastError := ""
		if err := w.scan(ctx); err != nil {
			if lastError = err.Error(); lastError != w.folder.lastError {
				w.cfg.Logger.Warn("cannot process the watched folder", "dir", w.cfg.Folder, "err", err)
			}
		}
		w.folder.lastError = lastError
		select {
		case <-ctx.Done():
		case <-answers:
		case <-time.After(w.cfg.Poll):
		}
	}
}

// scan signs new files, and moves pending files once the log has acknowledged or refused their records. An error
// with one file does not block the others.
func (w *Workshop) scan(ctx context.Context) error {
	d, dir := w.cfg.Queue.disk, w.cfg.Folder
	names, err := d.list(dir)
	if err != nil {
		return err
	}
	var errs []error
	seen := map[string]observation{}
	for _, name := range names {
		info, err := d.stat(filepath.Join(dir, name))
		if err != nil || !info.regular || !isDropped(name) {
			continue
		}
		l := observation{info, 1}
		if before := w.folder.seen[name]; before.fileInfo == info {
			l.times += before.times
		}
		if l.times < scansUntilStable || !w.processFile(name, l, &errs) {
			seen[name] = l
		}
	}
	w.folder.seen = seen
	waiting, err := d.list(filepath.Join(dir, pendingDir))
	errs = append(errs, err)
	for _, name := range waiting {
		if isDropped(name) {
			errs = append(errs, w.settleFile(ctx, name))
		}
	}
	return errors.Join(errs...)
}

func isDropped(name string) bool {
	return strings.EqualFold(filepath.Ext(name), ".json") && !strings.HasPrefix(name, ".")
}

// processFile signs and queues the record in a file, then moves the file to pendingDir. An invalid file goes to
// refusedDir instead. processFile returns false if the file was not moved.
func (w *Workshop) processFile(name string, l observation, errs *[]error) bool {
	data, err := w.cfg.Queue.disk.read(filepath.Join(w.cfg.Folder, name), MaxUnsigned)
	if fault.Code(err) == "too_large" {
		// The content could not be read, so use the file's metadata to identify it.
		err, data = invalidRequest{err}, fmt.Append(nil, l.fileInfo)
	}
	if err == nil {
		_, err = w.signOnce(folderKey+string(data), data)
	}
	if fault.Code(err) == "json_form" && l.times < scansUntilInvalid {
		return false
	}
	switch {
	case errors.As(err, new(invalidRequest)):
		text := fmt.Sprintf("NOT SIGNED: the record is not on the log.\n\n%s [%s]\n", err, fault.Code(err))
		if hint := fault.Hint(err); hint != "" {
			text += "Hint: " + hint + "\n"
		}
		err = w.move("", name, refusedDir, data,
			map[string][]byte{errorSuffix: []byte(text + "\nCorrect the file and put it in the folder again.\n")})
	case err == nil:
		err = w.move("", name, pendingDir, data, nil)
	}
	*errs = append(*errs, err)
	return err == nil
}

// settleFile moves a pending file to doneDir or refusedDir once the log has responded.
func (w *Workshop) settleFile(ctx context.Context, name string) error {
	q := w.cfg.Queue
	if h := w.folder.known[name]; h != "" && !q.has(sentDir, h+recordSuffix) && !q.has(refusedDir, h+recordSuffix) {
		return nil
	}
	data, err := q.disk.read(filepath.Join(w.cfg.Folder, pendingDir, name), MaxUnsigned)
	if err != nil {
		return err
	}
	hash, err := w.signOnce(folderKey+string(data), data)
	if err != nil {
		return err
	}
	it, err := q.Find(hash)
	if err != nil || it.State == Pending {
		w.folder.known[name] = hash
		return err
	}
	delete(w.folder.known, name)
	if it.State == Refused {
		text := fmt.Sprintf("REFUSED by the log.\n\n%s [%s]\n", it.Error.Error, it.Error.Code)
		if it.Error.Hint != "" {
			text += "Hint: " + it.Error.Hint + "\n"
		}
		return w.move(pendingDir, name, refusedDir, data, map[string][]byte{
			errorSuffix: []byte(text + "\nThe signed record has the leaf hash " + hash + ". Correct the file and put it in the folder again.\nIf the reason no longer applies, resubmit the record with `milepost outbox flush --again`.\n")})
	}
	text, err := json.MarshalIndent(it, "", "  ")
	if err != nil {
		return err
	}
	sidecars := map[string][]byte{".answer.json": append(text, '\n')}
	if receipt, err := w.cfg.Log.Receipt(ctx, hash); err == nil {
		sidecars[receiptSuffix] = receipt
	}
	return w.move(pendingDir, name, doneDir, data, sidecars)
}

// move moves a file to another subdirectory and writes its accompanying files there. If a different file has the
// same name, part of the content hash is added to the name.
func (w *Workshop) move(from, name, to string, data []byte, sidecars map[string][]byte) error {
	d, dir := w.cfg.Queue.disk, w.cfg.Folder
	target := name
	if there, err := d.read(filepath.Join(dir, to, name), MaxUnsigned); !errors.Is(err, fs.ErrNotExist) &&
		(err != nil || string(there) != string(data)) {
		ext := filepath.Ext(name)
		target = fmt.Sprintf("%s-%.6x%s", strings.TrimSuffix(name, ext), sha256.Sum256(data), ext)
	}
	stem := strings.TrimSuffix(target, filepath.Ext(target))
	for end, text := range sidecars {
		if err := put(d, filepath.Join(dir, to, stem+end), text); err != nil {
			return err
		}
	}
	if err := d.syncDir(filepath.Join(dir, to)); err != nil {
		return err
	}
	// If the rename is not atomic, a crash may leave two copies of the file. Identical copies produce only one
	// record.
	if err := d.rename(filepath.Join(dir, from, name), filepath.Join(dir, to, target)); err != nil {
		return err
	}
	return errors.Join(d.syncDir(filepath.Join(dir, to)), d.syncDir(filepath.Join(dir, from)))
}
