package api

import (
	"reflect"
	"regexp"
	"strings"
)

// object is a JSON object in the OpenAPI description.
type object = map[string]any

var pathParameter = regexp.MustCompile(`\{(\w+)\}`)

// describe returns the OpenAPI 3.1 description of the endpoints.
func describe(endpoints []Endpoint) object {
	paths, named := map[string]object{}, newSchemas()
	for _, e := range endpoints {
		method, path, _ := strings.Cut(e.Pattern, " ")
		if paths[path] == nil {
			paths[path] = object{}
		}
		paths[path][strings.ToLower(method)] = e.describe(named)
	}
	return object{
		"openapi": "3.1.0",
		"info": object{
			"title": "milepost desk", "version": "1",
			"description": "Prices, fees and totals are integers: hundredths of the currency, without VAT.",
		},
		"servers": []object{{"url": BasePath}},
		"paths":   paths,
		"components": object{
			"schemas":         named.byName,
			"securitySchemes": object{"token": object{"type": "http", "scheme": "bearer"}},
		},
	}
}

func (e Endpoint) describe(named *schemas) object {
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
		"security":  []object{{"token": []string{e.Scope.Name}}},
		"responses": e.responses(named),
	}
	if e.Handler.request != reflect.TypeFor[None]() {
		operation["requestBody"] = object{"required": true, "content": named.content(e.Handler.request)}
	}
	return operation
}

// responses describes every status that Site.sendError can produce for the endpoint.
func (e Endpoint) responses(named *schemas) object {
	meanings := map[string]string{
		"401":     "The token is missing, expired or revoked",
		"403":     "The token lacks the scope, or its account lacks the permission",
		"404":     "The request refers to an object that does not exist, or that the account may not see",
		"422":     "A parameter, header or field is invalid, or a business rule refuses the request",
		"500":     "Internal error",
		"503":     "The log cannot be reached, or the desk is overloaded",
		"507":     "The desk cannot use its disk",
		"default": "Any other error",
	}
	if e.Handler.request != reflect.TypeFor[None]() {
		meanings["409"] = "The object has changed, or the idempotency key was used for another request"
		meanings["413"] = "The body is too large"
	}
	responses := object{"200": object{"description": "Success", "content": named.content(e.Handler.response)}}
	for status, meaning := range meanings {
		response := object{"description": meaning, "content": named.content(reflect.TypeFor[problem]())}
		if status == "503" {
			response["headers"] = object{"Retry-After": object{"description": "seconds", "schema": object{"type": "integer"}}}
		}
		responses[status] = response
	}
	return responses
}
