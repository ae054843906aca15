// Package localetest checks the catalogues that a test binary has registered with package locale.
package localetest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"github.com/milepost-log/milepost/internal/locale"
)

var placeholder = regexp.MustCompile(`\{[a-z_]*\}?|___`)

func placeholders(text string) []string {
	return slices.Sorted(slices.Values(placeholder.FindAllString(text, -1)))
}

// Compare requires every language to have the same messages, with the same placeholders and blanks.
func Compare(t *testing.T) {
	t.Helper()
	english := locale.English.Section("")
	for _, l := range locale.Languages {
		messages := l.Section("")
		if len(messages) != len(english) {
			t.Errorf("%s has %d messages, English has %d", l, len(messages), len(english))
		}
		for id, text := range english {
			if messages[id] == "" || !slices.Equal(placeholders(messages[id]), placeholders(text)) {
				t.Errorf("%s: %s = %q does not match %q", l, id, messages[id], text)
			}
		}
	}
}

// idPositions gives the position of the message ID among the arguments of each method that formats a message.
var idPositions = map[string]int{"T": 0, "Plural": 0, "When": 1, "when": 1}

// CheckUses requires each literal message ID in the Go files of the directories to exist and to get its arguments.
func CheckUses(t *testing.T, dirs ...string) {
	t.Helper()
	english := locale.English.Section("")
	for _, dir := range dirs {
		paths, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil || len(paths) == 0 {
			t.Fatalf("%s has no Go files: %v", dir, err)
		}
		for _, path := range paths {
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for node := range ast.Preorder(file) {
				id, given := use(node)
				if id != "" && english[id] == "" {
					t.Errorf("%s uses the unknown message %s", path, id)
				}
				for _, name := range placeholders(english[id]) {
					if !slices.Contains(given, name) {
						t.Errorf("%s uses %s without the argument %s", path, id, name)
					}
				}
			}
		}
	}
}

// use returns the literal message ID and the placeholders that a call supplies. The ID is "" for any other node.
func use(node ast.Node) (id string, given []string) {
	call, ok := node.(*ast.CallExpr)
	if !ok {
		return "", nil
	}
	method, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return "", nil
	}
	position, ok := idPositions[method.Sel.Name]
	if !ok || position >= len(call.Args) {
		return "", nil
	}
	if method.Sel.Name == "Plural" {
		given = append(given, "{count}")
	}
	for _, arg := range call.Args {
		given = append(given, "{"+literal(arg)+"}")
	}
	return literal(call.Args[position]), given
}

func literal(expr ast.Expr) (text string) {
	if basic, ok := expr.(*ast.BasicLit); ok {
		text, _ = strconv.Unquote(basic.Value)
	}
	return text
}
