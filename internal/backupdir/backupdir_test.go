package backupdir

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
)

const goldenManifest = `{
  "format": "test@v1",
  "files": {
    "data": "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
  }
}
`

func newBackup(t *testing.T) string {
	t.Helper()
	backup := t.TempDir()
	err := Create(backup, "test@v1", func(dir string) error {
		return os.WriteFile(filepath.Join(dir, "data"), []byte("abc"), 0o600)
	})
	if err != nil {
		t.Fatal(err)
	}
	return backup
}

func TestRoundTrip(t *testing.T) {
	backup, target := newBackup(t), filepath.Join(t.TempDir(), "new", "directory")
	if got, _ := os.ReadFile(filepath.Join(backup, manifestName)); string(got) != goldenManifest {
		t.Errorf("manifest = %s", got)
	}
	if err := Restore(backup, target, "test@v1", nil); err != nil {
		t.Fatal(err)
	}
	if got, _ := os.ReadFile(filepath.Join(target, "data")); string(got) != "abc" {
		t.Errorf("restored content = %q", got)
	}
	if err := Restore(backup, target, "test@v1", nil); fault.Code(err) != "data_dir" {
		t.Errorf("restore over existing data: %v", err)
	}
}

func TestDamagedBackupRestoresNothing(t *testing.T) {
	for _, c := range []struct{ file, content, code string }{
		{"data", "abd", "backup_damaged"},
		{manifestName, "{", "backup_damaged"},
		{manifestName, strings.Replace(goldenManifest, `"files"`, `"filer"`, 1), "backup_damaged"},
		{manifestName, strings.Replace(goldenManifest, `"data"`, `"missing"`, 1), "backup_damaged"},
		{manifestName, strings.Replace(goldenManifest, `"data"`, `"../data"`, 1), "backup_damaged"},
		{manifestName, strings.Replace(goldenManifest, "v1", "v2", 1), "backup_version"},
	} {
		backup, parent := newBackup(t), t.TempDir()
		if err := os.WriteFile(filepath.Join(backup, c.file), []byte(c.content), 0o600); err != nil {
			t.Fatal(err)
		}
		err := Restore(backup, filepath.Join(parent, "target"), "test@v1", nil)
		if left, _ := os.ReadDir(parent); fault.Code(err) != c.code || len(left) > 0 {
			t.Errorf("%s = %q: got %v and files %v, want %s", c.file, c.content, err, left, c.code)
		}
	}
}

func FuzzParseManifest(f *testing.F) {
	f.Add([]byte(goldenManifest))
	f.Fuzz(func(t *testing.T, data []byte) {
		m, err := parseManifest(data, "test@v1")
		if err != nil {
			return
		}
		for name := range m.Files {
			if !strings.HasPrefix(filepath.Join("root", name), "root") {
				t.Errorf("accepted the path %q", name)
			}
		}
	})
}
