package repository

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"
)

const module = "github.com/milepost-log/milepost/"

// sourceFile is a Go file that is not a test.
type sourceFile struct {
	path    string   // relative to the repository
	pkg     string   // package name
	imports []string // import paths
}

func (f sourceFile) dir() string { return path.Dir(f.path) }

// readSource parses the imports of the module's files. Like the go command, it skips testdata and hidden directories.
func readSource(t *testing.T) (files []sourceFile) {
	t.Helper()
	repository := os.DirFS("../../..")
	err := fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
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
		parsed, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ImportsOnly)
		if err != nil {
			return err
		}
		file := sourceFile{path: name, pkg: parsed.Name.Name}
		for _, spec := range parsed.Imports {
			file.imports = append(file.imports, strings.Trim(spec.Path.Value, `"`))
		}
		files = append(files, file)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}
