package fsm

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// DocumentErased is the record type that orders or confirms the erasure of a document.
const DocumentErased = rectype.DocumentErased

// Key prefixes for erasures. ErasedState + "<leaf hash>/<hex digest>" marks an erased document. ErasedAtState +
// "<leaf hash>/<hex digest>/<node ID>" marks a node's confirmation. The value is the leaf hash of the erasure
// record.
const (
	ErasedState   = "erased/"
	ErasedAtState = "erasedat/"
)

// erased validates an erasure record and returns the state keys that it sets.
func (s *Machine) erased(tx *log.Tx, r *record.Record, t int64) (states []string, refused, err error) {
	switch r.Type {
	case DocumentErased:
		state, refused, err := s.erasure(tx, r, t)
		return []string{state}, refused, err
	case rectype.PersonalErased:
		states, err = s.personal(tx, r, t)
	}
	return states, nil, err
}

// personal returns the state keys of the values that a personal.erased record erases. That record type predates
// document storage, so for compatibility the record is never rejected here. Instead, any values that must be
// retained are skipped. No keys are returned until the log's rules enable document.erased, so that nodes running
// previous versions compute the same state.
func (s *Machine) personal(tx *log.Tx, r *record.Record, t int64) (states []string, err error) {
	if !slices.Contains(s.Auth.Governance.Rules.Types, DocumentErased) {
		return nil, nil
	}
	other, err := s.recordOf(tx, r.Body.Get("record").Str)
	if err != nil || other == nil || other.Author != r.Author {
		return nil, err
	}
	if held, err := checkRetention(tx, r.Vehicle(), other, t); err != nil || held != nil {
		return nil, err
	}
	for _, c := range other.Commitments() {
		digest, err := base64.StdEncoding.DecodeString(c.Commitment)
		if err != nil {
			return nil, err
		}
		state := ErasedState + verify.Hex(other.Hash) + "/" + hex.EncodeToString(digest)
		if slices.Contains(r.Body.Get("fields").Strings(), c.Field) && tx.State(state) == nil {
			states = append(states, state)
		}
	}
	return states, nil
}

// erasure validates a document.erased record and returns the state key that it sets.
func (s *Machine) erasure(tx *log.Tx, r *record.Record, t int64) (state string, refused, err error) {
	document, node := r.Body.Get("record").Str+"/"+r.Body.Get("digest").Str, r.Body.Get("node").Str
	by := tx.State(ErasedState + document)
	if node != "" {
		v := s.Auth.Governance.Nodes[node]
		switch state = ErasedAtState + document + "/" + node; {
		case v == nil || v.Member != r.Author:
			refused = fault.New("not_allowed", "body.node", r.Author+" does not operate node "+node)
		case by == nil:
			refused = fault.New("reference", "body.digest", "this document has not been erased")
		case tx.State(state) != nil:
			refused = fault.New("document_erased", "body.node", "node "+node+" has already confirmed the erasure")
		}
		return state, refused, nil
	}
	if by != nil {
		return "", fault.New("document_erased", "body.digest", "the document was already erased by record "+string(by)), nil
	}
	other, err := s.recordOf(tx, r.Body.Get("record").Str)
	if err != nil || other == nil {
		return "", nil, errors.Join(err, errors.New("the record that the erasure refers to is missing")) // checkReference rules this out
	}
	digest, _ := hex.DecodeString(r.Body.Get("digest").Str)
	is := record.FormatDigest(digest)
	if !slices.ContainsFunc(other.Attachments(), func(a record.Attachment) bool { return a.Digest == is }) &&
		!slices.ContainsFunc(other.Commitments(), func(c record.Committed) bool { return c.Commitment == is }) {
		return "", fault.New("no_document", "body.digest", "the record has no document with this digest"), nil
	}
	if m := s.Auth.Members[r.Author]; r.Author != other.Author && !(slices.Contains(m.Kinds, "ARB") && slices.Contains(m.Roles[r.Actor], "arbitrator")) {
		return "", fault.New("not_allowed", "author", "a document can only be erased by the author of its record, "+other.Author+", or by order of an arbitrator"), nil
	}
	refused, err = checkRetention(tx, r.Vehicle(), other, t)
	return ErasedState + document, refused, err
}

func (s *Machine) recordOf(tx *log.Tx, hash string) (*record.Record, error) {
	raw, err := hex.DecodeString(hash)
	if err != nil || len(raw) != 32 {
		return nil, err
	}
	index, ok, err := tx.Find([32]byte(raw))
	if err != nil || !ok {
		return nil, err
	}
	return openLeaf(tx, index)
}

// checkRetention rejects an erasure if the record is subject to an open case or a hold. It scans the vehicle's histories,
// which is acceptable because erasures are rare.
func checkRetention(tx *log.Tx, vehicle string, other *record.Record, t int64) (refused, err error) {
	hash, holds := verify.Hex(other.Hash), map[string]bool{}
	for _, subject := range []string{vehicle, "workshop/" + strings.TrimPrefix(vehicle, "vehicle/")} {
		entries, err := tx.History(subject)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			r, err := openLeaf(tx, e.Index)
			if err != nil {
				return nil, err
			}
			if r == nil {
				continue
			}
			if by := r.Author + ", reason: " + r.Body.Get("reason").Str; slices.Contains(r.Body.Get("records").Strings(), hash) {
				switch r.Type {
				case rectype.HoldPlaced:
					holds[by] = true
				case rectype.HoldReleased:
					delete(holds, by)
				}
			}
			id := verify.Hex(r.Hash)
			b := tx.State(CaseState + subject + "/" + id)
			if b == nil || bytes.Contains(b, OfRecall) {
				continue
			}
			c, err := cases.DecodeState(b)
			if err != nil {
				return nil, err
			}
			if p := c.Part(t, t); p.Open && (id == hash || other.Body.Get("case").Str == id || slices.Contains(p.Records, hash)) {
				return fault.New("document_held", "body.record", "the "+c.Kind+" "+id[:12]+" is open and concerns this record").
					WithHint("erase the document once the case has ended"), nil
			}
		}
	}
	// Sort the holds, so that every node produces the same error text.
	if len(holds) > 0 {
		refused = fault.New("document_held", "body.record", "the documents of this record are under a hold placed by "+strings.Join(slices.Sorted(maps.Keys(holds)), "; by ")).
			WithHint("the member that placed the hold can end it with hold.released")
	}
	return refused, nil
}
