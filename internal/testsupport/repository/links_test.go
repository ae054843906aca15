package repository

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

const repository = "../../.."

var (
	codeBlock   = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	codeSpan    = regexp.MustCompile("`[^`\n]*`")
	link        = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading     = regexp.MustCompile(`(?m)^#+ (.+)$`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)

	// reference matches a page named in source code, with an optional "#anchor" or ", Heading".
	reference = regexp.MustCompile(`\b(docs/[A-Za-z/-]+\.md)(?:#([a-z0-9-]+)|, ([A-Z][a-z ]+))?`)
)

// anchorOf returns the anchor that GitHub generates for a heading.
func anchorOf(title string) string {
	return strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(strings.TrimSpace(title)), ""), " ", "-")
}

// exists reports whether a file exists and, unless anchor is empty, has a heading with that anchor.
func exists(root fs.FS, name, anchor string) bool {
	if anchor == "" {
		_, err := fs.Stat(root, name)
		return err == nil
	}
	page, err := fs.ReadFile(root, name)
	if err != nil {
		return false
	}
	headings := heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(string(page), ""), -1)
	return slices.ContainsFunc(headings, func(match []string) bool { return anchorOf(match[1]) == anchor })
}

// eachFile visits the files that have one of the extensions. It skips build output and fails if it finds no file.
func eachFile(t *testing.T, root fs.FS, extensions []string, visit func(name, text string)) {
	t.Helper()
	found := false
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "bin", "cluster", "demo", "dist"}, name):
			return fs.SkipDir
		case entry.IsDir() || !slices.Contains(extensions, path.Ext(name)):
			return nil
		}
		text, err := fs.ReadFile(root, name)
		if err != nil {
			return err
		}
		found = true
		visit(name, string(text))
		return nil
	})
	if err != nil || !found {
		t.Fatalf("cannot read the %v files: %v", extensions, err)
	}
}

func brokenLinks(t *testing.T, root fs.FS) (broken []string) {
	eachFile(t, root, []string{".md"}, func(name, text string) {
		text = codeSpan.ReplaceAllString(codeBlock.ReplaceAllString(text, ""), "")
		for _, match := range link.FindAllStringSubmatch(text, -1) {
			if strings.Contains(match[1], "://") {
				continue
			}
			file, anchor, _ := strings.Cut(match[1], "#")
			target := name
			if file != "" {
				target = path.Join(path.Dir(name), file)
			}
			if !exists(root, target, anchor) {
				broken = append(broken, fmt.Sprintf("%s: %s", name, match[1]))
			}
		}
	})
	return broken
}

func TestBrokenLinksAreFound(t *testing.T) {
	root := fstest.MapFS{
		"README.md": {Data: []byte("[a](docs/a.md#74-the-policy) [b](docs/b.md) [c](docs/a.md#comment) `[d](code)`")},
		"docs/a.md": {Data: []byte("## 7.4 The `policy`\n```\n# comment\n```\n[up](../README.md) [here](#gone)")},
	}
	want := []string{"README.md: docs/b.md", "README.md: docs/a.md#comment", "docs/a.md: #gone"}
	if got := brokenLinks(t, root); !slices.Equal(got, want) {
		t.Errorf("broken links = %q, want %q", got, want)
	}
}

func TestRepositoryLinks(t *testing.T) {
	for _, broken := range brokenLinks(t, os.DirFS(repository)) {
		t.Error("broken link in", broken)
	}
}

func TestPackagedLinks(t *testing.T) {
	dir := t.TempDir()
	if output, err := exec.Command(repository+"/packaging/install-docs.sh", dir).CombinedOutput(); err != nil {
		t.Fatalf("install the manual: %v\n%s", err, output)
	}
	for _, broken := range brokenLinks(t, os.DirFS(dir)) {
		t.Error("broken link in the packaged", broken)
	}
}

func TestReferencesInSource(t *testing.T) {
	root := os.DirFS(repository)
	eachFile(t, root, []string{".go", ".toml", ".yml", ".service", ".env", ".html", ".txt"}, func(name, text string) {
		if strings.HasSuffix(name, "_test.go") {
			return
		}
		for _, match := range reference.FindAllStringSubmatch(text, -1) {
			if !exists(root, match[1], match[2]+anchorOf(match[3])) {
				t.Errorf("%s refers to %q, which does not exist", name, match[0])
			}
		}
	})
}
