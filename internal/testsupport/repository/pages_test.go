package repository

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var (
	testCommand = regexp.MustCompile(`\bgo\s+test\b|\bmake\s+(?:test|bench|sizing|torture|hostile|judgement)\b`)
	performance = regexp.MustCompile(`(?m)^#+ Performance\b`)

	indentedCode = regexp.MustCompile(`(?m)^    .*$`)
	hexWord      = regexp.MustCompile(`\b(?:[0-9a-f]{7,12}|[0-9a-f]{40})\b`)

	// releaseCommit matches the line on which the changelog gives a version's commit.
	releaseCommit = regexp.MustCompile(`(?m)^Commit ([0-9a-f]{7,40})\.`)
)

func readPage(t *testing.T, root fs.FS, name string) string {
	t.Helper()
	text, err := fs.ReadFile(root, name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// misplacedContent lists the violations of the manual's structure, each as "page: problem".
func misplacedContent(t *testing.T, root fs.FS) (problems []string) {
	// A page that appears only in the table of former names is not listed for any reader.
	index, _, _ := strings.Cut(readPage(t, root, "docs/README.md"), "\n## Former page names\n")
	releases := releaseCommit.FindAllStringSubmatch(readPage(t, root, "CHANGELOG.md"), -1)
	if len(releases) == 0 {
		t.Fatal("the changelog gives no commit of a release")
	}
	eachFile(t, root, []string{".md"}, func(name, text string) {
		page, inManual := strings.CutPrefix(name, "docs/")
		if !inManual && name != "README.md" {
			return
		}
		report := func(problem string) { problems = append(problems, name+": "+problem) }
		if page != "README.md" && !strings.Contains(index, "]("+page+")") {
			report("missing from the index")
		}
		isGuide := strings.HasPrefix(page, "guides/") || strings.HasPrefix(page, "tutorials/")
		if command := testCommand.FindString(text); isGuide && command != "" {
			report("test command " + command)
		}
		if page != "reference/performance.md" && performance.MatchString(text) {
			report("figures outside the performance page")
		}
		if hash := commitIn(text, releases); hash != "" && !strings.HasPrefix(page, "development/") {
			report("commit hash " + hash)
		}
	})
	return problems
}

// commitIn returns a commit hash that a page mentions, or "". Code samples contain key IDs and digests that look like
// commits, so only the commits of releases are detected there.
func commitIn(text string, releases [][]string) string {
	for _, release := range releases {
		if strings.Contains(text, release[1]) {
			return release[1]
		}
	}
	for _, code := range []*regexp.Regexp{codeBlock, indentedCode, codeSpan} {
		text = code.ReplaceAllString(text, "")
	}
	for _, word := range hexWord.FindAllString(text, -1) {
		if strings.ContainsAny(word, "0123456789") && strings.ContainsAny(word, "abcdef") && word != "ed25519" {
			return word
		}
	}
	return ""
}

func TestMisplacedContentIsFound(t *testing.T) {
	const index = "[a](development/a.md) [b](guides/b.md) [c](guides/c.md) [d](reference/performance.md)\n" +
		"## Former page names\n[e](guides/e.md)"
	root := fstest.MapFS{
		"CHANGELOG.md":                  {Data: []byte("## 0.1.0\n\nCommit 1a2b3c4.")},
		"README.md":                     {Data: []byte("Run `make test` on `1a2b3c4`.")},
		"docs/README.md":                {Data: []byte(index)},
		"docs/development/a.md":         {Data: []byte("Run `go test` on 1a2b3c4.")},
		"docs/guides/b.md":              {Data: []byte("## Performance\n`make bench-import`")},
		"docs/guides/c.md":              {Data: []byte("`go test` since 5d6e7f8")},
		"docs/guides/e.md":              {Data: []byte("The ed25519 key `0ad2b104` defaced 1000000 records.")},
		"docs/reference/performance.md": {Data: []byte("# Performance\n`make bench`")},
	}
	want := []string{
		"README.md: commit hash 1a2b3c4",
		"docs/guides/b.md: test command make bench",
		"docs/guides/b.md: figures outside the performance page",
		"docs/guides/c.md: test command go test",
		"docs/guides/c.md: commit hash 5d6e7f8",
		"docs/guides/e.md: missing from the index",
	}
	if got := misplacedContent(t, root); !slices.Equal(got, want) {
		t.Errorf("problems = %q, want %q", got, want)
	}
}

func TestManualStructure(t *testing.T) {
	for _, problem := range misplacedContent(t, os.DirFS(repository)) {
		t.Error(problem)
	}
}
