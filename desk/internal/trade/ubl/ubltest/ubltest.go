// Package ubltest validates documents against the official UBL schemas and EN 16931 rules. Neither is part of the
// repository, so each check skips its test if the files or programs are missing.
package ubltest

import (
	"bytes"
	"encoding/xml"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// SharedFile returns the path of a file in shared/data/portal, next to the repository.
func SharedFile(t *testing.T, name string) string {
	t.Helper()
	dir, err := os.Getwd()
	must(t, err)
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		path := filepath.Join(dir, "..", "shared", "data", "portal", name)
		if exists(filepath.Join(dir, "go.mod")) && exists(path) {
			return path
		}
	}
	t.Skipf("../shared/data/portal/%s is absent", name)
	return ""
}

// CheckSchema validates a document with xmllint, in a subtest.
func CheckSchema(t *testing.T, document []byte) {
	t.Run("schema", func(t *testing.T) {
		var root struct{ XMLName xml.Name }
		must(t, xml.Unmarshal(document, &root))
		schema := SharedFile(t, "ubl-2.1-xsd/maindoc/UBL-"+root.XMLName.Local+"-2.1.xsd")
		if _, err := exec.LookPath("xmllint"); err != nil {
			t.Skip("xmllint is not installed")
		}
		command := exec.Command("xmllint", "--noout", "--nonet", "--schema", schema, "-")
		command.Stdin = bytes.NewReader(document)
		if output, err := command.CombinedOutput(); err != nil {
			t.Errorf("%v: %s\n%s", err, output, document)
		}
	})
}

// BrokenRules returns the IDs of the EN 16931 rules, including warnings, that each named document breaks. It needs
// Debian's libsaxonhe-java, and the path of EN16931-UBL-validation.xslt in MILEPOST_TEST_EN16931.
func BrokenRules(t *testing.T, documents map[string][]byte) map[string][]string {
	t.Helper()
	stylesheet := os.Getenv("MILEPOST_TEST_EN16931")
	if stylesheet == "" {
		t.Skip("needs Saxon, and the path of the EN 16931 stylesheet in MILEPOST_TEST_EN16931")
	}
	in, out := t.TempDir(), t.TempDir()
	for name, document := range documents {
		must(t, os.WriteFile(filepath.Join(in, name+".xml"), document, 0o600))
	}
	saxon := exec.Command("java", "-XX:TieredStopAtLevel=1", "-cp", "/usr/share/java/Saxon-HE.jar",
		"net.sf.saxon.Transform", "-xsl:"+stylesheet, "-s:"+in, "-o:"+out)
	if output, err := saxon.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	broken := map[string][]string{}
	for name := range documents {
		var report struct {
			Failures []struct {
				ID string `xml:"id,attr"`
			} `xml:"failed-assert"`
		}
		data, err := os.ReadFile(filepath.Join(out, name+".xml"))
		must(t, err)
		must(t, xml.Unmarshal(data, &report))
		for _, failure := range report.Failures {
			broken[name] = append(broken[name], failure.ID)
		}
	}
	return broken
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
