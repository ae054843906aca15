package repository

import (
	"slices"
	"strings"
	"testing"
)

// public lists the packages that other modules can import. A released package must stay, and its exported names are
// permanent, so new packages belong under an internal directory.
var public = []string{
	"certs", "certs/durable", "certs/fault", "certs/fault/codes", "certs/files", "certs/keyfile",
	"cmd/milepost/sample",
	"desk",
	"log", "log/logtest",
	"node", "node/api", "node/attachment", "node/bench", "node/browsertest", "node/bulk", "node/client",
	"node/cluster", "node/datadir", "node/demo", "node/demo/sample", "node/desk", "node/doctor", "node/documents",
	"node/embed", "node/fair", "node/fsm", "node/heads", "node/health", "node/joining", "node/outbox", "node/pdf",
	"node/proposal", "node/quiet", "node/reach", "node/setback", "node/store", "node/store/powertest",
	"node/torture", "node/web", "node/wire", "node/wire/wiretest",
	"record", "record/form", "record/importer", "record/importer/zones", "record/jcs",
	"verify", "verify/access", "verify/answers", "verify/buyer", "verify/buyer/buyertest", "verify/buyer/sketch",
	"verify/cases", "verify/fleet", "verify/fleet/sheet", "verify/governance", "verify/judge", "verify/render",
	"verify/render/page",
}

func TestPublicPackagesAreListed(t *testing.T) {
	found := map[string]bool{}
	for _, file := range readSource(t) {
		if file.pkg != "main" && !slices.Contains(strings.Split(file.dir(), "/"), "internal") {
			found[file.dir()] = true
		}
	}
	for _, dir := range public {
		if !found[dir] {
			t.Errorf("the public package %s is missing", dir)
		}
		delete(found, dir)
	}
	for dir := range found {
		t.Errorf("other modules can import %s; move it under an internal directory", dir)
	}
}
