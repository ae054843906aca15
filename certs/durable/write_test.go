package durable

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// WriteFile creates or replaces a file with the right mode, and leaves no temporary files.
func TestWriteFile(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "file")
	wants := func(text string, perm fs.FileMode) {
		t.Helper()
		data, err := os.ReadFile(path)
		info, serr := os.Stat(path)
		if err != nil || serr != nil || string(data) != text || info.Mode().Perm() != perm {
			t.Errorf("%q, %v, %v; want %q with %v", data, err, serr, text, perm)
		}
		if all, _ := os.ReadDir(dir); len(all) != 1 {
			t.Errorf("%d files", len(all))
		}
	}
	for _, w := range []struct {
		text string
		perm fs.FileMode
	}{{"one", 0o600}, {"another", 0o644}} {
		if err := WriteFile(path, []byte(w.text), w.perm); err != nil {
			t.Fatal(err)
		}
		wants(w.text, w.perm)
	}
	if err := Create(path, []byte("a third"), 0o600); !errors.Is(err, fs.ErrExist) {
		t.Errorf("written over: %v", err)
	}
	wants("another", 0o644)
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if err := Create(path, []byte("a third"), 0o600); err != nil {
		t.Fatal(err)
	}
	wants("a third", 0o600)
	if WriteFile(filepath.Join(path, "below a file"), nil, 0o600) == nil {
		t.Error("it was written nowhere")
	}
}
