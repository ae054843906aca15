package render

import (
	"encoding/json"
	"maps"
	"reflect"
	"strings"
)

// Schema returns the JSON Schema (draft 2020-12) of Report, generated from its json and doc tags. It allows unknown
// fields, because releases may add some.
func Schema() []byte {
	s := SchemaOf(reflect.TypeFor[Report]())
	s["$schema"] = "https://json-schema.org/draft/2020-12/schema"
	s["title"] = "the report of milepost verify --json"
	out, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		panic(err) // unreachable: the schema contains only plain data
	}
	return append(out, '\n')
}

type schema = map[string]any

// SchemaOf returns the JSON Schema of a type's JSON encoding. It panics on an unsupported type.
func SchemaOf(t reflect.Type) map[string]any {
	if t == reflect.TypeFor[json.RawMessage]() {
		t = reflect.TypeFor[judgementForm]()
	}
	switch t.Kind() {
	case reflect.Pointer:
		return SchemaOf(t.Elem())
	case reflect.Bool:
		return schema{"type": "boolean"}
	case reflect.Int, reflect.Int64:
		return schema{"type": "integer"}
	case reflect.Float64:
		return schema{"type": "number"}
	case reflect.Uint64:
		return schema{"type": "integer", "minimum": 0}
	case reflect.String:
		return schema{"type": "string"}
	case reflect.Map:
		return schema{"type": "object", "additionalProperties": SchemaOf(t.Elem())}
	case reflect.Slice:
		return schema{"type": "array", "items": SchemaOf(t.Elem())}
	case reflect.Struct:
		return structSchema(t)
	}
	panic("no schema for " + t.String())
}

func structSchema(t reflect.Type) schema {
	fields, required := schema{}, []string{}
	for i := range t.NumField() {
		f := t.Field(i)
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "-" || !f.IsExported() {
			continue
		}
		s := SchemaOf(f.Type)
		if f.Anonymous { // embedded fields are inlined
			maps.Copy(fields, s["properties"].(schema))
			if f.Type.Kind() != reflect.Pointer {
				required = append(required, s["required"].([]string)...)
			}
			continue
		}
		if doc := f.Tag.Get("doc"); doc != "" {
			s["description"] = doc
		}
		if one := f.Tag.Get("enum"); one != "" {
			s["enum"] = strings.Split(one, "|")
		}
		fields[name] = s
		if options != "omitempty" {
			required = append(required, name)
		}
	}
	return schema{"type": "object", "properties": fields, "required": required}
}
