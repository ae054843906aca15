package cluster

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/certs/keyfile"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
)

// MaxRequest is the size limit for a request file, in bytes.
const MaxRequest = 512 << 10

const requestFormat = "milepost/request@v1"

// Request kinds.
const (
	AskMember   = "member"   // admission as a member
	AskNode     = "node"     // a new node, or new keys for a node
	AskGovernor = "governor" // appointment as a governor, or a new governor key
	AskKey      = "key"      // an additional key for a member
)

// Request is an application to the governors or to a member's administrators. It contains public keys, proofs of
// possession and the applicant's details, but no secrets. The file is canonical JSON followed by a newline:
//
//	{"details":{...},"format":"milepost/request@v1","keys":[
//	  {"actor":"...","device":{...},"pop":"base64","public":"vkey or pin","use":"record"}],
//	 "kind":"member","name":"dealer.example/lyon","origin":"..."}
//
// The origin is derived from the initial governors' keys, so their requests have no origin or proof of possession.
// Their signatures on the genesis serve as the proof.
type Request struct {
	Kind    string
	Name    string // member name, governor name or node ID
	Origin  string
	Details jcs.Value // object with fields for the requested record
	Keys    []RequestKey
}

// RequestKey is one key of a request.
type RequestKey struct {
	Use    string
	Public string // verifier key, or the pin of a TLS key
	Actor  string // actor that the key is bound to; may be empty
	Device jcs.Value
	Pop    []byte
}

// requestFields lists the details allowed for each request kind. The record type validates their values.
var requestFields = map[string][]string{
	AskMember:   {"calendar", "country", "kind", "legal_name", "tax_id", "wmi", "zone"},
	AskNode:     {"address", "member"},
	AskGovernor: nil,
	AskKey:      nil,
}

// requestUses lists the key uses that are allowed in each kind of request. The uses are in the order in which the
// keys appear in a record.
var requestUses = map[string][]string{
	AskMember:   {keyfile.UseAdmin, keyfile.UseRecord, keyfile.UseTLS},
	AskNode:     {keyfile.UseLog, keyfile.UseCosigner, keyfile.UseTLS},
	AskGovernor: {keyfile.UseGovernor},
	AskKey:      {keyfile.UseAdmin, keyfile.UseRecord, keyfile.UseTLS},
}

func badRequest(where, format string, args ...any) *fault.Error {
	return fault.New("request_file", where, "not a request: "+fmt.Sprintf(format, args...))
}

// RequestKeyName returns the required name of a key in a request. A node's log key is named after the origin, and
// its other keys after the node.
func RequestKeyName(kind, origin, name, use string) string {
	switch {
	case kind != AskNode:
		return name
	case use == keyfile.UseLog:
		return origin
	}
	return record.NodeName(origin, name)
}

// Add adds a key and its proof of possession to a request.
func (q *Request) Add(k *keyfile.Key, actor string, device jcs.Value) error {
	if want := RequestKeyName(q.Kind, q.Origin, q.Name, k.Use); k.Name != want {
		return fault.New("key_file", "", fmt.Sprintf("the key belongs to %s, not to %s", k.Name, want))
	}
	public, err := k.Public()
	if err != nil {
		return err
	}
	key := RequestKey{Use: k.Use, Public: public, Actor: actor, Device: device}
	if q.Origin != "" {
		if key.Pop, err = Possess(k, q.Origin); err != nil {
			return err
		}
	}
	q.Keys = append(q.Keys, key)
	slices.SortStableFunc(q.Keys, func(a, b RequestKey) int { return q.rank(a) - q.rank(b) })
	return nil
}

// rank returns a key's sort position within its request.
func (q *Request) rank(k RequestKey) int { return slices.Index(requestUses[q.Kind], k.Use) }

// Possess creates the proof of possession needed to register a key in the log with the given origin.
func Possess(k *keyfile.Key, origin string) ([]byte, error) {
	switch k.Use {
	case keyfile.UseTLS:
		id, err := k.TLS()
		if err != nil {
			return nil, err
		}
		return id.Possess(origin, k.Name), nil
	case keyfile.UseCosigner:
		s, err := k.Cosigner(time.Now) // the cosigner needs a clock, but a proof of possession does not use it
		if err != nil {
			return nil, err
		}
		return s.Possess(origin, k.Use)
	}
	s, err := k.Signer()
	if err != nil {
		return nil, err
	}
	return s.Possess(origin, k.Use)
}

// Check validates a request's fields and keys, and verifies each proof of possession.
func (q *Request) Check() error {
	uses, known := requestUses[q.Kind]
	switch {
	case !known:
		return badRequest("kind", "%.40q is not one of member, node, governor and key", q.Kind)
	case q.Kind == AskNode && !codeID(q.Name):
		return badRequest("name", "%.80q is not a valid node ID", q.Name)
	case q.Kind != AskNode && !certs.ValidName(q.Name):
		return badRequest("name", "%.80q is not a valid name", q.Name)
	case q.Origin == "" && q.Kind != AskGovernor:
		return badRequest("origin", "the origin is missing")
	case q.Origin != "" && verify.CheckOrigin(q.Origin) != nil:
		return badRequest("origin", "%.80q is not the origin of a log", q.Origin)
	case len(q.Keys) == 0 || len(q.Keys) > 96:
		return badRequest("keys", "expected 1 to 96 keys, found %d", len(q.Keys))
	case len(q.Keys) > 1 && (q.Kind == AskGovernor || q.Kind == AskKey):
		return badRequest("keys", "expected one key, found %d", len(q.Keys))
	}
	if q.Kind == AskMember {
		actors := map[string]bool{}
		count := map[string]int{}
		for _, k := range q.Keys {
			count[k.Use]++
			if k.Use == keyfile.UseAdmin {
				actors[k.Actor] = true
			}
		}
		if len(actors) < 2 || count[keyfile.UseRecord] == 0 || count[keyfile.UseTLS] == 0 {
			return badRequest("keys", "a member needs admin keys for at least two administrators, a record key and a TLS key")
		}
	}
	for _, f := range q.Details.Obj {
		if !slices.Contains(requestFields[q.Kind], f.Name) {
			return badRequest("details", "field %.40q is not allowed", f.Name)
		}
	}
	if address := q.Details.Get("address").Str; address != "" {
		if err := CheckReachable(address); err != nil {
			return badRequest("details", "%v", err).WithHint(fault.Hint(err))
		}
	}
	for i, k := range q.Keys {
		at := fmt.Sprintf("keys[%d]", i)
		name := RequestKeyName(q.Kind, q.Origin, q.Name, k.Use)
		switch {
		case !slices.Contains(uses, k.Use):
			return badRequest(at+".use", "%.40q is not one of %s", k.Use, strings.Join(uses, ", "))
		case i > 0 && (q.rank(q.Keys[i-1]) > q.rank(k) || q.Kind == AskNode && q.Keys[i-1].Use == k.Use):
			return badRequest(at, "keys must be in the order %s", strings.Join(uses, ", "))
		case k.Use == keyfile.UseAdmin && k.Actor == "":
			return badRequest(at, "an administrator's key must be bound to an actor")
		case k.Actor != "" && q.Kind == AskMember && k.Use != keyfile.UseAdmin:
			return badRequest(at, "only the admin keys of a new member can be bound to an actor")
		case k.Actor != "" && q.Kind != AskMember && q.Kind != AskKey:
			return badRequest(at, "only a member's key can be bound to an actor")
		case k.Device.Kind != 0 && (q.Kind != AskKey || k.Use != keyfile.UseRecord):
			return badRequest(at, "only a record key can be bound to a device")
		}
		if err := k.check(q.Origin, name); err != nil {
			return fault.New(fault.Code(err), at, err.Error()).WithHint(fault.Hint(err))
		}
	}
	return nil
}

func (k *RequestKey) check(origin, name string) error {
	valid := false
	if k.Use == keyfile.UseTLS {
		if _, err := certs.ParsePin(k.Public); err != nil {
			return err
		}
		valid = certs.PinPossessed(k.Public, origin, name, k.Pop)
	} else {
		v, err := certs.ParseVKey(k.Public)
		if err != nil {
			return err
		}
		want := certs.Ed25519
		if k.Use == keyfile.UseCosigner {
			want = certs.MLDSA44Cosig
		}
		if v.Name() != name || v.Type() != want {
			return badRequest("", "the %s key does not belong to %s", k.Use, name)
		}
		valid = origin == "" && len(k.Pop) == 0 || v.Possessed(origin, k.Use, k.Pop)
	}
	if !valid {
		return fault.New("pop", "", fmt.Sprintf("the proof of possession of the %s key is invalid", k.Use)).
			WithHint("a proof is valid for only one log and name; ask for a new request for this log")
	}
	return nil
}

// Bytes returns the request's canonical encoding.
func (q *Request) Bytes() []byte {
	keys := jcs.Array()
	for _, k := range q.Keys {
		keys.List = append(keys.List, jcs.Make(optional("actor", k.Actor), jcs.Field{Name: "device", Value: k.Device},
			optional("pop", base64.StdEncoding.EncodeToString(k.Pop)),
			jcs.Field{Name: "public", Value: jcs.Text(k.Public)}, jcs.Field{Name: "use", Value: jcs.Text(k.Use)}))
	}
	v := jcs.Make(
		jcs.Field{Name: "details", Value: jcs.Make(q.Details.Obj...)}, jcs.Field{Name: "format",
			Value: jcs.Text(requestFormat)},
		jcs.Field{Name: "keys", Value: keys}, jcs.Field{Name: "kind", Value: jcs.Text(q.Kind)},
		jcs.Field{Name: "name", Value: jcs.Text(q.Name)}, optional("origin", q.Origin))
	return append(v.Bytes(), '\n')
}

func optional(name, text string) jcs.Field {
	if text == "" {
		return jcs.Field{Name: name}
	}
	return jcs.Field{Name: name, Value: jcs.Text(text)}
}

// ParseRequests parses a file with one request per line: either a single request, or a member request followed by a
// request for that member's node.
func ParseRequests(data []byte) (all []*Request, err error) {
	for len(data) > 0 && len(all) < 2 {
		end := bytes.IndexByte(data, '\n') + 1
		if end == 0 || len(all) == 1 && all[0].Kind != AskMember {
			end = len(data)
		}
		q, err := ParseRequest(data[:end])
		if err != nil {
			return nil, err
		}
		all, data = append(all, q), data[end:]
	}
	switch {
	case len(all) == 0:
		_, err = ParseRequest(nil)
	case len(data) > 0 || len(all) == 2 && (all[0].Kind != AskMember || all[1].Kind != AskNode ||
		all[1].Details.Get("member").Str != all[0].Name || all[1].Origin != all[0].Origin):
		err = badRequest("", "a member's request can be combined only with a request for its own node")
	}
	if err != nil {
		return nil, err
	}
	return all, nil
}

// ParseRequest reads a request file strictly, and checks it.
func ParseRequest(data []byte) (*Request, error) {
	body, ok := bytes.CutSuffix(data, []byte("\n"))
	v, err := jcs.Parse(body, jcs.Limits{Bytes: MaxRequest, Depth: 6, Values: 4096})
	if err != nil || !ok {
		return nil, badRequest("", "expected canonical JSON followed by a newline").Because(err).
			WithHint("create the file with `milepost member request`, " +
				"and send it as an attachment so that mail clients do not alter it")
	}
	if got := v.Get("format").Str; got != requestFormat {
		return nil, badRequest("format", "%.40q is not %s", got, requestFormat)
	}
	q := &Request{Kind: v.Get("kind").Str, Name: v.Get("name").Str, Origin: v.Get("origin").Str, Details: v.Get("details")}
	for _, e := range v.Get("keys").List {
		pop, _ := base64.StdEncoding.DecodeString(e.Get("pop").Str)
		q.Keys = append(q.Keys, RequestKey{
			Use: e.Get("use").Str, Public: e.Get("public").Str, Actor: e.Get("actor").Str, Device: e.Get("device"), Pop: pop})
	}
	// Re-encoding detects unknown, missing and mistyped fields.
	if !bytes.Equal(q.Bytes(), data) {
		return nil, badRequest("", "a field is unknown or missing")
	}
	return q, q.Check()
}

// Body returns the request's fields for a member.admitted, node.added or key.added record. It does not apply to
// governor requests, because governors.changed lists all governors together.
func (q *Request) Body() jcs.Value {
	var admins, keys, pins, pops []jcs.Value
	body := jcs.Make(q.Details.Obj...)
	for _, k := range q.Keys {
		public := jcs.Text(k.Public)
		pops = append(pops, k.Proof())
		switch {
		case q.Kind == AskNode:
			body = body.With(k.Use+"_key", public)
		case q.Kind == AskKey:
			body = jcs.Make(optional("actor", k.Actor), jcs.Field{Name: "device", Value: k.Device},
				jcs.Field{Name: "key", Value: public}, jcs.Field{Name: "use", Value: jcs.Text(k.Use)})
		case k.Use == keyfile.UseAdmin:
			admins = append(admins,
				jcs.Make(jcs.Field{Name: "actor", Value: jcs.Text(k.Actor)}, jcs.Field{Name: "key", Value: public}))
		case k.Use == keyfile.UseRecord:
			keys = append(keys, public)
		case k.Use == keyfile.UseTLS:
			pins = append(pins, public)
		}
	}
	body = body.With("pop", jcs.Array(pops...))
	switch q.Kind {
	case AskNode:
		return body.With("id", jcs.Text(q.Name))
	case AskMember:
		body = body.With("admin_keys", jcs.Array(admins...)).With("keys", jcs.Array(keys...)).With("tls_keys",
			jcs.Array(pins...))
	}
	return body.With("name", jcs.Text(q.Name))
}

// Proof returns the key's proof of possession as encoded in records.
func (k *RequestKey) Proof() jcs.Value { return jcs.Text(base64.StdEncoding.EncodeToString(k.Pop)) }
