package verify_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/milepost-log/milepost/"

// dependencies lists the packages that some packages link, including themselves.
func dependencies(t *testing.T, patterns ...string) []string {
	t.Helper()
	out, err := exec.Command("go", append([]string{"list", "-deps"}, patterns...)...).Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.Fields(string(out))
}

// The verifier links no storage, Raft or HTTP. It links crypto/tls and net only because package certs parses TLS
// keys. Package sheet is the exception for net/http, which the spreadsheet library imports to recognise pictures.
func TestVerifierLinksNoNode(t *testing.T) {
	t.Parallel()
	const sheet = module + "verify/fleet/sheet"
	all := dependencies(t, "./...")
	if !slices.Contains(all, module+"verify/render/page") || !slices.Contains(all, module+"record/jcs") {
		t.Fatalf("these are not all of what a verifier links: %q", all)
	}
	refuse := func(linked []string, forbidden ...string) {
		for _, d := range linked {
			for _, no := range forbidden {
				if d == no || strings.HasPrefix(d, no+"/") {
					t.Errorf("a verifier links %s", d)
				}
			}
		}
	}
	refuse(all, "os/exec", "go.etcd.io/bbolt", "github.com/hashicorp/raft",
		module+"log", module+"node", module+"cmd", module+"record/importer")
	others := slices.DeleteFunc(all, func(d string) bool { return d == sheet || !strings.HasPrefix(d, module+"verify") })
	refuse(dependencies(t, others...), "net/http")
}

// impure lists the packages and time functions that depend on the machine.
var impure = map[string][]string{
	"os": nil, "os/exec": nil, "net": nil, "net/http": nil, "syscall": nil, "crypto/rand": nil, "math/rand": nil, "math/rand/v2": nil, "path/filepath": nil, "time/tzdata": nil,
	"time": {"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "Tick", "NewTimer", "NewTicker", "Local", "LoadLocation"},
}

// Verification uses no clock, files or network, so it gives the same result everywhere.
func TestRecordAndVerifyArePure(t *testing.T) {
	t.Parallel()
	files := 0
	for _, root := range []string{"../record", "."} {
		err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case d.IsDir() && (d.Name() == "testdata" || path == filepath.Join("judge", "trial") || path == filepath.Join("..", "record", "importer")):
				return fs.SkipDir // commands and the importer are not linked by verifiers
			case d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
				return nil
			}
			files++
			fset := token.NewFileSet()
			file, err := parser.ParseFile(fset, path, nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			for _, use := range impurities(fset, file) {
				t.Error(use)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if files < 100 {
		t.Errorf("only %d files were looked at", files)
	}
}

// impurities returns the position of each use of an impure package or function in a file.
func impurities(fset *token.FileSet, file *ast.File) []string {
	var found []string
	local := map[string][]string{} // keyed by import name
	for _, spec := range file.Imports {
		path, _ := strconv.Unquote(spec.Path.Value)
		names, ok := impure[path]
		if !ok {
			continue
		}
		name := path
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if names == nil || name == "." {
			found = append(found, fset.Position(spec.Pos()).String()+": "+path)
			continue
		}
		local[name] = names
	}
	ast.Inspect(file, func(n ast.Node) bool {
		if s, ok := n.(*ast.SelectorExpr); ok {
			if x, ok := s.X.(*ast.Ident); ok && slices.Contains(local[x.Name], s.Sel.Name) {
				found = append(found, fset.Position(s.Pos()).String()+": "+x.Name+"."+s.Sel.Name)
			}
		}
		return true
	})
	return found
}

// The search detects known impurities.
func TestImpuritiesAreFound(t *testing.T) {
	t.Parallel()
	const text = `package x

import (
	"fmt"
	"os"
	clock "time"
)

var start = clock.Now

func f() { fmt.Fprintln(os.Stderr, clock.Since(start()), clock.UnixMilli(0)) }
`
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "x.go", text, 0)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"x.go:5:2: os", "x.go:9:13: clock.Now", "x.go:11:36: clock.Since"}
	if got := impurities(fset, file); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
