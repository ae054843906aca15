package attest

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/milepost-log/milepost/certs/fault"
)

// witnessCodes lists the error codes of a request to a witness.
var witnessCodes = []string{"outside_unreachable", "outside_refused", "witness_keys", "witness_conflict", "cosignature"}

// Failure describes a failed request to a witness, so that the next leader can report it. The zero value is a success.
type Failure struct {
	Code    string `json:"code"`
	Message string `json:"message"`
}

func failureOf(err error) Failure {
	if err == nil {
		return Failure{}
	}
	return Failure{fault.Code(err), err.Error()}.limited()
}

// limited makes a peer's failure safe to show: it has a known code, and one short line of printable text.
func (f Failure) limited() Failure {
	if !f.failed() {
		return Failure{}
	}
	if !slices.Contains(witnessCodes, f.Code) {
		f.Code = "outside_refused"
	}
	f.Message = strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, fmt.Sprintf("%.300s", f.Message))
	return f
}

func (f Failure) failed() bool { return f.Code != "" }

func (f Failure) err() error {
	if !f.failed() {
		return nil
	}
	return fault.New(f.Code, "", f.Message)
}
