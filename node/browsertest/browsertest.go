// Package browsertest locates a headless browser and the axe-core accessibility checker for tests.
package browsertest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// Path returns the path of a Chromium browser. If none is installed it skips the test, or fails it if
// MILEPOST_TEST_BROWSER is set, as in CI.
func Path(t testing.TB) string {
	t.Helper()
	if testing.Short() {
		t.Skip("browser tests are skipped with -short")
	}
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome", "google-chrome-stable"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	if os.Getenv("MILEPOST_TEST_BROWSER") != "" {
		t.Fatal("no Chromium, and MILEPOST_TEST_BROWSER is set")
	}
	t.Skip("Chromium is not installed")
	return ""
}

// Flags returns the flags for a headless browser that makes no background network requests.
func Flags() []string {
	flags := []string{"--headless", "--disable-quic", "--no-first-run", "--disable-background-networking",
		"--disable-component-update", "--disable-sync", "--disable-dev-shm-usage",
		// Save CPU time by disabling GPU emulation and browser UI, and by reusing the renderer process between
		// pages.
		"--disable-gpu", "--disable-software-rasterizer", "--disable-smooth-scrolling", "--disable-extensions",
		"--disable-features=Translate,BackForwardCache,RenderDocument,ProactivelySwapBrowsingInstance,SpareRendererForSitePerProcess,OptimizationHints," +
			"AutofillServerCommunication,WebUIOmniboxPopup,WebUIOmniboxAimPopup,InitialWebUI,WebUIReloadButton"}
	if os.Geteuid() == 0 { // Chromium's sandbox does not support running as root
		flags = append(flags, "--no-sandbox")
	}
	return flags
}

// Axe returns the source of axe-core if it is installed globally (npm install --global axe-core), or "" otherwise.
var Axe = sync.OnceValue(func() string {
	root, err := exec.Command("npm", "root", "--global").Output()
	if err != nil {
		return ""
	}
	program, _ := os.ReadFile(filepath.Join(strings.TrimSpace(string(root)), "axe-core", "axe.min.js")) // empty if missing
	return string(program)
})
