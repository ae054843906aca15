package record

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/record/jcs"
)

var (
	governor       = Object{need("key", recordKey, "the governor's key, which has the governor's name"), need("name", name, "the governor")}
	governorList   = need("governors", listOf(governor, 32), "the governors, sorted by name")
	thresholdField = need("threshold", Whole{1, 32}, "number of governors that must sign")
)

// Text in a record cannot contain newlines, so a policy is stored as a list of lines.
var policyLines = listOf(Text{4096}, 128)

var rules = Object{
	need("calendars", listOf(Object{
		may("days_off", listOf(dayForm, 1000), "public holidays and other non-working days"), need("id", code, "calendar name"),
		need("weekend", listOf(Whole{1, 7}, 7), "non-working days of the week; 1 is Monday"), need("zone", zoneName, "time zone of the calendar"),
	}, 64), "working-day calendars"),
	need("cases", Map{Whole{0, 3660}}, "case deadlines, by name"),
	may("central_support", name, "the member that decides cases if a vehicle's manufacturer is not a member"),
	need("judgement", Map{Whole{0, jcs.MaxInt}}, "parameters of the mileage judgement, by name"),
	need("rights", listOf(Object{
		need("read", listOf(Text{16}, 16), "read classes"), need("type", typeName, "a type of record"), need("write", listOf(Text{24}, 16), "who may write it"),
	}, 256), "who may read and write each type"),
	need("types", listOf(typeName, 256), "the enabled record types"),
	need("version", Whole{1, 1 << 31}, "version of the rules"),
}

var nodeFields = Object{
	need("address", hostPort, "the node's address"),
	need("cosigner_key", VKey{certs.MLDSA44Cosig}, "the node's cosigner key, named <origin>/node/<id>"),
	need("id", code, "the node's ID"),
	need("log_key", VKey{certs.Ed25519}, "the node's log key, whose name is the origin"),
	need("member", name, "the member that operates the node"),
	need("tls_key", Pin{}, "the node's TLS key"),
}

// proofs defines the field that holds a proof of possession for each newly registered key. See docs/reference/format.md,
// section 2.5, for the order of the proofs.
func proofs(max int) Field {
	return need("pop", listOf(proof, max), "proofs of possession of its keys, in order")
}

var prev = may("prev", hexHash, "leaf hash of the newest record of this history; absent in the first record, and optional in the governors' decisions from feature level 3")

// Descriptions of cross-field rules.
const (
	governorsDemand = "Governors must be unique and sorted by name. Each has a distinct key with the governor's name. The threshold must not exceed the number of governors."
	rulesDemand     = "Types and calendar IDs must be unique."
	nodeDemand      = "The name of log_key must be the origin, and the name of cosigner_key must be <origin>/node/<id>."
)

func init() {
	define(
		Type{
			Name: "log.genesis/1", Sentence: "the founders bootstrap the log",
			Subjects: []string{Governance}, Writers: []string{WriterGovernors}, Fresh: "when decided",
			Body: Object{
				need("feature_level", Whole{1, 1 << 31}, "the feature level that nodes and verifiers must support"),
				need("founding", Object{
					governorList, need("nonce", nonce, "random"), thresholdField,
				}, "the input from which the origin is computed"),
				need("nodes", listOf(nodeFields, 32), "the first nodes, sorted by id"),
				need("policy", policyLines, "the lines of the first trust policy"),
				proofs(96),
				may("predecessor", Object{
					need("origin", logOrigin, "its origin"), need("root", hexHash, "its last root"), need("size", Whole{1, jcs.MaxInt}, "its last size"),
				}, "the log that this log continues"),
				prev,
				need("rules", rules, "the first rules"),
				may("seed", code, "the node that starts with the predecessor's leaves; the other nodes fetch them"),
			},
			Example: `{"feature_level":1,"founding":{"governors":` + exampleGovernors + `,"nonce":"AAECAwQFBgcICQoLDA0ODw==","threshold":2},` +
				`"nodes":[{` + exampleNode + exampleTLS + `}],"policy":["# the lines of a trust policy"],"pop":["` + examplePop + `"],` +
				`"rules":{"calendars":[{"id":"utc","weekend":[6,7],"zone":"UTC"}],"cases":{},"judgement":{},` + exampleRules + `}`,
			Demands: "Nodes must be unique and sorted by id. seed must be one of them. " + governorsDemand + " " + nodeDemand + " " + rulesDemand,
			Say: func(b jcs.Value) (string, string) {
				return fmt.Sprintf("open this log: founded by %s; first nodes: %s",
					strings.Join(namesOf(b.Get("founding").Get("governors"), "name"), ", "), strings.Join(namesOf(b.Get("nodes"), "id"), ", ")), ""
			},
			Rule: checkGenesis,
		},
		Type{
			Name: "node.added/1", Sentence: "the governors add a node",
			Subjects: []string{Governance}, Writers: []string{WriterGovernors}, Fresh: "when decided",
			Body:    append(append(Object{}, nodeFields...), need("policy", policyLines, "the lines of the new trust policy"), proofs(3), prev),
			Example: `{` + exampleNode + `"policy":["# the lines of a trust policy"],"pop":["` + examplePop + `"],"prev":"` + exampleHash + `",` + exampleTLS + `}`,
			Say:     func(b jcs.Value) (string, string) { return describeNode("add", b), "" },
			Rule:    func(r *Record) error { return checkNode(r, r.Body, "body") },
			Demands: nodeDemand,
		},
		Type{
			Name: "member.admitted/1", Sentence: "the governors admit a member",
			Subjects: []string{"member"}, Writers: []string{WriterGovernors}, Fresh: "when decided", Owner: "name",
			Body: Object{
				need("admin_keys", List{Object{need("actor", actorID, "an administrator"), need("key", recordKey, "the administrator's key")}, 2, 32},
					"administrators, who may add and revoke the member's keys"),
				need("calendar", calendarField.Kind, calendarField.Means), need("country", country, "country of registration"),
				need("documents_checked", listOf(code, 32), "company documents that were checked"),
				need("keys", listOf(recordKey, 32), "its record keys"),
				need("kind", kinds, kindsMean),
				need("legal_name", Text{200}, "registered company name"), need("name", name, "its name on this log"), proofs(96), prev,
				may("tax_id", digest, "commitment to its tax number"),
				need("tls_keys", listOf(Pin{}, 32), "the member's TLS keys"), need("valid_from", dayForm, "first day of membership"),
				may("valid_to", dayForm, "last day of membership"),
				may("wmi", listOf(wmi, 64), "a manufacturer's world manufacturer identifiers"), need("zone", zoneName, "its time zone"),
			},
			Example: `{"admin_keys":[{"actor":"office","key":"dealer.example/lyon+55005927+ASfHKcIOy+hihEyzQs8QzsK3oHW4NpUs5Xy8VlBqFsvL"},` +
				`{"actor":"foreman","key":"dealer.example/lyon+f51fd678+AXw3IwJyqM2lc2628DB1OufUx30VtYshxOtJalrAgoPL"}],"calendar":"utc","country":"FR",` +
				`"documents_checked":["register"],"keys":["dealer.example/lyon+d8fc4bef+AXtqE6o3F32ZSkhuJU4GsaY3rOYvK8oKxPdchut8p2wC"],` +
				`"kind":["DLR"],"legal_name":"Garage de Lyon","name":"dealer.example/lyon","pop":["` + examplePop + `"],"prev":"` + exampleHash + `",` +
				`"tax_id":"` + exampleB64 + `","tls_keys":["302a300506032b6570032100764c1fc12491c654c56e3eaa76665d0495d890ae25eacaaacfe4d11746a2748d"],` +
				`"valid_from":"2026-01-01","valid_to":"2027-01-01","wmi":["1N4","VF1001"],"zone":"Europe/Paris"}`,
			Demands: "Keys must have the member's name, which must not be at or below the origin. At least two administrators are required. valid_to must not precede valid_from.",
			Say: func(b jcs.Value) (string, string) {
				return fmt.Sprintf("admit %s, %s (%s)", b.Get("name").Str, b.Get("legal_name").Str, strings.Join(b.Get("kind").Strings(), ", ")), ""
			},
			Rule: checkMember,
		},
		Type{
			Name: "key.added/1", Sentence: "a key is added for a member",
			Subjects: []string{"member"}, Writers: []string{WriterAdmin}, Fresh: "immediately", Owner: "name",
			Body: Object{
				may("actor", actorID, "the actor that the key is bound to; required for an admin key"),
				may("device", Object{
					need("kind", Enum{"telematics", "obd", "camera"}, "kind of device"), may("vehicle", vinForm, "the vehicle in which the device is installed"),
				}, "the device that the key is bound to; record keys only"),
				need("key", KeyOrPin{}, "the key"), memberName, proofs(1), prev,
				need("use", Enum{"record", "admin", "tls"}, "purpose of the key"),
			},
			Example: `{"actor":"fitter","device":{"kind":"obd","vehicle":"` + exampleVIN + `"},` +
				`"key":"dealer.example/lyon+99eed23c+AccnlI+q8LyqQhuVtxw5TivmM8yzE0G+ll0CzrsvgXhR","name":"dealer.example/lyon",` +
				`"pop":["` + examplePop + `"],"prev":"` + exampleHash + `","use":"record"}`,
			Demands: "An admin key requires actor. Only a record key may have device. A TLS key is a pin; other keys must have the member's name.",
			Say:     describeKeyAdded,
			Rule:    checkKeyAdded,
		},
		Type{
			Name: "key.revoked/1", Sentence: "a key of a member is revoked",
			Subjects: []string{"member"}, Writers: []string{WriterAdmin}, Fresh: "immediately", Owner: "name",
			Body: Object{
				need("key_id", keyID, "which key"), memberName, prev,
				need("reason", Enum{"retired", "lost", "compromised"}, "why"),
				may("since", utcForm, "start of the suspected compromise"),
			},
			Example: `{"key_id":"0123abcd","name":"dealer.example/lyon","prev":"` + exampleHash + `","reason":"compromised","since":"2026-05-04T08:00:00Z"}`,
			Demands: "The field since is required if the reason is compromised, and is forbidden otherwise.",
			Say:     describeKeyRevoked,
			Rule: func(r *Record) error {
				if r.Body.Has("since") != (r.Body.Get("reason").Str == "compromised") {
					return badField("body.since", "this field is required with the reason compromised and forbidden otherwise")
				}
				return nil
			},
		},
	)
}

func checkGenesis(r *Record) error {
	if err := checkGovernors(r.Body.Get("founding"), "body.founding"); err != nil {
		return err
	}
	nodes := r.Body.Get("nodes").List
	for i, n := range nodes {
		at := "body.nodes[" + strconv.Itoa(i) + "]"
		if i > 0 && nodes[i-1].Get("id").Str >= n.Get("id").Str {
			return badField(at, "nodes must be sorted by id, without duplicates")
		}
		if err := checkNode(r, n, at); err != nil {
			return err
		}
	}
	seed := r.Body.Get("seed").Str
	if seed != "" && !slices.ContainsFunc(nodes, func(n jcs.Value) bool { return n.Get("id").Str == seed }) {
		return badField("body.seed", "%s is not one of the nodes", clip(seed))
	}
	return checkRules(r.Body.Get("rules"), "body.rules")
}

// checkGovernors requires the governors to be sorted by name. Each must have a distinct key that is named after the
// governor, and the threshold must not exceed the number of governors.
func checkGovernors(v jcs.Value, at string) error {
	governors := v.Get("governors").List
	keys := map[string]bool{}
	for i, g := range governors {
		at := at + ".governors[" + strconv.Itoa(i) + "]"
		// Registering one key under two names would give one person two votes.
		key, err := certs.ParseVKey(g.Get("key").Str)
		if err != nil {
			return err
		}
		if keys[string(key.Public())] {
			return badField(at+".key", "two governors have the same key")
		}
		keys[string(key.Public())] = true
		if err := keyNamed(g.Get("key").Str, g.Get("name").Str, at+".key"); err != nil {
			return err
		}
		if i > 0 && governors[i-1].Get("name").Str >= g.Get("name").Str {
			return badField(at, "governors must be sorted by name, without duplicates")
		}
	}
	if int(v.Get("threshold").Int) > len(governors) {
		return badField(at+".threshold", "there are only %d governors", len(governors))
	}
	return nil
}

// checkRules rejects duplicate entries, which would be ambiguous.
func checkRules(rules jcs.Value, at string) error {
	if err := once(rules.Get("types"), "", at+".types"); err != nil {
		return err
	}
	if err := once(rules.Get("rights"), "type", at+".rights"); err != nil {
		return err
	}
	return once(rules.Get("calendars"), "id", at+".calendars")
}

// checkNode validates the names of a node's keys: the origin for the log key, and <origin>/node/<id> for the
// cosigner key.
func checkNode(r *Record, n jcs.Value, at string) error {
	if err := keyNamed(n.Get("log_key").Str, r.Origin, at+".log_key"); err != nil {
		return err
	}
	return keyNamed(n.Get("cosigner_key").Str, NodeName(r.Origin, n.Get("id").Str), at+".cosigner_key")
}

// NodeName returns the name shared by a node's cosigner key and TLS key.
func NodeName(origin, id string) string { return origin + "/node/" + id }

func checkMember(r *Record) error {
	owner := r.Body.Get("name").Str
	if underOrigin(owner, r.Origin) {
		return badField("body.name", "names at or below the origin are reserved for the log")
	}
	if err := checkPeriod(r.Body, "valid_from", "valid_to"); err != nil {
		return err
	}
	actors := map[string]bool{}
	for i, a := range r.Body.Get("admin_keys").List {
		if err := keyNamed(a.Get("key").Str, owner, "body.admin_keys["+strconv.Itoa(i)+"].key"); err != nil {
			return err
		}
		actors[a.Get("actor").Str] = true
	}
	if len(actors) < 2 {
		return badField("body.admin_keys", "a member needs at least two administrators")
	}
	for i, k := range r.Body.Get("keys").Strings() {
		if err := keyNamed(k, owner, "body.keys["+strconv.Itoa(i)+"]"); err != nil {
			return err
		}
	}
	return nil
}

func checkKeyAdded(r *Record) error {
	key, use := r.Body.Get("key"), r.Body.Get("use").Str
	switch {
	case use == "admin" && !r.Body.Has("actor"):
		return badField("body.actor", "an administrator's key must be bound to an actor")
	case use != "record" && r.Body.Has("device"):
		return badField("body.device", "only a record key can be bound to a device")
	}
	if use == "tls" {
		return Pin{}.check(key, "body.key")
	}
	if err := recordKey.check(key, "body.key"); err != nil {
		return err
	}
	return keyNamed(key.Str, r.Body.Get("name").Str, "body.key")
}

func keyNamed(vkey, want, at string) error {
	if got, _, _ := strings.Cut(vkey, "+"); got != want {
		return badField(at, "the key is named %s, not %s", got, want)
	}
	return nil
}
