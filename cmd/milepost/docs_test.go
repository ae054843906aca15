package main

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/printer"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault/codes"
)

// codesOf lists the possible values of each error code expression that is not a string literal.
var codesOf = map[string][]string{
	`who + "_twice"`: {"log_key_twice", "cosigner_twice"},
	`who + "_bad"`:   {"log_key_bad", "cosigner_bad"},
	// These are the codes for invalid rows in record/importer; see Reader.draft.
	`code`: {"import_row", "import_vehicle", "import_word", "import_time", "import_value", "import_order"},
}

// passedOn matches expressions that reuse the code of another error.
var passedOn = regexp.MustCompile(`^fault\.Code\(.*\)$|\.Code$`)

// source calls fn for every non-test Go file.
func source(t *testing.T, fn func(path string, file *ast.File, fset *token.FileSet)) {
	t.Helper()
	const root = "../.."
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && path != root && (strings.HasPrefix(d.Name(), ".") || d.Name() == "thirdparty" || d.Name() == "testdata") {
			return fs.SkipDir
		}
		if !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return nil
		}
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, path, nil, parser.SkipObjectResolution)
		if err == nil {
			fn(path, file, fset)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// ofNode reports whether a file is part of the node. The consortium's website and the desk are separate programs and
// are excluded.
func ofNode(path string) bool {
	path = filepath.ToSlash(path)
	return strings.HasPrefix(path, "../../node/") && !strings.HasPrefix(path, "../../node/web/") && !strings.HasPrefix(path, "../../node/desk/")
}

// codesInSource maps every error code in the source to one location at which it is used.
func codesInSource(t *testing.T) map[string]string {
	codes := map[string]string{"internal": "certs/fault: an error without a code"}
	source(t, func(path string, file *ast.File, fset *token.FileSet) {
		ast.Inspect(file, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok || len(call.Args) == 0 {
				return true
			}
			if f, ok := call.Fun.(*ast.SelectorExpr); !ok || f.Sel.Name != "New" || !isIdent(f.X, "fault") {
				return true
			}
			at := fset.Position(call.Pos()).String()
			if lit, ok := call.Args[0].(*ast.BasicLit); ok {
				code, _ := strconv.Unquote(lit.Value)
				codes[code] = at
				return true
			}
			var b bytes.Buffer
			printer.Fprint(&b, fset, call.Args[0])
			known := codesOf[b.String()]
			for _, code := range known {
				codes[code] = at
			}
			if len(known) == 0 && !passedOn.MatchString(b.String()) {
				t.Errorf("%s: list the possible values of the error code %s in codesOf", at, b.String())
			}
			return true
		})
	})
	return codes
}

func isIdent(x ast.Expr, name string) bool {
	id, ok := x.(*ast.Ident)
	return ok && id.Name == name
}

// The catalogue lists every error code in the source exactly once, and lists no unused code.
func TestErrorCodesAreExplained(t *testing.T) {
	t.Parallel()
	made, explained := codesInSource(t), map[string]bool{}
	for _, s := range codes.Sections() {
		for _, c := range s.Codes {
			if made[c.Name] == "" {
				t.Errorf("the catalogue lists the unused code %s", c.Name)
			}
			if explained[c.Name] {
				t.Errorf("the catalogue has %s twice", c.Name)
			}
			explained[c.Name] = true
		}
	}
	for code, at := range made {
		if !explained[code] {
			t.Errorf("certs/fault/codes lacks %s, which is used at %s", code, at)
		}
	}
}

// The catalogue explains every warning that an author can receive, and lists no unused warning.
func TestWarningsAreExplained(t *testing.T) {
	t.Parallel()
	made := map[string]bool{}
	literal := func(x ast.Expr) {
		if lit, ok := x.(*ast.BasicLit); ok {
			code, _ := strconv.Unquote(lit.Value)
			made[code] = true
		}
	}
	source(t, func(path string, file *ast.File, _ *token.FileSet) {
		if path = filepath.ToSlash(path); !strings.HasSuffix(path, "/judge/warn.go") && !strings.Contains(path, "/node/api/preview") &&
			!strings.HasSuffix(path, "/importplan/warnings.go") {
			return
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.KeyValueExpr:
				if isIdent(n.Key, "Code") {
					literal(n.Value)
				}
			case *ast.ValueSpec:
				if name := n.Names[0].Name; len(n.Values) == 1 && (strings.HasPrefix(name, "Warn") || name == "firstRecord") {
					literal(n.Values[0])
				}
			case *ast.SwitchStmt: // mileage flags that are also reported as warnings
				if f, ok := n.Tag.(*ast.SelectorExpr); ok && f.Sel.Name == "Code" {
					for _, clause := range n.Body.List {
						for _, x := range clause.(*ast.CaseClause).List {
							literal(x)
						}
					}
				}
			}
			return true
		})
	})
	for _, c := range codes.Warnings().Codes {
		if !made[c.Name] {
			t.Errorf("the catalogue lists the unused warning %s", c.Name)
		}
		delete(made, c.Name)
	}
	for code := range made {
		t.Errorf("the warning %s is not explained", code)
	}
}

// Every hexadecimal value in docs/reference/format.md comes from the worked example, which the tests of package verify
// generate.
func TestFormatQuotesTheExample(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/reference/format.md")
	if err != nil {
		t.Fatal(err)
	}
	example, err := os.ReadFile("../../verify/testdata/example.txt")
	if err != nil {
		t.Fatal(err)
	}
	known := map[string]bool{}
	for _, l := range strings.Split(string(example), "\n") {
		known[strings.TrimSpace(l)] = true
	}
	_, section, _ := strings.Cut(string(page), "\n## 12. ")
	section, _, _ = strings.Cut(section, "\n## 13. ")
	begins := regexp.MustCompile(`^ {4,}(\S.* =)( [0-9a-f]+)?$`)
	digits := regexp.MustCompile(`^ {6,}[0-9a-f]+$`)
	quoted := 0
	lines := strings.Split(section, "\n")
	for i, l := range lines {
		m := begins.FindStringSubmatch(l)
		if m == nil {
			continue
		}
		value := strings.TrimSpace(m[2])
		for j := i + 1; m[2] == "" && j < len(lines) && digits.MatchString(lines[j]); j++ {
			value += strings.TrimSpace(lines[j])
		}
		if quoted++; !known[m[1]+" "+value] {
			t.Errorf("docs/reference/format.md quotes %s %s, which verify/testdata/example.txt does not have", m[1], value)
		}
	}
	if quoted < 20 {
		t.Errorf("only %d values are quoted in section 12", quoted)
	}
}

// docs/reference/api.md lists the loopback endpoints for workshop systems. TestEndpointTables covers the other endpoints.
func TestWorkshopEndpointsAreDocumented(t *testing.T) {
	t.Parallel()
	page, served := readFile(t, "../../docs/reference/api.md"), 0
	source(t, func(path string, file *ast.File, _ *token.FileSet) {
		if !ofNode(path) {
			return
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if call, ok := n.(*ast.CallExpr); ok && isIdent(call.Fun, "handle") && len(call.Args) > 0 {
				if lit, ok := call.Args[0].(*ast.BasicLit); ok {
					pattern, _ := strconv.Unquote(lit.Value)
					if served++; !strings.Contains(page, "\n| `"+pattern+"` |") {
						t.Errorf("docs/reference/api.md lacks %s", pattern)
					}
				}
			}
			return true
		})
	})
	if served == 0 {
		t.Error("no endpoint was found in the source")
	}
}
