package api

import (
	"encoding/json"
	"net/http"
	"reflect"
	"regexp"
	"strings"
	"sync"

	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify/render"
)

// Describe returns an OpenAPI 3.1 description of the endpoints, omitting those reserved for nodes.
func Describe(endpoints []Endpoint) []byte {
	paths, schemas := object{}, object{"Error": render.SchemaOf(reflect.TypeFor[client.ErrorBody]())}
	for _, e := range endpoints {
		if e.Who == Nodes {
			continue
		}
		method, path, _ := strings.Cut(e.Pattern, " ")
		path = strings.ReplaceAll(path, "...}", "}")
		op := object{"summary": e.Says, "operationId": operationID(method, path), "parameters": parametersOf(path, e.Query), "responses": object{
			"200":     object{"description": "done", "content": contentOf(e.Gives, schemas)},
			"default": object{"description": "an error; docs/reference/errors.md lists the codes", "content": object{InJSON: object{"schema": schemaRef("Error")}}},
		}}
		if e.Whom != "" {
			op["description"] = "For " + e.Whom + "."
		}
		if e.Takes != nil {
			op["requestBody"] = object{"required": true, "content": contentOf(e.Takes, schemas)}
		}
		op["security"] = []object{{"member": []string{}}}
		if e.Who == Public {
			op["security"] = []object{{}, {"member": []string{}}, {"grant": []string{}}}
		}
		if paths[path] == nil {
			paths[path] = object{}
		}
		paths[path].(object)[strings.ToLower(method)] = op
	}
	doc := object{
		"openapi": "3.1.0",
		"info": object{"title": "milepost", "version": "v1", "license": object{"name": "Apache-2.0"},
			"description": "The API of a node in a shared log of vehicle histories; see docs/reference/api.md. Clients authenticate the node by its pinned TLS key, not through a certificate authority."},
		"servers": []object{{"url": "https://{address}", "variables": object{"address": object{"default": "127.0.0.1:7401"}}}},
		"paths":   paths,
		"components": object{"schemas": schemas, "securitySchemes": object{
			"member": object{"type": "mutualTLS", "description": "Mutual TLS with a key that is registered for the member on the log."},
			"grant":  object{"type": "apiKey", "in": "header", "name": "Authorization", "description": client.GrantScheme + "followed by the grant's secret in base64."},
		}},
	}
	out, err := json.MarshalIndent(doc, "", "  ")
	if err != nil {
		panic(err) // the document contains only plain data
	}
	return append(out, '\n')
}

type object = map[string]any

var inPath = regexp.MustCompile(`\{([a-z]+)\}`)

// operationID derives an ID such as get_vehicles_vin_proof from a method and path.
func operationID(method, path string) string {
	words := strings.FieldsFunc(strings.TrimPrefix(path, "/v1"), func(r rune) bool { return strings.ContainsRune("/{}-.", r) })
	return strings.ToLower(method) + "_" + strings.Join(words, "_")
}

func parametersOf(path string, query []Parameter) []object {
	all := []object{}
	text := object{"type": "string"}
	for _, m := range inPath.FindAllStringSubmatch(path, -1) {
		all = append(all, object{"name": m[1], "in": "path", "required": true, "schema": text})
	}
	for _, q := range query {
		all = append(all, object{"name": q.Name, "in": "query", "description": q.Says, "schema": text})
	}
	return all
}

// contentOf describes the formats of a body, and adds the schemas of its types to schemas.
func contentOf(forms []any, schemas object) object {
	out := object{}
	for _, f := range forms {
		t := reflect.TypeOf(f)
		switch {
		case f == InJSON:
			out[InJSON] = object{"schema": object{}}
		case t.Kind() == reflect.String:
			schema := object{"type": "string"}
			if f != InText {
				schema["format"] = "binary"
			}
			out[f.(string)] = object{"schema": schema}
		case t.Kind() == reflect.Slice:
			out[InJSON] = object{"schema": object{"type": "array", "items": named(t.Elem(), schemas)}}
		default:
			out[InJSON] = object{"schema": named(t, schemas)}
		}
	}
	return out
}

func named(t reflect.Type, schemas object) object {
	name := strings.ToUpper(t.Name()[:1]) + t.Name()[1:]
	if !strings.Contains(t.PkgPath(), "/node") { // for example, fleet.Report becomes FleetReport
		pkg := t.PkgPath()[strings.LastIndexByte(t.PkgPath(), '/')+1:]
		name = strings.ToUpper(pkg[:1]) + pkg[1:] + name
	}
	schemas[name] = render.SchemaOf(t)
	return schemaRef(name)
}

func schemaRef(name string) object { return object{"$ref": "#/components/schemas/" + name} }

// openAPI caches the description, because the endpoint is public and generating it takes about 10 ms.
var openAPI struct {
	sync.Once
	text []byte
}

func (srv *Server) getOpenAPI(w http.ResponseWriter, r *http.Request, c Caller) error {
	openAPI.Do(func() { openAPI.text = Describe(srv.all()) })
	return WriteText(w, InJSON, openAPI.text)
}
