package pdf

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs/fault"
)

// Browsers lists the executable names of Chromium-based browsers.
var Browsers = []string{"chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "microsoft-edge", "msedge"}

// printTimeout is the time limit for printing. A report of 1,000 records took 72 seconds on two heavily loaded cores.
const printTimeout = 3 * time.Minute

const manualPrintHint = "or write HTML with -o report.html, open it in any browser and print it to PDF"

// Browser returns the path of the browser named by the first argument or, if that is empty, of the first Chromium on
// the PATH. The second argument is the name of the PDF, which is used in error messages.
func Browser(own, out string) (string, error) {
	names := Browsers
	if own != "" {
		names = []string{own}
	}
	for _, name := range names {
		if path, err := exec.LookPath(name); err == nil {
			return filepath.Abs(path) // a relative path would break, because the browser runs in another directory
		}
	}
	if own != "" {
		return "", fault.New("pdf", own, "the browser for making the PDF was not found").WithHint("name a Chromium with --browser; " + manualPrintHint)
	}
	return "", fault.New("pdf", out, "a PDF needs a Chromium, and none is on the PATH").WithHint("install Chromium, or name one with --browser; " + manualPrintHint)
}

// Print converts a self-contained page to PDF. The browser gets a private directory and a time limit, and has no
// access to the network or to milepost's environment variables.
func Print(ctx context.Context, browser string, html []byte) ([]byte, error) {
	failed := func(err error) error {
		return fault.New("pdf", browser, "the browser made no PDF").Because(err).WithHint("name another Chromium with --browser; " + manualPrintHint)
	}
	dir, err := os.MkdirTemp(browserTempDir(), "milepost-pdf-")
	if err != nil {
		return nil, failed(err)
	}
	defer os.RemoveAll(dir)
	page, made := filepath.Join(dir, "report.html"), filepath.Join(dir, "report.pdf")
	if err := os.WriteFile(page, html, 0o600); err != nil {
		return nil, failed(err)
	}
	ctx, cancel := context.WithTimeout(ctx, printTimeout)
	defer cancel()
	at := url.URL{Scheme: "file", Path: "/" + strings.TrimPrefix(filepath.ToSlash(page), "/")}
	cmd := exec.CommandContext(ctx, browser, "--headless", "--disable-gpu", "--disable-dev-shm-usage", "--disable-extensions", "--disable-sync",
		"--disable-background-networking", "--disable-component-update", "--disable-quic", "--host-resolver-rules=MAP * ~NOTFOUND", "--no-first-run",
		"--user-data-dir="+filepath.Join(dir, "profile"), "--no-pdf-header-footer", "--print-to-pdf="+made, at.String())
	cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir, "TMPDIR=" + dir}
	for _, name := range []string{"PATH", "LANG", "LC_ALL", "SYSTEMROOT", "LOCALAPPDATA", "TEMP"} {
		if v, ok := os.LookupEnv(name); ok {
			cmd.Env = append(cmd.Env, name+"="+v)
		}
	}
	var output bytes.Buffer
	cmd.Stderr, cmd.WaitDelay = &output, 5*time.Second
	if err := contain(cmd, page); err != nil {
		return nil, failed(err)
	}
	err = cmd.Run()
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return nil, failed(errors.New("timed out after " + printTimeout.String()))
	}
	if err == nil {
		var data []byte
		if data, err = os.ReadFile(made); err == nil && bytes.HasPrefix(data, []byte("%PDF-")) {
			return data, nil
		}
		err = errors.New("it exited without an error")
	}
	if lines := strings.Split(strings.TrimSpace(output.String()), "\n"); lines[len(lines)-1] != "" {
		err = fmt.Errorf("%w, with the message: %s", err, lines[len(lines)-1])
	}
	return nil, failed(err)
}
