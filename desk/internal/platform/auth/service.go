package auth

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"net/url"
	"sync/atomic"

	"github.com/milepost-log/milepost/desk/internal/platform/store"
	"github.com/milepost-log/milepost/node/client"
)

// Directory reports what the log knows about the member that hosts the desk. *logclient.Client implements it.
type Directory interface {
	// Host returns the member's cached description. A refresh replaces the description and never modifies it.
	Host(context.Context) *client.MemberAnswer
	RefreshMembers(context.Context) error
	Offline() bool
}

// Config holds the dependencies of a Service.
type Config struct {
	DB        *store.DB
	Directory Directory
	Member    string   // name of the member that hosts the desk
	LogOrigin string   // origin of the log, for key requests
	URL       *url.URL // public address of the desk, from ui.ParseOrigin
	Portal    bool     // serve the accounts of the portal instead of those of the staff site
}

// Service manages accounts, invitations, passwords and sessions. It is safe for concurrent use.
type Service struct {
	cfg       Config
	db        *store.DB
	hashSlots chan struct{} // limits the memory and CPU spent on hashing passwords
	// applied is the last description of the host member that applyRevocations has processed.
	applied atomic.Pointer[client.MemberAnswer]
}

const concurrentHashes = 2

// New returns a Service.
func New(cfg Config) *Service {
	return &Service{cfg: cfg, db: cfg.DB, hashSlots: make(chan struct{}, concurrentHashes)}
}

func randomBytes(n int) []byte {
	b := make([]byte, n)
	rand.Read(b)
	return b
}

// newToken returns a 256-bit secret for a cookie or URL.
func newToken() string { return base64.RawURLEncoding.EncodeToString(randomBytes(32)) }

// digest hashes a token for storage.
func digest(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}
