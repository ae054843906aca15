package heads

import (
	"encoding/binary"
	"fmt"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/log"
	"github.com/milepost-log/milepost/node/store"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/verify"
	bolt "go.etcd.io/bbolt"
)

// PolicyAt is a policy and the log index of the record that put it in force.
type PolicyAt struct {
	Index  uint64
	Hash   [32]byte // leaf hash of the record
	Policy *verify.Policy
}

// BridgesBucket maps the log index of each policy change to its bridge. A bridge is the tlog-proof of the policy
// record in the first checkpoint that covers the record. Bridges are never deleted.
var BridgesBucket = []byte("bridges")

func AppendPolicy(all []PolicyAt, index uint64, r *record.Record) ([]PolicyAt, error) {
	text := verify.PolicyText(r)
	if text == "" {
		return all, nil
	}
	p, err := verify.ParsePolicy([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("policy in the log, index %d: %w", index, err)
	}
	return append(all, PolicyAt{index, r.Hash, p}), nil
}

// BridgesJSON is the response of GET /v1/bridges.
type BridgesJSON struct {
	Bridges []string `json:"bridges"`
}

// Counted returns the cosigner keys listed in any of the policies, indexed by CosignerID.
func Counted(policies []*verify.Policy) map[string]certs.Verifier {
	keys := map[string]certs.Verifier{}
	for _, p := range policies {
		for _, w := range p.Witnesses() {
			keys[CosignerID(w.Key.Name(), w.Key.ID())] = w.Key
		}
	}
	return keys
}

func CosignerID(name string, id uint32) string { return name + "+" + certs.FormatID(id) }

// KeepBridge stores a bridge permanently.
func (h *Store) KeepBridge(index uint64, proof []byte) error {
	err := h.update(func(tx *bolt.Tx) error {
		return tx.Bucket(BridgesBucket).Put(binary.BigEndian.AppendUint64(nil, index), proof)
	})
	if err != nil {
		return store.WriteError(err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.hasBridge[index] = true
	return nil
}

// Bridged reports whether the policy record at a log index has a bridge.
func (h *Store) Bridged(index uint64) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.hasBridge[index]
}

// Bridges returns, in log order, the bridge of each policy record whose index is below size.
func (h *Store) Bridges(size uint64) (proofs [][]byte) {
	h.DB.View(func(tx *bolt.Tx) error {
		return tx.Bucket(BridgesBucket).ForEach(func(k, v []byte) error {
			if binary.BigEndian.Uint64(k) < size {
				proofs = append(proofs, append([]byte{}, v...))
			}
			return nil
		})
	})
	return proofs
}

// At returns the recent view of the given size, or nil. The caller must release it.
func (h *Store) At(size uint64) *log.View {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, v := range h.recent {
		if v.Size == size {
			return v.Hold()
		}
	}
	if h.published != nil && h.published.Size == size {
		return h.published.View.Hold()
	}
	return nil
}
