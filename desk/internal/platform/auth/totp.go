package auth

import (
	"crypto/subtle"
	"encoding/base32"
	"strings"
	"time"

	"github.com/pquerna/otp/totp"
)

const (
	totpPeriodSeconds = 30
	totpSecretBytes   = 20
)

func newTOTPSecret() string { return base32.StdEncoding.EncodeToString(randomBytes(totpSecretBytes)) }

// matchTOTP returns the time step of a one-time code. It accepts the current, previous and next steps. The step must
// be later than lastStep, so that each code works only once.
func matchTOTP(secret, code string, lastStep int64, now time.Time) (step int64, ok bool) {
	code = strings.Join(strings.Fields(code), "")
	for _, offset := range []int64{0, -1, 1} {
		step := now.Unix()/totpPeriodSeconds + offset
		want, err := totp.GenerateCode(secret, time.Unix(step*totpPeriodSeconds, 0))
		if err == nil && step > lastStep && subtle.ConstantTimeCompare([]byte(want), []byte(code)) == 1 {
			return step, true
		}
	}
	return 0, false
}
