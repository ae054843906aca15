package receipt

import (
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	"github.com/transparency-dev/merkle/proof"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rectype"
	"github.com/milepost-log/milepost/verify"
	"github.com/milepost-log/milepost/verify/render"
)

// Report describes a verified receipt.
type Report struct {
	Facts      []Fact         `json:"facts"`
	Member     string         `json:"member"`
	LegalName  string         `json:"legal_name"`
	Origin     string         `json:"origin"`
	LogIndex   uint64         `json:"log_index"`
	RecordedBy time.Time      `json:"recorded_by"` // log time of the anchor
	Verdict    verify.Verdict `json:"verdict"`     // shows whether the key that signed the anchor was later revoked

	Outside     *render.Outside   `json:"outside"`             // outside witnesses and timestamps of the anchor's history
	Timestamp   *render.Timestamp `json:"timestamp,omitempty"` // RFC 3161 timestamp of the anchor
	outsideText string
	hash        string // the event's leaf hash, in hex
}

// Verify checks a receipt. The error code is "inclusion" if the anchor does not commit to this event. Other codes
// come from Parse and verify.Verify.
func Verify(data []byte, opt verify.Options) (*Report, error) {
	r, err := Parse(data)
	if err != nil {
		return nil, err
	}
	history := verify.Verify(r.AnchorProof, opt)
	if !history.Verified {
		return nil, history.Failure
	}
	root, err := proof.RootFromInclusionProof(hasher, r.Index, r.Size, LeafHash(r.EventSalt, r.Event), r.Path)
	anchor := FindAnchor(history.Results, commitment(r.AnchorSalt, r.Size, root))
	if err != nil || anchor == nil {
		return nil, fault.New("inclusion", "", "the event does not match the anchor on the log").
			WithHint("the receipt was altered; ask its issuer for the original")
	}
	return &Report{
		Outside: render.OutsideJSON(history), Timestamp: render.TimestampAt(history, anchor.Index),
		outsideText: render.OutsideText(history), hash: hex.EncodeToString(LeafHash(r.EventSalt, r.Event)),

		Facts: DecodeEvent(r.Event), Member: anchor.Author.Name, LegalName: anchor.Author.LegalName,
		Origin: history.Origin, LogIndex: anchor.Index, RecordedBy: time.UnixMilli(anchor.Time).UTC(),
		Verdict: anchor.Verdict,
	}, nil
}

// FindAnchor returns the first anchor with the given commitment, or nil.
func FindAnchor(history []verify.Result, commitment string) *verify.Result {
	for i, entry := range history {
		if r := entry.Record; r != nil && r.Type == rectype.AuditAnchor && r.Body.Get("commitment").Str == commitment {
			return &history[i]
		}
	}
	return nil
}

// Text formats the report for a terminal.
func (r *Report) Text() string {
	var text strings.Builder
	fmt.Fprintf(&text, "VERIFIED: %s (%s) had recorded this event by %s.\n\n",
		r.LegalName, r.Member, r.RecordedBy.Format(time.RFC3339))
	for _, fact := range r.Facts {
		fmt.Fprintf(&text, "  %s: %s\n", fact.Name, fact.Value)
	}
	fmt.Fprintf(&text, "\nAnchor at index %d of %s: %s.\n", r.LogIndex, r.Origin, r.Verdict)
	text.WriteString(r.outsideText)
	text.WriteString("A receipt does not prove that the event is true, or that no later event superseded it.\n")
	return text.String()
}
