package pdf

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"
)

// fakeBrowser writes a script that replaces the browser. It must be readable by the nobody user, which runs it when
// the test runs as root.
func fakeBrowser(t *testing.T, script string) string {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("the fake browser is a shell script")
	}
	dir := t.TempDir()
	for _, d := range []string{dir, filepath.Dir(dir)} {
		if err := os.Chmod(d, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	path := filepath.Join(dir, "browser")
	if err := os.WriteFile(path, []byte("#!/bin/sh\nfor a; do case $a in --print-to-pdf=*) pdf=${a#*=};; esac; done\n"+script), 0o755); err != nil {
		t.Fatal(err)
	}
	return path
}

// The browser does not inherit milepost's settings, which may be secret. It leaves no files behind and is subject to
// a timeout.
func TestABrowserIsContained(t *testing.T) {
	t.Setenv("MILEPOST_GRANT", "a-secret")
	data, err := Print(t.Context(), fakeBrowser(t, `{ echo "%PDF-"; env; pwd; } >"$pdf"`), []byte("<p>page</p>"))
	if err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(data, []byte("MILEPOST")) || !bytes.Contains(data, []byte("PATH=")) {
		t.Errorf("the browser's environment is %s", data)
	}
	lines := strings.Fields(string(data))
	if _, err := os.Stat(lines[len(lines)-1]); !os.IsNotExist(err) {
		t.Errorf("the browser's directory %s was not removed", lines[len(lines)-1])
	}

	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	began := time.Now()
	if _, err := Print(ctx, fakeBrowser(t, "sleep 600"), nil); err == nil || time.Since(began) > 2*time.Minute {
		t.Errorf("with a hanging browser, Print returned after %v with %v", time.Since(began), err)
	}
}

func TestBrowserErrorsAreReported(t *testing.T) {
	t.Parallel()
	for script, want := range map[string]string{
		"echo first >&2; echo no display >&2; exit 3": "the browser made no PDF: exit status 3, with the message: no display",
		"exit 0":                "the browser made no PDF: it exited without an error",
		`echo "<html>" >"$pdf"`: "the browser made no PDF: it exited without an error",
	} {
		if _, err := Print(t.Context(), fakeBrowser(t, script), nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", script, err, want)
		}
	}
}
