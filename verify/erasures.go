package verify

import (
	"encoding/base64"
	"encoding/hex"
	"maps"
	"slices"

	"github.com/milepost-log/milepost/internal/rectype"
)

// Erasure describes an erased document and the nodes' confirmations of its deletion.
type Erasure struct {
	Record    string           `json:"record"` // leaf hash, hex
	Digest    string           `json:"digest"` // the document's digest, hex; empty if the file does not reveal it
	By        string           `json:"by"`
	Basis     string           `json:"basis"`
	Time      int64            `json:"time"`      // log time, ms
	Confirmed map[string]int64 `json:"confirmed"` // maps each node to the log time (ms) of its confirmation
	Missing   []string         `json:"missing"`   // nodes that have not confirmed, sorted
}

// Erasures lists the erasures in a proof file in log order. The Missing field considers only the nodes that are
// registered at the end of the file.
func (r *Report) Erasures() (all []Erasure) {
	seen := map[string]*Erasure{}
	results := slices.Clone(r.Results)
	slices.SortFunc(results, func(a, b Result) int { return int(int64(a.Index) - int64(b.Index)) })
	var order []string
	personal := map[string]Result{} // maps the hash of a withheld record to its personal.erased record
	shown := map[string]Result{}    // visible records, keyed by leaf hash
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
		case e.Record.Type == rectype.PersonalErased:
			about := shown[of].Record
			switch {
			case !slices.Contains(r.Governance.Rules.Types, rectype.DocumentErased):
				// Under these rules the nodes store no personal values, so they have nothing to delete.
			case about == nil:
				personal[of] = e
				add("", e)
			case about.Author == e.Record.Author:
				// Only an erasure by the record's author counts. Any other member can erase only its own copy.
				for _, c := range about.Commitments() {
					if sum, err := base64.StdEncoding.DecodeString(c.Commitment); err == nil && slices.Contains(b.Get("fields").Strings(), c.Field) {
						add(hex.EncodeToString(sum), e)
					}
				}
			}
		case e.Record.Type != rectype.DocumentErased:
		case node == "":
			add(digest, e)
		default:
			if by, ok := personal[of]; ok && seen[of+digest] == nil { // the confirmation reveals the digest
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
