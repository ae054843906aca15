package repository

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"strings"
	"sync"
	"testing"
)

const module = "github.com/milepost-log/milepost/"

// positions locates the syntax of every sourceFile.
var positions = token.NewFileSet()

// sourceFile is a Go file that is not a test.
type sourceFile struct {
	path    string   // relative to the repository
	pkg     string   // package name
	imports []string // import paths
	syntax  *ast.File
}

func (f sourceFile) dir() string { return path.Dir(f.path) }

// readSource returns the module's files, which all tests share.
func readSource(t *testing.T) []sourceFile {
	t.Helper()
	files, err := parsedSource()
	if err != nil {
		t.Fatal(err)
	}
	return files
}

var parsedSource = sync.OnceValues(parseSource)

// parseSource parses the module's files. Like the go command, it skips testdata and hidden directories.
func parseSource() (files []sourceFile, err error) {
	repository := os.DirFS("../../..")
	err = fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return err
		case entry.IsDir() && (entry.Name() == "testdata" || entry.Name()[0] == '.' || name == "node/thirdparty"):
			return fs.SkipDir
		case path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		text, err := fs.ReadFile(repository, name)
		if err != nil {
			return err
		}
		parsed, err := parser.ParseFile(positions, name, text, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		file := sourceFile{path: name, pkg: parsed.Name.Name, syntax: parsed}
		for _, spec := range parsed.Imports {
			file.imports = append(file.imports, strings.Trim(spec.Path.Value, `"`))
		}
		files = append(files, file)
		return nil
	})
	return files, err
}
