package auth

import (
	"crypto/subtle"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/crypto/argon2"
	"golang.org/x/crypto/bcrypt"
	"golang.org/x/text/unicode/norm"
)

// Argon2id parameters, as recommended by OWASP. Each stored hash includes its parameters, in the PHC string format.
const (
	argonMemoryKiB = 19 * 1024
	argonPasses    = 2
	argonLanes     = 1
	saltBytes      = 16
	hashBytes      = 32
)

var argonPrefix = fmt.Sprintf("$argon2id$v=%d$m=%d,t=%d,p=%d$", argon2.Version, argonMemoryKiB, argonPasses, argonLanes)

func hashPassword(password string) string { return hashWithSalt(password, randomBytes(saltBytes)) }

func hashWithSalt(password string, salt []byte) string {
	key := argon2.IDKey([]byte(norm.NFKC.String(password)), salt, argonPasses, argonMemoryKiB, argonLanes, hashBytes)
	return argonPrefix + base64.RawStdEncoding.EncodeToString(salt) + "$" + base64.RawStdEncoding.EncodeToString(key)
}

// isBcrypt reports whether a hash uses bcrypt, as earlier versions did. Such a hash is replaced at the next sign-in.
func isBcrypt(hash string) bool { return strings.HasPrefix(hash, "$2") }

// passwordMatches verifies a password. An empty hash never matches, but checking it takes as long as checking a real
// Argon2id hash.
func passwordMatches(hash, password string) bool {
	if isBcrypt(hash) {
		// Earlier versions hashed passwords without Unicode normalisation, so try each form that a keyboard may
		// produce.
		forms := []string{password, norm.NFC.String(password), norm.NFD.String(password)}
		slices.Sort(forms)
		return slices.ContainsFunc(slices.Compact(forms), func(form string) bool {
			return bcrypt.CompareHashAndPassword([]byte(hash), []byte(form)) == nil
		})
	}
	encodedSalt, _, _ := strings.Cut(strings.TrimPrefix(hash, argonPrefix), "$")
	salt, err := base64.RawStdEncoding.DecodeString(encodedSalt)
	return err == nil && subtle.ConstantTimeCompare([]byte(hashWithSalt(password, salt)), []byte(hash)) == 1
}
