package record

import (
	"fmt"
	"strings"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/record/jcs"
)

var sequenceForm = newSpelling(`^[1-9][0-9]{0,9}$`)

// Anchors commit to events that a member stores off-log. Each anchor has its own history, so the proof file in a
// receipt does not grow with the number of anchors.
func init() {
	define(Type{
		Name: "audit.anchor/1", Sentence: "a member commits to a batch of off-log events",
		Subjects: []string{"anchor"}, Writers: []string{WriterAny}, Fresh: "within a minute", Extension: true,
		Body: Object{
			need("commitment", hexHash, "salted commitment to the size and root of the batch's Merkle tree"),
			may("previous", hexHash, "leaf hash of the member's preceding anchor"),
			need("sequence", Whole{1, 9_999_999_999}, "number of the anchor, counted from 1 for each member"),
		},
		Example: `{"commitment":"` + exampleHash + `","previous":"` + exampleHashB + `","sequence":2}`,
		Demands: "The subject consists of the author's name and the sequence number.",
		Rule: func(r *Record) error {
			if want := anchorSubject(r.Author, r.Body); r.Subjects[0] != want {
				return badField("subjects", "an anchor belongs to its author, so the subject must be %s", want)
			}
			return nil
		},
	})
}

func anchorSubject(author string, body jcs.Value) string {
	return fmt.Sprintf("anchor/%s/%d", author, body.Get("sequence").Int)
}

// isAnchorName reports whether s has the form <member>/<sequence>.
func isAnchorName(s string) bool {
	slash := strings.LastIndexByte(s, '/')
	return slash > 0 && certs.ValidName(s[:slash]) && sequenceForm.MatchString(s[slash+1:])
}
