//go:build !milepost_no_timestamps

package verify

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"github.com/transparency-dev/merkle/proof"
	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/milepost-log/milepost/certs"
	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/internal/rfc3161"
	"github.com/milepost-log/milepost/internal/stamp"
)

// timestamps verifies the timestamp lines of the given tlog-proofs, and dates the entries of the subject's history.
func (c *check) timestamps(proofs [][]byte) {
	authorities, err := stamp.Authorities(c.rep.Policy.Text())
	if err != nil {
		c.warn("a line of the trust policy is ignored: " + err.Error())
	}
	for _, a := range authorities {
		c.rep.Outside.Authorities = append(c.rep.Outside.Authorities, a.Name)
	}
	sigs := timestampLines(proofs)
	if len(sigs) == 0 {
		return
	}
	entries := c.file.History(c.file.Subject).Entries
	leaves := map[uint64][32]byte{c.seal.Index: LeafHash(c.file.Seal)}
	for _, e := range entries {
		leaves[e.Index] = e.Hash
	}
	earliest := map[uint64]Timestamp{}
	date := func(index uint64, t Timestamp) {
		if known, ok := earliest[index]; !ok || t.Time.Before(known.Time) {
			earliest[index] = t
		}
	}
	for _, sig := range sigs {
		line, at, err := c.checkTimestamp(sig, authorities, leaves)
		if err != nil {
			c.warn(fmt.Sprintf("a timestamp of %+q is rejected: %v [%s]",
				clip(sig.Name[len(stamp.KeyPrefix):]), err, fault.Code(err)))
			continue
		}
		for _, leaf := range line.Leaves {
			date(leaf.Index, Timestamp{Authority: line.Authority, Time: at})
		}
	}
	// The seal commits to the leaf hash of every entry, so its timestamp also dates the entries.
	if sealed, ok := earliest[c.seal.Index]; ok {
		delete(earliest, c.seal.Index)
		c.rep.Outside.Seal = &sealed
		for _, e := range entries {
			date(e.Index, sealed)
		}
	}
	c.rep.Outside.Timestamps = earliest
	for _, e := range entries {
		if t, ok := earliest[e.Index]; ok && time.UnixMilli(e.Time).After(t.Time.Add(maxAhead)) {
			c.warn("a record's log time is later than its timestamp: the clock of the log or of the authority was wrong")
		}
	}
}

// timestampLines returns the timestamp lines of tlog-proofs that have already been parsed successfully.
func timestampLines(proofs [][]byte) (sigs []certs.Sig) {
	for _, data := range proofs {
		if !bytes.Contains(data, []byte(" "+stamp.KeyPrefix)) {
			continue // avoid parsing the checkpoints of logs without authorities again
		}
		_, checkpoint, _ := bytes.Cut(data, []byte("\n\n"))
		if _, note, err := ParseCheckpoint(checkpoint); err == nil {
			sigs = append(sigs, slices.DeleteFunc(note.Sigs, func(s certs.Sig) bool { return !stamp.IsLine(s) })...)
		}
	}
	return sigs
}

// checkTimestamp verifies one line and returns its time. The map "leaves" holds the hashes that the line may prove.
//
// Each leaf needs its own inclusion proof. A consistency proof would not suffice, because dishonest nodes could assign
// an old log index to a new record in the index of histories.
func (c *check) checkTimestamp(sig certs.Sig, authorities []stamp.Authority,
	leaves map[uint64][32]byte) (*stamp.Line, time.Time, error) {
	line, err := stamp.ParseLine(sig)
	if err != nil {
		return nil, time.Time{}, err
	}
	i := slices.IndexFunc(authorities, func(a stamp.Authority) bool { return a.Name == line.Authority })
	if i < 0 {
		return nil, time.Time{}, fault.New("timestamp_foreign", "", "the trust policy does not list this authority")
	}
	stamped := Checkpoint{Origin: c.seal.Origin, Size: line.Size, Root: line.Root}
	statement, err := rfc3161.Verify(line.Token, []byte(stamped.Text()), authorities[i].Anchor)
	if err != nil {
		return nil, time.Time{}, err
	}
	for _, leaf := range line.Leaves {
		hash, known := leaves[leaf.Index]
		path := make([][]byte, len(leaf.Hashes))
		for j := range leaf.Hashes {
			path[j] = leaf.Hashes[j][:]
		}
		if !known || proof.VerifyInclusion(rfc6962.DefaultHasher, leaf.Index, line.Size, hash[:], path, line.Root[:]) != nil {
			return nil, time.Time{}, fault.New("timestamp_bad", "",
				fmt.Sprintf("the timestamped tree does not include this file's leaf %d", leaf.Index))
		}
	}
	return line, statement.Time, nil
}
