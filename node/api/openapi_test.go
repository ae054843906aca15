package api_test

import (
	"bytes"
	"flag"
	"os"
	"testing"

	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
	"github.com/milepost-log/milepost/node"
)

var updateOpenAPI = flag.Bool("update", false, "rewrite docs/openapi.json")

// docs/openapi.json must match the served description. node/thirdparty checks that responses conform to it.
func TestOpenAPIIsPublished(t *testing.T) {
	t.Parallel()
	const page = "../../docs/openapi.json"
	if *updateOpenAPI {
		nodetest.Must(t, os.WriteFile(page, node.OpenAPI(), 0o644))
	}
	have, err := os.ReadFile(page)
	nodetest.Must(t, err)
	if !bytes.Equal(have, node.OpenAPI()) {
		t.Errorf("docs/openapi.json is stale: go test ./node/api -run TestOpenAPIIsPublished -update")
	}
}
