// Package browsertest finds the browser in which tests look at pages, and axe-core, which
// looks there for what shuts people out.
package browsertest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// Path finds a browser that runs without a screen, or skips the test; with
// MILEPOST_TEST_BROWSER set there must be one, as where every change is tested.
func Path(t testing.TB) string {
	t.Helper()
	if testing.Short() {
		t.Skip("-short leaves out the browser, which takes seconds; make test starts it where there is one")
	}
	for _, name := range []string{"chromium", "chromium-browser", "google-chrome", "google-chrome-stable"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	if os.Getenv("MILEPOST_TEST_BROWSER") != "" {
		t.Fatal("no Chromium, and MILEPOST_TEST_BROWSER is set")
	}
	t.Skip("no Chromium on this machine: install one to see the pages as a person does")
	return ""
}

// Flags are those of a browser without a screen that asks nobody on the network.
func Flags() []string {
	flags := []string{"--headless", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync", "--disable-dev-shm-usage",
		// These save processor time: no graphics card is imitated, the browser draws nothing of its own, and a window keeps its process from page to page.
		"--disable-gpu", "--disable-software-rasterizer", "--disable-smooth-scrolling", "--disable-extensions",
		"--disable-features=Translate,BackForwardCache,RenderDocument,ProactivelySwapBrowsingInstance,SpareRendererForSitePerProcess,OptimizationHints," +
			"AutofillServerCommunication,WebUIOmniboxPopup,WebUIOmniboxAimPopup,InitialWebUI,WebUIReloadButton"}
	if os.Geteuid() == 0 { // Chromium refuses to protect root
		flags = append(flags, "--no-sandbox")
	}
	return flags
}

// Axe returns the program axe-core where npm has it for the whole machine (npm install
// --global axe-core), and else "".
var Axe = sync.OnceValue(func() string {
	root, err := exec.Command("npm", "root", "--global").Output()
	if err != nil {
		return ""
	}
	program, _ := os.ReadFile(filepath.Join(strings.TrimSpace(string(root)), "axe-core", "axe.min.js")) // or there is none
	return string(program)
})
