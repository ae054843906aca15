package attachments

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/record"
)

// Amount is a price that is stored off-log. The record contains only a commitment to it.
type Amount struct {
	Commitment string // the commitment, encoded as in the record
	Field      string // such as "cost"
	Value      string // such as "312.40 EUR"; empty once erased
	State      State

	digest string // Commitment in hex, the encoding that the node's API uses
	key    record.CommitmentKey
}

// InsertAmount stores an amount together with the key that opens its commitment. The leaf hash identifies the record
// that contains the commitment.
func InsertAmount(tx *store.Tx, leaf string, opening record.Opening, state State) error {
	digest, err := hexDigest(opening.Commitment)
	if err != nil {
		return err
	}
	return tx.Exec(`INSERT INTO amounts (leaf, digest, field, value, state, commitment_key) VALUES (?, ?, ?, ?, ?, ?)`,
		leaf, digest, opening.Field, opening.Value, state, opening.Key[:])
}

// Amounts returns the amounts of a record that this desk signed, including erased ones.
func Amounts(tx *store.Tx, leaf string) ([]Amount, error) {
	return store.All(tx, scanAmount,
		`SELECT digest, field, value, state, commitment_key FROM amounts WHERE leaf = ?`, leaf)
}

func scanAmount(row store.Row) (a Amount, err error) {
	var key []byte
	if err := row.Scan(&a.digest, &a.Field, &a.Value, &a.State, &key); err != nil {
		return a, err
	}
	copy(a.key[:], key)
	digest, err := hex.DecodeString(a.digest)
	a.Commitment = record.FormatDigest(digest)
	return a, err
}

// hexDigest converts a digest from the encoding used in records to hex, which the node's API uses.
func hexDigest(inRecord string) (string, error) {
	digest, err := base64.StdEncoding.DecodeString(inRecord)
	if err != nil {
		return "", fmt.Errorf("decode digest %q: %w", inRecord, err)
	}
	return hex.EncodeToString(digest), nil
}
