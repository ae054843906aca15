package record

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record/jcs"
)

// MinShortHash is how many digits of a hash a person gives at least.
const MinShortHash = 8

// IsShortHash reports whether a text is the beginning of a hash, long enough to
// be looked up.
func IsShortHash(s string) bool {
	return len(s) >= MinShortHash && len(s) < 64 && strings.Trim(s, "0123456789abcdef") == ""
}

// WholeHash makes the beginning of a leaf hash whole, among those of a
// vehicle's records; at is the field that has it. Codes reference and field.
func WholeHash(at, short string, among []string) (string, error) {
	switch found := BeginWith(short, among); len(found) {
	case 0:
		return "", fault.New("reference", at, "no record of this vehicle has a leaf hash that begins with "+short).
			WithHint("`milepost history --hashes VIN` shows them; of a record elsewhere give all 64 digits")
	case 1:
		return found[0], nil
	default:
		return "", fault.New("field", at, "several records of this vehicle begin with "+short).WithHint("give more digits: " + found[0] + " or " + found[1])
	}
}

// BeginWith lists the hashes that begin with what a person has given, each once.
func BeginWith(short string, among []string) (found []string) {
	for _, hash := range among {
		if strings.HasPrefix(hash, short) && !slices.Contains(found, hash) {
			found = append(found, hash)
		}
	}
	return found
}

// ShortHash is the beginning of a hash as a person is shown it, of whatever a node
// sent as one.
func ShortHash(hash string) string { return hash[:min(12, len(hash))] }

// EachHash returns a body in which every text, at any depth, that stands
// where this type has a hash in hexadecimal is what fn makes of it; at is its
// place, such as body.findings[0].target. Whatever else is wrong with the
// body stays as it is.
func (t *Type) EachHash(body jcs.Value, fn func(at, text string) (string, error)) (jcs.Value, error) {
	return eachHash(t.Body, body, "body", fn)
}

func eachHash(k Kind, v jcs.Value, at string, fn func(at, text string) (string, error)) (_ jcs.Value, err error) {
	switch k := k.(type) {
	case OneOf:
		return eachHash(Object(k), v, at, fn)
	case Object:
		for _, f := range k {
			if !v.Has(f.Name) {
				continue
			}
			to, err := eachHash(f.Kind, v.Get(f.Name), join(at, f.Name), fn)
			if err != nil {
				return v, err
			}
			v = v.With(f.Name, to)
		}
	case List:
		list := append([]jcs.Value{}, v.List...)
		for i := range list {
			if list[i], err = eachHash(k.Of, list[i], indexed(at, i), fn); err != nil {
				return v, err
			}
		}
		if v.Kind == jcs.List {
			v = jcs.Array(list...)
		}
	case Ref, Form:
		if f, is := k.(Form); is && f.Pattern != hexHash.Pattern || v.Kind != jcs.String {
			return v, nil
		}
		v.Str, err = fn(at, v.Str)
	}
	return v, err
}
