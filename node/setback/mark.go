package setback

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/milepost-log/milepost/certs/fault"
)

// Mark is a node's progress marker. It is stored with the keys, so restoring the data directory does not affect it.
type Mark struct {
	Term    uint64 // highest term seen
	Reached Place  // latest applied entry
	SetBack bool   // the node was restored from stale data and has not caught up
}

// Raise returns a copy of m with the higher term and the later position of the two markers.
func (m Mark) Raise(to Mark) Mark {
	m.Term = max(m.Term, to.Term)
	if m.Reached.Less(to.Reached) {
		m.Reached = to.Reached
	}
	return m
}

const (
	markForm    = "%s\nterm %d\nentry %d of term %d\n"
	setBackLine = "set back\n"
)

// Text returns the contents of the marker file.
func (m Mark) Text(origin string) []byte {
	text := fmt.Appendf(nil, markForm, origin, m.Term, m.Reached.Index, m.Reached.Term)
	if m.SetBack {
		text = append(text, setBackLine...)
	}
	return text
}

// ReadMark reads a progress marker. It returns the zero Mark if the file is missing or belongs to another log. If
// the file is unreadable, the error code is "file".
func ReadMark(path, origin string) (m Mark, err error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return m, nil
	}
	if err != nil {
		return m, fault.New("file", path, "cannot read the progress marker").Because(errors.Unwrap(err))
	}
	var of string
	m.SetBack = bytes.HasSuffix(text, []byte(setBackLine))
	_, err = fmt.Sscanf(string(text), markForm, &of, &m.Term, &m.Reached.Index, &m.Reached.Term)
	if err != nil || string(m.Text(of)) != string(text) {
		return Mark{}, fault.New("file", path, "the file is not a valid progress marker").
			WithHint("delete the file; the node checks its progress with its peers and writes a new one")
	}
	if of != origin {
		return Mark{}, nil
	}
	return m, nil
}
