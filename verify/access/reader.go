package access

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// Reader is a kind of grantee, with the default purpose, basis and scope of its grants.
type Reader struct {
	Who, Purpose, Basis string
	classes             []string // read classes that the grant covers; nil means all classes
}

// Readers lists the kinds of grantee. A buyer gets the vehicle history, but not trouble codes, claims or the list of
// other readers.
var Readers = []Reader{
	{"buyer", "purchase", "ownership_papers", []string{verify.ClassVehicle}},
	{"owner", "ownership", "ownership_papers", nil},
	{"insurer", "insurance", "consent", []string{verify.ClassVehicle}},
	{"fleet", "fleet", "fleet_contract", []string{verify.ClassVehicle, verify.ClassWorkshop}},
	{"finance", "finance", "finance_contract", []string{verify.ClassVehicle}},
	{"court", "court", "order_of_court", nil},
}

// ReaderNames returns the names in Readers, separated by commas.
func ReaderNames() string {
	var names []string
	for _, r := range Readers {
		names = append(names, r.Who)
	}
	return strings.Join(names, ", ")
}

// Scope returns the value of a grant's types field under the given rules.
func (r *Reader) Scope(rules *verify.Rules) jcs.Value {
	if r.classes == nil {
		return jcs.Text("all")
	}
	var types []string
	for _, t := range rules.Types {
		classes := rules.Read[t]
		if def := record.Lookup(t); classes == nil && def != nil {
			classes = def.ReadClasses()
		}
		if slices.ContainsFunc(classes, func(class string) bool { return slices.Contains(r.classes, class) }) {
			types = append(types, t)
		}
	}
	return jcs.Texts(types)
}

// With returns the `milepost prove` option that fetches every history that the reader may see.
func (r *Reader) With() string {
	var histories []string
	for _, h := range []struct{ class, name string }{{verify.ClassWorkshop, "workshop"}, {verify.ClassAccess, "access"}} {
		if r.classes == nil || slices.Contains(r.classes, h.class) {
			histories = append(histories, h.name)
		}
	}
	if histories == nil {
		return ""
	}
	return " --with " + strings.Join(histories, ",")
}
