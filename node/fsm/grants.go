package fsm

import (
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
)

// GrantedState is the prefix of the state keys that end in "<member> <VIN>". Such a key exists if the member has
// ever been granted access to the vehicle. The access history shows whether the grant still applies.
const GrantedState = "granted/"

// GrantsState is the prefix of the state keys that index a vehicle's grants. Each key ends in "<VIN> <log index as
// 16 hex digits>", and its value is inForce or revoked. Without the index, every read would have to scan the whole
// access history.
const GrantsState = "grants/"

// SharedState is the prefix of the state keys that end in "<author> <leaf hash>". The value is 1 if the author
// shares its documents and 0 if not. If the hash identifies a grant, the documents are shared with the grantee. If
// it identifies another record, they are shared with anyone who may read that record.
const SharedState = "shared/"

const (
	revoked = 0
	inForce = 1
)

// noteGrant updates the grant and sharing indexes for a newly appended record.
func noteGrant(tx *log.Tx, r *record.Record, index uint64) error {
	vin, state := strings.TrimPrefix(r.Vehicle(), "vehicle/"), byte(inForce)
	switch r.Type {
	case rectype.AccessGranted:
		if member := r.Body.Get("grantee").Get("member").Str; member != "" {
			tx.PutState(GrantedState+member+" "+vin, []byte{1})
		}
	case rectype.AccessRevoked:
		grant, err := hex.DecodeString(r.Body.Get("grant").Str)
		if err != nil {
			return err
		}
		// The grant is known to exist, because checkReference has found it.
		if index, _, err = tx.Find([32]byte(grant)); err != nil {
			return err
		}
		state = revoked
	case rectype.DocumentsShared:
		with := r.Body.Get("with")
		tx.PutState(SharedState+r.Author+" "+with.Get("grant").Str+with.Get("readers_of").Str, []byte{byte(r.Body.Get("open").Int)})
		return nil
	default:
		return nil
	}
	tx.PutState(fmt.Sprintf("%s%s %016x", GrantsState, vin, index), []byte{state})
	return nil
}

// Shared returns a function that reports whether the author has shared its documents for the grant or record with a
// given leaf hash. See SharedState.
func Shared(view *log.View, author string) func(hash string) bool {
	return func(hash string) bool {
		state, err := view.State(SharedState + author + " " + hash)
		return err == nil && len(state) == 1 && state[0] == 1
	}
}

// GrantsOn lists the grants on a vehicle, in the order of the log.
func GrantsOn(view *log.View, vin string) (grants []verify.Grant, err error) {
	prefix := GrantsState + vin + " "
	err = view.States(prefix, func(key string, state []byte) error {
		index, err := strconv.ParseUint(key[len(prefix):], 16, 64)
		if err != nil {
			return err
		}
		r, err := openRecord(view, index)
		if err != nil {
			return err
		}
		g := verify.GrantOf(r)
		g.Revoked, g.Index = state[0] == revoked, index
		grants = append(grants, g)
		return nil
	})
	return grants, err
}
