package api

import (
	"reflect"
	"regexp"
	"strings"
	"time"
)

// object is a JSON object in the OpenAPI description.
type object = map[string]any

var pathParameter = regexp.MustCompile(`\{(\w+)\}`)

// describe returns the OpenAPI 3.1 description of the endpoints.
func describe(endpoints []Endpoint) object {
	paths := map[string]object{}
	for _, e := range endpoints {
		method, path, _ := strings.Cut(e.Pattern, " ")
		if paths[path] == nil {
			paths[path] = object{}
		}
		paths[path][strings.ToLower(method)] = e.describe()
	}
	return object{
		"openapi": "3.1.0",
		"info": object{
			"title": "milepost desk", "version": "1",
			"description": "Prices, fees and totals are integers: hundredths of the currency, without VAT.",
		},
		"servers":    []object{{"url": BasePath}},
		"paths":      paths,
		"components": object{"securitySchemes": object{"token": object{"type": "http", "scheme": "bearer"}}},
	}
}

func (e Endpoint) describe() object {
	parameters := []object{}
	add := func(name, location, kind string) {
		parameters = append(parameters,
			object{"name": name, "in": location, "required": location != "query", "schema": object{"type": kind}})
	}
	for _, match := range pathParameter.FindAllStringSubmatch(e.Pattern, -1) {
		add(match[1], "path", "integer")
	}
	for _, name := range e.Query {
		add(name, "query", "string")
	}
	if e.Keyed {
		add("Idempotency-Key", "header", "string")
	}
	operation := object{
		"operationId": e.ID, "summary": e.Summary, "parameters": parameters,
		"security": []object{{"token": []string{e.Scope.Name}}},
		"responses": object{
			"200":     object{"description": "Success", "content": content(e.Handler.response)},
			"default": object{"description": "Error", "content": content(reflect.TypeFor[problem]())},
		},
	}
	if e.Handler.request != reflect.TypeFor[None]() {
		operation["requestBody"] = object{"required": true, "content": content(e.Handler.request)}
	}
	return operation
}

func content(body reflect.Type) object {
	if mediaType, _ := format(body); mediaType != jsonType {
		return object{mediaType: object{}}
	}
	return object{jsonType: object{"schema": schema(body)}}
}

// enum is implemented by string types that have a fixed set of values.
type enum interface{ Values() []string }

func schema(t reflect.Type) object {
	if t == reflect.TypeFor[time.Time]() {
		return object{"type": "string", "format": "date-time"}
	}
	if choice, ok := reflect.Zero(t).Interface().(enum); ok && t.Kind() == reflect.String {
		return object{"type": "string", "enum": choice.Values()}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return schema(t.Elem())
	case reflect.Slice:
		return object{"type": "array", "items": schema(t.Elem())}
	case reflect.Map:
		return object{"type": "object", "additionalProperties": schema(t.Elem())}
	case reflect.String:
		return object{"type": "string"}
	case reflect.Bool:
		return object{"type": "boolean"}
	case reflect.Int, reflect.Int64:
		return object{"type": "integer", "format": "int64"}
	}
	properties, required := map[string]object{}, []string{}
	for _, field := range reflect.VisibleFields(t) {
		name, _, optional := strings.Cut(field.Tag.Get("json"), ",")
		if name == "" {
			continue
		}
		properties[name] = schema(field.Type)
		if description := field.Tag.Get("doc"); description != "" {
			properties[name]["description"] = description
		}
		if !optional {
			required = append(required, name)
		}
	}
	return object{"type": "object", "properties": properties, "required": required}
}
