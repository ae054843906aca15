package node

import (
	"archive/tar"
	"bytes"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/datadir"
	"github.com/milepost-log/milepost/node/heads"
)

// A truncated backup stream is not reported as a local disk error.
func TestTruncatedBackupStream(t *testing.T) {
	t.Parallel()
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	if err := w.WriteHeader(&tar.Header{Name: heads.File, Mode: 0o600, Size: 1000}); err != nil {
		t.Fatal(err)
	}
	w.Write(make([]byte, 10))
	_, err := (&datadir.BackupOptions{ID: "lyon"}).Take(t.TempDir(), &b)
	if fault.Code(err) != "unexpected" || fault.Hint(err) == "" {
		t.Errorf("%v (%s)", err, fault.Code(err))
	}
}
