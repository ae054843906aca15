package rectype_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/record"
)

func TestConstantsMatchTheTableOfTypes(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "rectype.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	constants := map[string]string{}
	for node := range ast.Preorder(file) {
		if spec, ok := node.(*ast.ValueSpec); ok {
			constants[spec.Names[0].Name] = strings.Trim(spec.Values[0].(*ast.BasicLit).Value, `"`)
		}
	}
	for _, def := range record.Types() {
		var name string
		for word := range strings.FieldsSeq(strings.NewReplacer("/1", "", "/", " ", ".", " ", "_", " ").Replace(def.Name)) {
			name += locale.Capitalise(word)
		}
		if constants[name] != def.Name {
			t.Errorf("%s is %q, want %q", name, constants[name], def.Name)
		}
		delete(constants, name)
	}
	for name, value := range constants {
		t.Errorf("%s = %q is not the constant of any record type", name, value)
	}
}
