package legacy

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/url"
	"time"

	"github.com/go-webauthn/webauthn/webauthn"
	"go.etcd.io/bbolt"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/record"
)

// The types in this file are the released storage format. Their field names are its JSON keys and must not change.

type access struct {
	Name  string
	Role  authz.Role
	Limit string
	Cars  []string
}

type account struct {
	access
	No       int64
	Email    string
	Handle   []byte
	Passkeys []webauthn.Credential
	Password []byte // bcrypt hash
	Secret   string // TOTP secret
	Step     int64  // time step of the last one-time code
	Seed     [32]byte
	Gone     bool // the account is closed
}

type invitation struct {
	access
	Account int64
	Ends    time.Time
	Secret  string
}

type session struct {
	Account     int64
	Began, Seen time.Time
}

type auditEvent struct {
	At          time.Time
	Account     int64
	What, About string
}

type visit struct {
	Account              int64
	Began                time.Time
	VIN, KM, Unit, Order string
	Lines                []struct{ Work, Part, Price, Pay, Campaign string }
	Car                  string // make and model
	Reading, Work        *struct{ Note []byte }
	Right                string // corrected mileage, such as "84,210 km"
}

type caseForm struct {
	Account int64
	Path    string
	Values  url.Values
	Notes   [][]byte
	Costs   []record.Opening // cost openings that have not been uploaded yet
	On      bool             // true if the log has accepted the records in Notes
}

type attachment struct {
	ID, MediaType, Kind, From string
	Bytes                     int64
	Key                       record.CommitmentKey
	Leaf, Sum                 string
	HandedIn                  bool // the file has been uploaded to the nodes
}

// source reads the old database. Each value is JSON, sealed with AES-GCM and bound to its bucket and key.
type source struct {
	tx     *bbolt.Tx
	sealer cipher.AEAD
}

func newSealer(seed [32]byte) (cipher.AEAD, error) {
	key, err := hkdf.Key(sha256.New, seed[:], nil, "milepost/desk.db@v1", 32)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

func (s source) unseal(bucket, key string, sealed []byte) ([]byte, error) {
	return s.sealer.Open(nil, nil, sealed, []byte(bucket+"/"+key))
}

func (s source) has(bucket, key string) bool {
	b := s.tx.Bucket([]byte(bucket))
	return b != nil && b.Get([]byte(key)) != nil
}

// each returns a migration step that converts every value of a bucket, in key order.
func each[T any](s source, bucket string, convert func(key string, value T) error) func() error {
	return func() error {
		b := s.tx.Bucket([]byte(bucket))
		if b == nil {
			return nil
		}
		return b.ForEach(func(key, sealed []byte) error {
			text, err := s.unseal(bucket, string(key), sealed)
			if err != nil {
				return store.WrongKey(s.tx.DB().Path())
			}
			var value T
			if err = json.Unmarshal(text, &value); err == nil {
				err = convert(string(key), value)
			}
			if err != nil {
				return fmt.Errorf("migrate %s/%s: %w", bucket, key, err)
			}
			return nil
		})
	}
}
