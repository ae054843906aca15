package verify

import (
	"fmt"
	"strings"
	"time"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
)

// maxAhead limits how far a cosignature's timestamp may be ahead of the verifier's clock. Later timestamps are
// ignored.
const maxAhead = 10 * time.Minute

// Head is a tree head that satisfies a policy.
type Head struct {
	Checkpoint
	LogKeys      []string   // vkeys of the log keys that signed, in the policy's order
	Cosigners    []Cosigner // all witnesses, in the order in which the policy lists them
	CompleteAsOf int64      // latest time attested by a quorum, in Unix seconds; 0 if unknown
	// Signed is the number of cosigners that signed and count towards the quorum.
	Signed int
	// Of is the number of cosigners that can count towards the quorum.
	Of     int
	Quorum int // minimum number of signatures required
}

// Cosigner is one witness's contribution to a checkpoint.
type Cosigner struct {
	Name    string // name that the policy gives to the witness
	KeyName string
	Signed  bool   // the witness signed with a non-zero timestamp
	Time    int64  // Unix seconds; 0 if unsigned or too far in the future
	Stamp   uint64 // timestamp in the cosignature, even if Time ignores it
}

// Check parses a checkpoint and requires the policy's origin, one log signature and a quorum of cosignatures. It
// ignores unknown keys. A duplicate or invalid signature from a known key always causes the checkpoint to be
// rejected.
//
// A cosignature dated more than ten minutes in the future still counts towards the quorum. However, its time is
// ignored, so CompleteAsOf may be unknown. A cosignature with timestamp 0 is verified but does not count. Under
// C2SP, such a cosignature does not assert that this is the largest tree that the witness has seen, and tlog-witness
// forbids it.
//
// The error codes are checkpoint_form, checkpoint_origin, log_key_twice, log_key_bad, log_key_missing,
// cosigner_twice, cosigner_bad, quorum_missing and cosigner_time. The last code means that the quorum was missed
// only because of zero timestamps.
func (p *Policy) Check(checkpoint []byte, now time.Time) (*Head, error) {
	c, n, err := ParseCheckpoint(checkpoint)
	if err != nil {
		return nil, err
	}
	return p.CheckParsed(c, n, now, certs.Verifier.Verify)
}

// CheckParsed is like Check for a parsed checkpoint. The callback must behave like Verifier.Verify and may cache
// results.
func (p *Policy) CheckParsed(c *Checkpoint, n *certs.Note, now time.Time, verifies func(v certs.Verifier, text, sig []byte) bool) (*Head, error) {
	if c.Origin != p.origin {
		return nil, fault.New("checkpoint_origin", "",
			fmt.Sprintf("the checkpoint belongs to log %q, but the policy is for %q", c.Origin, p.origin))
	}
	sigs, unknown, err := p.verified(n, verifies)
	if err != nil {
		return nil, err
	}
	h := &Head{Checkpoint: *c, Of: p.Of(), Quorum: p.Quorum()}
	for _, v := range p.logs {
		if sigs[idOf(v)] != nil {
			h.LogKeys = append(h.LogKeys, v.VKey())
		}
	}
	if len(h.LogKeys) == 0 {
		return nil, fault.New("log_key_missing", "", "no log key of the policy signed the checkpoint").
			WithHint("the policy may be older than the node that signed")
	}
	if err := p.count(h, sigs, unknown, now); err != nil {
		return nil, err
	}
	return h, nil
}

// verified verifies every signature from a key in the policy. It returns those signatures and the number of lines
// from unknown keys.
func (p *Policy) verified(n *certs.Note, verifies func(v certs.Verifier, text, sig []byte) bool) (sigs map[keyID][]byte, unknown int, err error) {
	known := make(map[keyID]certs.Verifier, len(p.logs)+len(p.witnesses))
	for _, v := range p.logs {
		known[idOf(v)] = v
	}
	for _, w := range p.witnesses {
		known[idOf(w.Key)] = w.Key
	}
	sigs = make(map[keyID][]byte)
	for _, s := range n.Sigs {
		id := keyID{s.Name, s.ID}
		v := known[id]
		if v == nil {
			unknown++
			continue
		}
		who := "cosigner"
		if v.Type() == certs.Ed25519 {
			who = "log_key"
		}
		where := fmt.Sprintf("%s, key %s", v.Name(), certs.FormatID(v.ID()))
		if sigs[id] != nil {
			return nil, 0, fault.New(who+"_twice", where, "the key signed the checkpoint on two lines")
		}
		// C2SP tlog-cosignature: a timestamp must not exceed 2^63-1.
		late := who == "cosigner" && certs.CosignTime(s.Bytes) > MaxIndex
		if late || !verifies(v, []byte(n.Text), s.Bytes) {
			return nil, 0, fault.New(who+"_bad", where, "the key's signature on the checkpoint does not verify")
		}
		sigs[id] = s.Bytes
	}
	return sigs, unknown, nil
}

// cosignerOf describes a witness's verified cosignature, which is nil if the witness did not sign.
func cosignerOf(w Witness, sig []byte, now time.Time) Cosigner {
	c := Cosigner{Name: w.Name, KeyName: w.Key.Name(), Stamp: certs.CosignTime(sig)}
	c.Signed = c.Stamp != 0
	if t := int64(c.Stamp); t <= now.Add(maxAhead).Unix() {
		c.Time = t
	}
	return c
}

// count fills in the cosigners of h from verified signatures and requires a quorum.
func (p *Policy) count(h *Head, sigs map[keyID][]byte, unknown int, now time.Time) error {
	votes := make([]vote, len(p.witnesses))
	timeless := make([]vote, len(p.witnesses)) // what the votes would be if cosignatures with timestamp 0 counted
	for i, w := range p.witnesses {
		sig := sigs[idOf(w.Key)]
		c := cosignerOf(w, sig, now)
		votes[i], timeless[i] = vote{c.Signed, c.Time}, vote{counts: sig != nil}
		h.Cosigners = append(h.Cosigners, c)
	}
	var missing []string
	p.quorum.each(func(i int) {
		if votes[i].counts {
			h.Signed++
		} else {
			missing = append(missing, clip(p.witnesses[i].Name))
		}
	})
	if v := p.quorum.judge(votes); v.counts {
		h.CompleteAsOf = v.time
		return nil
	}
	if p.quorum.judge(timeless).counts {
		return fault.New("cosigner_time", "",
			"the quorum is reached only with cosignatures of timestamp 0, which do not count")
	}
	what := fmt.Sprintf("%d of %d cosigners signed, and the policy's quorum %q needs %d",
		h.Signed, h.Of, clip(p.quorum.name), h.Quorum)
	if h.Signed >= h.Quorum {
		what = fmt.Sprintf("%d of %d cosigners signed, but not those that the policy's quorum %q needs",
			h.Signed, h.Of, clip(p.quorum.name))
	}
	if unknown > 0 {
		what += fmt.Sprintf(" (signatures by unknown keys: %d)", unknown)
	}
	return fault.New("quorum_missing", "", what).WithHint("missing: " + strings.Join(missing, ", "))
}
