package verify

import (
	"encoding/base64"
	"encoding/hex"
	"maps"
	"slices"
)

// Erasure is a document that was erased, and which nodes have confirmed that they
// keep no copy.
type Erasure struct {
	Record    string           `json:"record"` // leaf hash, hex
	Digest    string           `json:"digest"` // that the record has of it, hex; "" if the file does not show that record
	By        string           `json:"by"`
	Basis     string           `json:"basis"`
	Time      int64            `json:"time"`      // log time, ms
	Confirmed map[string]int64 `json:"confirmed"` // by node: log time, ms
	Missing   []string         `json:"missing"`   // nodes of the log that have not, sorted
}

// Erasures lists the erasures in a file, in the order of the log. Missing are nodes as
// of the end of the file.
func (r *Report) Erasures() (all []Erasure) {
	seen := map[string]*Erasure{}
	results := slices.Clone(r.Results)
	slices.SortFunc(results, func(a, b Result) int { return int(int64(a.Index) - int64(b.Index)) })
	var order []string
	personal := map[string]Result{} // by the record that they are about, if it is not shown
	shown := map[string]Result{}    // by leaf hash
	add := func(digest string, by Result) {
		b := by.Record.Body
		key := b.Get("record").Str + digest
		if seen[key] == nil {
			order = append(order, key)
		} else if len(seen[key].Confirmed) > 0 {
			return
		}
		seen[key] = &Erasure{Record: b.Get("record").Str, Digest: digest, By: by.Record.Author, Basis: b.Get("basis").Str, Time: by.Time, Confirmed: map[string]int64{}}
	}
	for _, e := range results {
		if e.Record == nil {
			continue
		}
		shown[Hex(e.Hash)] = e
		b := e.Record.Body
		of, digest, node := b.Get("record").Str, b.Get("digest").Str, b.Get("node").Str
		switch {
		case e.Record.Type == "personal.erased/1":
			about := shown[of].Record
			switch {
			case !slices.Contains(r.Governance.Rules.Types, "document.erased/1"): // nodes keep no values
			case about == nil:
				personal[of] = e
				add("", e)
			case about.Author == e.Record.Author: // another's erases only what that one kept
				for _, c := range about.Commitments() {
					if sum, err := base64.StdEncoding.DecodeString(c.Commitment); err == nil && slices.Contains(b.Get("fields").Strings(), c.Field) {
						add(hex.EncodeToString(sum), e)
					}
				}
			}
		case e.Record.Type != "document.erased/1":
		case node == "":
			add(digest, e)
		default:
			if by, ok := personal[of]; ok && seen[of+digest] == nil { // the confirmation tells the digest
				delete(seen, of)
				order = slices.DeleteFunc(order, func(key string) bool { return key == of })
				add(digest, by)
			}
			if s := seen[of+digest]; s != nil {
				s.Confirmed[node] = e.Time
			}
		}
	}
	for _, key := range order {
		s := seen[key]
		s.Missing = []string{}
		for _, id := range slices.Sorted(maps.Keys(r.Governance.Nodes)) {
			if _, ok := s.Confirmed[id]; !ok {
				s.Missing = append(s.Missing, id)
			}
		}
		all = append(all, *s)
	}
	return all
}
