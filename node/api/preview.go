package api

import (
	"encoding/hex"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/fsm"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/cases"
)

// maxChecked limits the records per request, because each check loads and assesses a vehicle's history.
const maxChecked = 256

// postCheck predicts whether records would be accepted, and returns warnings. It changes nothing and uses only this
// node's view, so the state machine may decide differently.
func (srv *Server) postCheck(w http.ResponseWriter, r *http.Request, c Caller) error {
	who, stranger := srv.callerName(c, r)
	notes, _, done, err := srv.readNotes(r, who)
	defer done()
	if err != nil {
		return err
	}
	if len(notes) > maxChecked {
		return fault.New("request_form", "notes", fmt.Sprintf("at most %d records can be checked per request, got %d", maxChecked, len(notes)))
	}
	return srv.Heads.View(func(h *heads.Head) error {
		k := &preview{srv: srv, caller: c, view: h.View, cars: map[string]*car{}, earlier: map[[32]byte]*record.Record{},
			book: cases.NewMemory(), read: map[string]bool{}}
		out := client.CheckAnswer{Records: []client.CheckedRecord{}, Size: h.Size}
		for _, note := range notes {
			var answer client.CheckedRecord
			var failed error
			if err := srv.inTurn(r.Context(), who, func() { answer, failed = k.check(note) }); err != nil {
				return err
			}
			if failed != nil {
				return failed
			}
			if answer.Error != nil {
				srv.countRefused(c, who, stranger, 1)
			}
			out.Records = append(out.Records, answer)
		}
		WriteJSON(w, http.StatusOK, out)
		return nil
	})
}

// check predicts the outcome for one record. A predicted refusal is part of the result. An error means that this
// node could not make the prediction.
func (k *preview) check(note []byte) (out client.CheckedRecord, err error) {
	r, err := k.srv.precheck(note)
	if err == nil {
		err = k.srv.authorised(r)
	}
	if err != nil {
		return refusedCheck(err), nil
	}
	index, found, err := k.view.Lookup(r.Author, r.UUID)
	if err != nil {
		return out, err
	}
	if found {
		same, err := k.same(r, index)
		if err != nil {
			return out, err
		}
		if same {
			return client.CheckedRecord{Status: "present"}, nil
		}
		return refusedCheck(fsm.Reused(r, index)), nil
	}
	if refusal, err := k.srv.checkAdmission(k.view, r); err != nil {
		return out, err
	} else if refusal != nil {
		return refusedCheck(refusal), nil
	}
	out.Status, out.Warnings = "acceptable", k.characters(r)
	vehicle := r.Vehicle()
	if vehicle == "" {
		refused, err := k.applyToCase(r)
		if err != nil {
			return out, err
		}
		if refused != nil {
			return refusedCheck(refused), nil
		}
		k.add(r, nil)
		return out, nil
	}
	v, err := k.car(vehicle)
	if err != nil {
		return out, err
	}
	refused, err := k.checkAgainstHistory(r, v)
	if err != nil {
		return out, err
	}
	if refused != nil {
		return refusedCheck(refused), nil
	}
	out.Warnings = append(out.Warnings, k.warnings(r, v)...)
	k.add(r, v)
	return out, nil
}

func refusedCheck(err error) client.CheckedRecord {
	body := ErrorBody(err)
	return client.CheckedRecord{Status: "refused", Error: &body}
}

// authorised checks a record's signatures and write rights against the current state.
func (srv *Server) authorised(r *record.Record) (err error) {
	srv.State.WithAuthority(func(a *verify.Authority) {
		err = a.Check(r, verify.Place{Index: verify.MaxIndex, Time: srv.Now().UnixMilli()}, srv.State.Sigs.Verify)
	})
	return err
}

// same reports whether the record at the given log index has the same signed text as r.
func (k *preview) same(r *record.Record, index uint64) (bool, error) {
	leaf, err := k.view.Leaf(index)
	if err != nil {
		return false, err
	}
	n, err := certs.ParseNote(leaf, record.MaxBytes, record.MaxSignatures)
	return err == nil && n.Text == r.Text, nil
}

// checkAgainstHistory repeats the state machine's checks that depend on the vehicle's other records. The first
// result is the reason for refusing the record, and the second reports a failure of this node.
func (k *preview) checkAgainstHistory(r *record.Record, v *car) (refused, err error) {
	k.srv.State.WithAuthority(func(a *verify.Authority) {
		refused = fsm.RefuseRead(a, r, func(key string) bool {
			var state []byte
			state, err = k.view.State(key)
			return state != nil
		})
	})
	if refused != nil || err != nil {
		return refused, err
	}
	if r.Type == rectype.VehicleCreated && v.created {
		return fault.New("created_twice", "type", r.Vehicle()+" already has a vehicle.created record"), nil
	}
	for _, ref := range r.References() {
		other, _, err := k.find(ref.Hash)
		if err != nil {
			return nil, err
		}
		k.srv.State.WithAuthority(func(a *verify.Authority) { refused = a.CheckReference(r, ref, other) })
		if refused != nil {
			return refused, nil
		}
	}
	return k.applyToCase(r)
}

// unlogged is a placeholder log index. It is used for a record that appears earlier in the same request and is
// therefore not on the log yet.
const unlogged = verify.MaxIndex

// find looks up a leaf hash in the tree and among the request's earlier records. It returns nil if there is no such
// record.
func (k *preview) find(hash string) (r *record.Record, index uint64, err error) {
	raw, err := hex.DecodeString(hash)
	if err != nil || len(raw) != 32 {
		return nil, 0, nil
	}
	if r := k.earlier[[32]byte(raw)]; r != nil {
		return r, unlogged, nil
	}
	index, ok, err := k.view.Find([32]byte(raw))
	if err != nil || !ok {
		return nil, 0, err
	}
	leaf, err := k.view.Leaf(index)
	if err != nil {
		return nil, 0, err
	}
	r, _ = record.Open(leaf) // r is nil if the leaf is a seal
	return r, index, nil
}

// firstRecord is the code of the warning that a record starts a new history, which often means that the VIN was
// mistyped.
const firstRecord = "first_record"

// characters warns if a record contains Unicode noncharacters (RFC 7493, section 2.1). Such records cannot be
// refused, because existing logs contain them.
func (k *preview) characters(r *record.Record) []client.Warning {
	i := strings.IndexFunc(r.Text, jcs.Noncharacter)
	if i < 0 || !k.callerIsAuthor(r) {
		return nil
	}
	c, _ := utf8.DecodeRuneInString(r.Text[i:])
	return []client.Warning{{Code: "noncharacter", Text: fmt.Sprintf("U+%04X is not a valid character: the source file is corrupt or uses another encoding", c)}}
}

// callerIsAuthor reports whether the caller acts for the record's author.
func (k *preview) callerIsAuthor(r *record.Record) (author bool) {
	k.srv.State.WithAuthority(func(a *verify.Authority) {
		reader := a.ReaderByPin(k.caller.Pin)
		author = reader.Member != nil && reader.Member.Name == r.Author && !reader.Customer()
	})
	return author
}

// warnings lists possible entry errors in a record. It omits a warning if the record's "confirmed" field contains
// the warning's code. Only the author receives warnings, because they reveal facts about the history. If the author
// may not read the history yet, the warnings contain no figures or suggestions.
func (k *preview) warnings(r *record.Record, v *car) []client.Warning {
	if !k.callerIsAuthor(r) {
		return nil
	}
	var all []client.Warning
	if len(v.entries) == 0 && r.Subject("vehicle") != "" {
		all = append(all, client.Warning{Code: firstRecord, Text: "this is the first record of this VIN: compare it with the car, letter by letter"})
	}
	if len(v.entries) > 0 {
		all = slices.Concat(all, k.mileageWarnings(r, v), k.correctionWarnings(r, v))
	}
	if record.VIN(strings.TrimPrefix(r.Vehicle(), "vehicle/")).CheckDigit() == record.CheckBad {
		all = append(all, client.Warning{Code: "check_digit", Text: "the check digit of this VIN does not match: a character is probably mistyped, so compare it with the car"})
	}
	if w := k.duplicateWarning(r, v); w != nil {
		all = append(all, *w)
	}
	confirmed := r.Body.Get("confirmed").Strings()
	return slices.DeleteFunc(all, func(w client.Warning) bool { return slices.Contains(confirmed, w.Code) })
}
