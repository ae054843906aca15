package repository

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/record"
)

func stringLiteral(node ast.Node) (text string) {
	if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
		text, _ = strconv.Unquote(literal.Value)
	}
	return text
}

func TestRecordTypesAreNamedByConstants(t *testing.T) {
	var defined int
	for _, file := range readSource(t) {
		for node := range ast.Preorder(file.syntax) {
			switch name := stringLiteral(node); {
			case record.Lookup(name) == nil, file.dir() == "record":
			case file.dir() == "internal/rectype":
				defined++
			default:
				t.Errorf("%s: use the constant in internal/rectype for %q", positions.Position(node.Pos()), name)
			}
		}
	}
	if defined != len(record.Types()) {
		t.Errorf("found %d of the %d names in internal/rectype", defined, len(record.Types()))
	}
}

// formatFields lists the fields of the other JSON formats, except those whose names a record body also has.
var formatFields = map[string]string{
	"a record's envelope": "attachments author captured_time event_precision personal refs subjects",
	"an attachment":       "bytes media_type salted",
	"a file of openings":  "openings",
	"a proposal":          "signatures signers",
	"a request to join":   "details public",
	"a proof file":        "bridges entries format histories index index_proof leaf_hash seal subject time tlog_proof",
	"JSON Schema":         "properties",
}

// addFields adds the names of a kind's fields, at any depth.
func addFields(names map[string]bool, kind record.Kind) {
	switch k := kind.(type) {
	case record.Object:
		for _, field := range k {
			names[field.Name] = true
			addFields(names, field.Kind)
		}
	case record.OneOf:
		addFields(names, record.Object(k))
	case record.List:
		addFields(names, k.Of)
	case record.Map:
		addFields(names, k.Of)
	case record.OrAll:
		addFields(names, k.Of)
	}
}

// A misspelt field reads as absent. This test finds names that nothing defines, but not the field of another type.
func TestCodeReadsOnlyDefinedFields(t *testing.T) {
	defined := map[string]bool{}
	for _, def := range record.Types() {
		addFields(defined, def.Body)
	}
	for _, fields := range formatFields {
		for name := range strings.FieldsSeq(fields) {
			defined[name] = true
		}
	}
	read := fieldsRead(t, readSource(t))
	for name, at := range read {
		if !defined[name] {
			t.Errorf("%s: no record type or format has the field %q", positions.Position(at), name)
		}
	}
	for format, fields := range formatFields {
		for name := range strings.FieldsSeq(fields) {
			if !read[name].IsValid() {
				t.Errorf("no code reads the field %q of %s", name, format)
			}
		}
	}
}

func TestFieldsReadFindsOnlyJCSValues(t *testing.T) {
	const source = `package sample

import (
	"net/url"
	"slices"

	"` + module + `record/jcs"
)

func sample(body jcs.Value, query url.Values) {
	body.Get("outer").Has("inner")
	for _, line := range slices.Backward(body.List) {
		line.Get("generic")
	}
	query.Get("query")
}`
	syntax, err := parser.ParseFile(positions, "sample/sample.go", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	files := slices.Clone(readSource(t))
	files = slices.DeleteFunc(files, func(file sourceFile) bool { return file.dir() != "record/jcs" })
	read := fieldsRead(t, append(files, sourceFile{path: "sample/sample.go", syntax: syntax}))
	for name, want := range map[string]bool{"outer": true, "inner": true, "generic": true, "query": false} {
		if read[name].IsValid() != want {
			t.Errorf("found %q: %v, want %v", name, !want, want)
		}
	}
}

// fieldsRead returns each literal that the files pass to jcs.Value.Get or Has, with the position of one such call.
func fieldsRead(t *testing.T, files []sourceFile) map[string]token.Pos {
	c := newChecker(t)
	for _, file := range files {
		c.files[module+file.dir()] = append(c.files[module+file.dir()], file.syntax)
	}
	read := map[string]token.Pos{}
	for _, file := range files {
		if _, err := c.Import(module + file.dir()); err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file.syntax) {
			call, ok := node.(*ast.CallExpr)
			if !ok || len(call.Args) != 1 || stringLiteral(call.Args[0]) == "" {
				continue
			}
			method, ok := call.Fun.(*ast.SelectorExpr)
			if !ok || method.Sel.Name != "Get" && method.Sel.Name != "Has" {
				continue
			}
			if s := c.info.Selections[method]; s != nil && s.Obj().Pkg().Path() == module+"record/jcs" {
				read[stringLiteral(call.Args[0])] = call.Pos()
			}
		}
	}
	return read
}

// checker resolves the module's types without compiling it. Of other packages it loads only the generic ones, through
// which a jcs.Value can pass. The rest are missing, so it ignores type errors.
type checker struct {
	files    map[string][]*ast.File // by import path
	packages map[string]*types.Package
	generic  types.Importer
	info     types.Info
}

func newChecker(t *testing.T) *checker {
	list := exec.Command("go", "list", "-export", "-f", "{{.ImportPath}}={{.Export}}", "cmp", "iter", "maps", "slices")
	out, err := list.Output()
	if err != nil {
		t.Fatalf("%s: %v", list, err)
	}
	exports := map[string]string{}
	for line := range strings.Lines(string(out)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), "=")
		exports[path] = file
	}
	return &checker{
		files: map[string][]*ast.File{}, packages: map[string]*types.Package{},
		generic: importer.ForCompiler(positions, "gc", func(path string) (io.ReadCloser, error) {
			return os.Open(exports[path])
		}),
		info: types.Info{Selections: map[*ast.SelectorExpr]*types.Selection{}},
	}
}

// Import implements types.Importer.
func (c *checker) Import(path string) (*types.Package, error) {
	if c.files[path] == nil {
		return c.generic.Import(path)
	}
	if c.packages[path] == nil {
		config := types.Config{Importer: c, Error: func(error) {}}
		c.packages[path], _ = config.Check(path, positions, c.files[path], &c.info)
	}
	return c.packages[path], nil
}
