package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/node/pdf"
)

// A real browser renders the report as a PDF with the requested paper size.
func TestReportAsPDF_Long(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("browser tests are skipped with -short")
	}
	if !slices.ContainsFunc(pdf.Browsers, func(name string) bool { _, err := exec.LookPath(name); return err == nil }) {
		if os.Getenv("MILEPOST_TEST_BROWSER") != "" {
			t.Fatal("no Chromium, and MILEPOST_TEST_BROWSER is set")
		}
		t.Skip("Chromium is not installed")
	}
	const files = "../../node/testdata/formats/v1/"
	out := filepath.Join(t.TempDir(), "Report.PDF")
	said := output(t, "report", files+"car.mileproof", "--policy", files+"trust.policy", "--at", "2026-11-23T00:00:00Z", "--paper", "letter", "-o", out)
	data := readFile(t, out)
	sheets := len(regexp.MustCompile(`/Type\s*/Page\b`).FindAllString(data, -1))
	if !strings.HasPrefix(data, "%PDF-") || sheets < 8 || !strings.Contains(data, "/MediaBox [0 0 612 792]") {
		t.Errorf("%s: the PDF has %d bytes and %d pages", said, len(data), sheets)
	}
}
