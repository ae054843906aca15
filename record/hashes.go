package record

import (
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record/jcs"
)

// MinShortHash is the minimum number of digits in an abbreviated hash.
const MinShortHash = 8

// IsShortHash reports whether s is a hash prefix long enough to look up.
func IsShortHash(s string) bool {
	return len(s) >= MinShortHash && len(s) < 64 && strings.Trim(s, "0123456789abcdef") == ""
}

// WholeHash expands a prefix to one of a vehicle's leaf hashes. The argument at is the field path to use in errors.
// The error code is "reference" if no hash matches, and "field" if several do.
func WholeHash(at, short string, among []string) (string, error) {
	switch found := BeginWith(short, among); len(found) {
	case 0:
		return "", fault.New("reference", at, "no record of this vehicle has a leaf hash that begins with "+short).
			WithHint("list the hashes with `milepost history --hashes VIN`; for a record in another history, give all 64 digits")
	case 1:
		return found[0], nil
	default:
		return "", fault.New("field", at, "several records of this vehicle begin with "+short).WithHint("give more digits: " + found[0] + " or " + found[1])
	}
}

// BeginWith returns the distinct hashes that have the given prefix.
func BeginWith(short string, among []string) (found []string) {
	for _, hash := range among {
		if strings.HasPrefix(hash, short) && !slices.Contains(found, hash) {
			found = append(found, hash)
		}
	}
	return found
}

// ShortHash abbreviates a hash for display. It tolerates malformed input from a node.
func ShortHash(hash string) string { return hash[:min(12, len(hash))] }

// EachHash calls fn for every hexadecimal hash field in the body, at any depth, and returns the body with the
// results substituted. The callback receives the field's path, such as body.findings[0].target. EachHash does not
// validate the body.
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
