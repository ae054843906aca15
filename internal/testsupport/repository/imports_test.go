package repository

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// An order lists groups of directories from top to bottom. A package may import its own group and the groups below.
type order [][]string

var layers = order{
	// Test support starts whole clusters, so it is above the product. Only the exceptions may import it.
	{"internal/testsupport"},
	{"cmd"},
	{"desk"},
	// Importing needs a node's client, and serves node/bulk, the desk and the commands. It would add dozens of public
	// names to node, so it is under internal but belongs to the node's layer.
	{"node", "internal/importing"},
	{"log"},
	{"internal/receipt"},             // the desk issues receipts, and the commands and the checker verify them
	{"verify", "internal/effective"}, // the desk and the commands also need the effective history, which is not public
	{"record", "internal/recbody"},   // recbody reads record/jcs values, and is not public
	{"internal"},
	{"certs"},
}

const (
	deskApp      = "desk/internal/app"
	deskPlatform = "desk/internal/platform"
)

// businessAreas have their handlers in the area's root package, and their services in the packages below it.
var businessAreas = order{
	{"desk/internal/customerdata"},
	{"desk/internal/clients"},
	{"desk/internal/trade"},
	{"desk/internal/cases"},
	{"desk/internal/workshop"},
	{"desk/internal/register"},
}

var deskAreas = slices.Concat(
	order{{"desk", "desk/internal/demo", "desk/internal/desktest"}, {deskApp}}, businessAreas, order{{deskPlatform}})

// An exception allows one package to import another against the rules.
type exception struct{ from, to, reason string }

var exceptions = []exception{
	{"node/desk", "desk", "preserves the desk's released Go names"},
	{"node/demo", "desk", "preserves the demo's released Go names"},
	{"verify/judge/trial", "internal/testsupport/simulate", "measures the verdict on simulated histories"},
}

func within(dir, root string) bool { return dir == root || strings.HasPrefix(dir, root+"/") }

// find returns the position of a package's group, and the longest listed directory that contains the package. The
// position is -1 if there is none.
func (o order) find(dir string) (position int, root string) {
	position = -1
	for i, group := range o {
		for _, candidate := range group {
			if within(dir, candidate) && len(candidate) > len(root) {
				position, root = i, candidate
			}
		}
	}
	return position, root
}

// check returns an error if both packages are in the order, and the imported package is above the importing one.
func (o order) check(from, to string) error {
	i, lower := o.find(from)
	if j, upper := o.find(to); j >= 0 && j < i {
		return fmt.Errorf("%s is below %s", lower, upper)
	}
	return nil
}

// checkImport returns the rule that the package in directory from breaks by importing a path. It ignores exceptions.
func checkImport(from, path string) error {
	if _, layer := layers.find(from); layer == "" {
		return fmt.Errorf("%s belongs to no layer", from)
	}
	if _, area := deskAreas.find(from); area == "desk" && from != "desk" {
		return fmt.Errorf("%s belongs to no area of the desk", from)
	}
	to, inModule := strings.CutPrefix(path, module)
	if _, area := businessAreas.find(from); area != "" && from != area && !hasPages(from) {
		if to == "net/http" || within(to, deskPlatform+"/ui") {
			return fmt.Errorf("a service must leave HTTP and pages to the handlers in %s", area)
		}
	}
	if !inModule {
		return nil
	}
	if err := layers.check(from, to); err != nil {
		return err
	}
	return deskAreas.check(from, to)
}

// hasPages reports whether a package below an area is a feature with its own handlers, rather than a service.
func hasPages(dir string) bool {
	_, err := os.Stat("../../../" + dir + "/assets")
	return err == nil
}

func TestImportsFollowTheLayers(t *testing.T) {
	used := map[exception]bool{}
	for _, file := range readSource(t) {
		for _, path := range file.imports {
			err := checkImport(file.dir(), path)
			if err == nil {
				continue
			}
			to := strings.TrimPrefix(path, module)
			i := slices.IndexFunc(exceptions, func(e exception) bool { return e.from == file.dir() && e.to == to })
			if i < 0 {
				t.Errorf("%s imports %s: %v", file.path, to, err)
				continue
			}
			used[exceptions[i]] = true
		}
	}
	for _, e := range exceptions {
		if !used[e] {
			t.Errorf("%s no longer needs an exception to import %s (%s)", e.from, e.to, e.reason)
		}
	}
}

func TestRulesRejectWrongImports(t *testing.T) {
	const d = "desk/internal/"
	for _, test := range []struct{ from, path, want string }{
		{"node/api", module + "verify", ""},
		{"node/api", "log", ""},
		{"verify", "log", ""}, // the standard library's package
		{"verify", module + "log", "verify is below log"},
		{"node/web", module + "desk", "node is below desk"},
		{"desk", module + "cmd/milepost/sample", "desk is below cmd"},
		{"certs", module + "internal/table", "certs is below internal"},
		{"internal/table", module + "record", "internal is below record"},
		{"internal/importing/x", module + "node/client", ""},
		{"internal/importing/x", module + "desk", "internal/importing is below desk"},
		{"record", module + "internal/importing/x", "record is below internal/importing"},
		{"internal/testsupport/x", module + "node", ""},
		{"cmd/milepost", module + "internal/testsupport/x", "cmd is below internal/testsupport"},
		{"nodes", "fmt", "belongs to no layer"},

		{"desk", module + d + "app", ""},
		{d + "app", module + d + "demo", "app is below desk/internal/demo"},
		{d + "trade/x", module + d + "workshop/x", ""},
		{d + "workshop/x", module + d + "trade/x", "workshop is below desk/internal/trade"},
		{d + "platform/x", module + d + "register", "platform is below desk/internal/register"},
		{d + "other", "fmt", "belongs to no area"},

		{d + "trade", "net/http", ""},
		{d + "platform/x", "net/http", ""},
		{d + "trade/x", "net/http", "a service must"},
		{d + "trade/x", module + d + "platform/ui", "a service must"},
		{d + "trade/x", module + d + "platform/ui/x", "a service must"},
	} {
		err := checkImport(test.from, test.path)
		if (err == nil) != (test.want == "") || err != nil && !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s importing %s: got %v, want %q", test.from, test.path, err, test.want)
		}
	}
}
