package backupdir

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/files"
)

const (
	manifestName     = "backup.json"
	maxManifestBytes = 1 << 20
)

type manifest struct {
	Format string            `json:"format"` // identifies the server and the layout of its files
	Files  map[string]string `json:"files"`  // maps each slash-separated path to the file's SHA-256 hash in hex
}

func parseManifest(data []byte, format string) (manifest, error) {
	var m manifest
	if err := json.Unmarshal(data, &m); err != nil {
		return m, fault.New("backup_damaged", manifestName, "invalid manifest").Because(err)
	}
	if m.Format != format {
		problem := fmt.Sprintf("the backup has the format %.60q, not %q", m.Format, format)
		return m, fault.New("backup_version", manifestName, problem)
	}
	if m.Files == nil {
		return m, fault.New("backup_damaged", manifestName, "the manifest has no list of files")
	}
	for name := range m.Files {
		if !filepath.IsLocal(name) {
			return m, fault.New("backup_damaged", manifestName, fmt.Sprintf("%.80q is outside the backup", name))
		}
	}
	return m, nil
}

// Create makes a backup in the target directory. The fill callback receives a temporary directory and writes the
// files of the backup into it.
func Create(target, format string, fill func(dir string) error) error {
	return build(target, func(dir string) error {
		if err := fill(dir); err != nil {
			return err
		}
		m := manifest{Format: format, Files: map[string]string{}}
		err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() {
				m.Files[name], err = hashFile(filepath.Join(dir, name))
			}
			return err
		})
		if err != nil {
			return err
		}
		data, err := json.MarshalIndent(m, "", "  ")
		if err != nil {
			return err
		}
		return durable.WriteFile(filepath.Join(dir, manifestName), append(data, '\n'), 0o600)
	})
}

// Restore copies a backup to target and verifies the copy. If prepare is not nil, it is called to check or change
// the copy before the copy is renamed to target.
func Restore(backup, target, format string, prepare func(dir string) error) error {
	data, err := files.Read(filepath.Join(backup, manifestName), maxManifestBytes)
	if err != nil {
		return fault.New("backup_missing", backup, "the directory does not contain a readable backup").Because(err)
	}
	m, err := parseManifest(data, format)
	if err != nil {
		return err
	}
	return build(target, func(dir string) error {
		for name, want := range m.Files {
			source, copied := filepath.Join(backup, name), filepath.Join(dir, name)
			if err := CopyFile(source, copied); errors.Is(err, fs.ErrNotExist) {
				return fault.New("backup_damaged", source, "the file is missing from the backup")
			} else if err != nil {
				return err
			}
			if got, err := hashFile(copied); err != nil {
				return err
			} else if got != want {
				return fault.New("backup_damaged", source, "the file does not match the backup's manifest")
			}
		}
		if prepare == nil {
			return nil
		}
		return prepare(dir)
	})
}

// build creates the directory target atomically. If target already exists, it must be empty.
func build(target string, fill func(dir string) error) error {
	if entries, err := os.ReadDir(target); len(entries) > 0 || err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fault.New("data_dir", target, "the target must be a new or empty directory").Because(err).
			WithHint("choose another directory, or stop the server and move this one aside")
	}
	err := fillAndRename(filepath.Clean(target), fill)
	if err != nil && fault.Code(err) == "internal" {
		return fault.New("file", target, "cannot write the directory").Because(err)
	}
	return err
}

func fillAndRename(target string, fill func(dir string) error) error {
	parent := filepath.Dir(target)
	if err := durable.MkdirAll(parent, 0o700); err != nil {
		return err
	}
	dir, err := os.MkdirTemp(parent, ".incomplete-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := fill(dir); err != nil {
		return err
	}
	if err := durable.SyncDir(dir); err != nil {
		return err
	}
	if err := os.Remove(target); err != nil && !errors.Is(err, fs.ErrNotExist) { // removes only an empty directory
		return err
	}
	if err := os.Rename(dir, target); err != nil {
		return err
	}
	return durable.SyncDir(parent)
}

// CopyFile durably copies a file to a new path that only its owner can read.
func CopyFile(source, target string) error {
	in, err := os.Open(source)
	if err != nil {
		return err
	}
	defer in.Close()
	if err := durable.MkdirAll(filepath.Dir(target), 0o700); err != nil {
		return err
	}
	out, err := os.OpenFile(target, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Sync(), out.Close(), durable.SyncDir(filepath.Dir(target)))
}

func hashFile(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	hash := sha256.New()
	_, err = io.Copy(hash, f)
	return hex.EncodeToString(hash.Sum(nil)), err
}
