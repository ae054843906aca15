package i18n

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestMain(m *testing.M) {
	if err := Load(os.DirFS("../..")); err != nil {
		panic(err)
	}
	m.Run()
}

var templateField = regexp.MustCompile(`\{\{\.(\w+)\}\}`)

func placeholders(text string) (names []string) {
	for _, match := range templateField.FindAllStringSubmatch(text, -1) {
		names = append(names, match[1])
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func TestEveryMessageIsTranslated(t *testing.T) {
	for id, translations := range active().messages {
		if len(translations) != len(Languages) {
			t.Errorf("%s has %d of %d languages", id, len(translations), len(Languages))
			continue
		}
		want := placeholders(translations[English].Other)
		for lang, message := range translations {
			if got := placeholders(message.One + message.Other); !slices.Equal(got, want) {
				t.Errorf("%s in %s has the placeholders %v, want %v", id, lang, got, want)
			}
			for _, count := range []int{0, 1, 2, 1_000_000} {
				text := NewPrinter(lang, nil).T(id, "count", count)
				if text == "" || strings.ContainsAny(text, "⟦{}") {
					t.Errorf("%s in %s with count %d prints as %q", id, lang, count, text)
				}
			}
		}
	}
}

// sources returns the content of the desk's files that have an extension, by path, without tests.
func sources(t *testing.T, extension string) map[string]string {
	t.Helper()
	found := map[string]string{}
	err := filepath.WalkDir("../..", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != extension || strings.HasSuffix(path, "_test.go") {
			return err
		}
		data, err := os.ReadFile(path)
		found[path] = string(data)
		return err
	})
	if err != nil || len(found) == 0 {
		t.Fatalf("found %d %s files: %v", len(found), extension, err)
	}
	return found
}

func checkUse(t *testing.T, path, id string, hasArgument func(name string) bool) {
	t.Helper()
	if !Has(id) {
		t.Errorf("%s uses the unknown message %s", path, id)
		return
	}
	for _, name := range placeholders(active().messages[id][English].Other) {
		if !hasArgument(name) {
			t.Errorf("%s uses %s without the argument %s", path, id, name)
		}
	}
}

func stringLiteral(expr ast.Expr) (text string) {
	if literal, ok := expr.(*ast.BasicLit); ok {
		text, _ = strconv.Unquote(literal.Value)
	}
	return text
}

func TestCodeUsesKnownMessages(t *testing.T) {
	for path, source := range sources(t, ".go") {
		file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			call, ok := node.(*ast.CallExpr)
			if !ok || len(call.Args) == 0 || stringLiteral(call.Args[0]) == "" {
				continue
			}
			if function, ok := call.Fun.(*ast.SelectorExpr); ok && slices.Contains([]string{"M", "T"}, function.Sel.Name) {
				checkUse(t, path, stringLiteral(call.Args[0]), func(name string) bool {
					return call.Ellipsis.IsValid() ||
						slices.ContainsFunc(call.Args, func(arg ast.Expr) bool { return stringLiteral(arg) == name })
				})
			}
		}
	}
}

func TestTemplatesUseOnlyTheCatalogue(t *testing.T) {
	action := regexp.MustCompile(`(?s)\{\{.*?\}\}`)
	translation := regexp.MustCompile(`\bt "([^"]+)"`)
	markup := regexp.MustCompile(`(?s)<code.*?</code>|<[^>]*>|&\w+;|milepost|PDF|HEIC|account-\.request|aria-invalid=.*?required`)
	word := regexp.MustCompile(`\pL{2,}`)
	literalLabel := regexp.MustCompile(`\b(alt|title|placeholder|label)="\pL[^"]*"`)
	for path, source := range sources(t, ".html") {
		for _, code := range action.FindAllString(source, -1) {
			for _, match := range translation.FindAllStringSubmatch(code, -1) {
				checkUse(t, path, match[1], func(name string) bool { return strings.Contains(code, `"`+name+`"`) })
			}
		}
		html := action.ReplaceAllString(source, "")
		literals := append(word.FindAllString(markup.ReplaceAllString(html, " "), -1), literalLabel.FindAllString(html, -1)...)
		if len(literals) > 0 {
			t.Errorf("%s has text outside the catalogue: %q", path, literals)
		}
	}
}

func TestAuditActionsAreTranslated(t *testing.T) {
	action := regexp.MustCompile(`(?:Action: +|recordEvent\(.*?)"(\w+\.\w+)"`)
	for path, source := range sources(t, ".go") {
		for _, match := range action.FindAllStringSubmatch(source, -1) {
			checkUse(t, path, "audit."+match[1], func(string) bool { return false })
		}
	}
}
