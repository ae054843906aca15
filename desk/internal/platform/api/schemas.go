package api

import (
	"path"
	"reflect"
	"strings"
	"time"
)

// schemas collects the named schemas of an OpenAPI description. Generated clients use the names for their types.
type schemas struct {
	byName map[string]object
	names  map[reflect.Type]string
}

func newSchemas() *schemas {
	return &schemas{byName: map[string]object{}, names: map[reflect.Type]string{}}
}

func (s *schemas) content(body reflect.Type) object {
	if mediaType, _ := format(body); mediaType != jsonType {
		return object{mediaType: object{}}
	}
	return object{jsonType: object{"schema": s.of(body, "Body")}}
}

// enum is implemented by string types that have a fixed set of values.
type enum interface{ Values() []string }

// of returns the schema of a type. An anonymous struct gets the fallback name.
func (s *schemas) of(t reflect.Type, fallback string) object {
	if t == reflect.TypeFor[time.Time]() {
		return object{"type": "string", "format": "date-time"}
	}
	if choice, ok := reflect.Zero(t).Interface().(enum); ok && t.Kind() == reflect.String {
		return s.reference(t, fallback, func(string) object { return object{"type": "string", "enum": choice.Values()} })
	}
	switch t.Kind() {
	case reflect.Pointer:
		return s.of(t.Elem(), fallback)
	case reflect.Slice:
		return object{"type": "array", "items": s.of(t.Elem(), fallback)}
	case reflect.Map:
		return object{"type": "object", "additionalProperties": s.of(t.Elem(), fallback)}
	case reflect.String:
		return object{"type": "string"}
	case reflect.Bool:
		return object{"type": "boolean"}
	case reflect.Int, reflect.Int64:
		return object{"type": "integer", "format": "int64"}
	}
	return s.reference(t, fallback, func(name string) object { return s.fields(t, name) })
}

func (s *schemas) fields(t reflect.Type, typeName string) object {
	properties, required := map[string]object{}, []string{}
	for _, field := range reflect.VisibleFields(t) {
		name, _, optional := strings.Cut(field.Tag.Get("json"), ",")
		if name == "" {
			continue
		}
		properties[name] = s.of(field.Type, typeName+field.Name)
		if description := field.Tag.Get("doc"); description != "" {
			properties[name]["description"] = description
		}
		if !optional {
			required = append(required, name)
		}
	}
	return object{"type": "object", "properties": properties, "required": required}
}

// reference defines a type's schema on first use, and returns a reference to it.
func (s *schemas) reference(t reflect.Type, fallback string, define func(name string) object) object {
	if s.names[t] == "" {
		name := schemaName(t.Name(), fallback)
		for s.byName[name] != nil {
			name = capitalised(path.Base(t.PkgPath())) + name
		}
		s.names[t], s.byName[name] = name, object{} // reserves the name while the fields are described
		s.byName[name] = define(name)
	}
	return object{"$ref": "#/components/schemas/" + s.names[t]}
}

// schemaName turns the name of a Go type into a schema's name. For example, page[trade.order] becomes OrderPage.
func schemaName(goName, fallback string) string {
	base, argument, generic := strings.Cut(strings.TrimSuffix(goName, "]"), "[")
	switch {
	case goName == "":
		return fallback
	case generic:
		return capitalised(argument[strings.LastIndex(argument, ".")+1:]) + capitalised(base)
	}
	return capitalised(goName)
}

func capitalised(word string) string { return strings.ToUpper(word[:1]) + word[1:] }
