package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Every test that docs/design/threat-model.md cites as evidence exists.
func TestThreatModelCitesExistingTests(t *testing.T) {
	t.Parallel()
	tests := map[string]bool{}
	err := filepath.WalkDir("../..", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := os.ReadFile(path)
		for _, m := range regexp.MustCompile(`(?m)^func (Test\w+)\(`).FindAllSubmatch(text, -1) {
			tests[string(m[1])] = true
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	named := regexp.MustCompile("`(Test\\w+)`").FindAllStringSubmatch(readFile(t, "../../docs/design/threat-model.md"), -1)
	if len(named) == 0 {
		t.Error("docs/design/threat-model.md names no test")
	}
	for _, m := range named {
		if !tests[m[1]] {
			t.Errorf("docs/design/threat-model.md cites %s, which does not exist", m[1])
		}
	}
}
