package client

import (
	"fmt"

	"github.com/milepost-log/milepost/certs/fault"
)

// Headers and content types of the API.
const (
	// GrantScheme is the authorisation scheme for the secret of a grant link. The header has the form
	// "Authorization: Milepost-Grant <32 bytes in base64>".
	GrantScheme = "Milepost-Grant "

	// SizeHeader gives the tree size from which the node served a response.
	SizeHeader = "Milepost-Tree-Size"

	// ForwardedHeader marks a forwarded request, which must not be forwarded again.
	ForwardedHeader = "Milepost-Forwarded"

	// MemberHeader names the original sender of a forwarded submission, so that the leader can apply that sender's
	// rate limit.
	MemberHeader = "Milepost-Member"

	Plain       = "text/plain; charset=utf-8"
	SizeContent = "text/x.tlog.size" // media type of a tree size in C2SP tlog-witness
)

// ErrUnknown means that the outcome of a submission could not be determined.
var ErrUnknown = fault.New("unknown", "", "the record may or may not be on the log").WithHint("send the same bytes again to find out; this is always safe")

// ErrOldSize means that the old size in an add-checkpoint request differs from the size that the witness last
// cosigned (status 409 in C2SP tlog-witness).
type ErrOldSize struct{ Size uint64 }

func (e ErrOldSize) Error() string { return fmt.Sprintf("the newest size cosigned here is %d", e.Size) }
