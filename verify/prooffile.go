package verify

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"sort"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/record"
	"github.com/milepost-log/milepost/record/jcs"
)

// Limits of a proof file.
const (
	MaxFile = 64 << 20 // bytes
	// MaxHistories must allow for the governance history, the file's subject, and the member history of every
	// author.
	MaxHistories = 4096
	MaxEntries   = 1 << 17 // total for all histories; no more records would fit in 64 MiB
	MaxBridges   = 256
)

// maxFileValues is the largest number of JSON values in a file within these limits.
const maxFileValues = 7 + 4*MaxHistories + 4*MaxEntries + MaxBridges

// FileFormat names the format of proof files.
const FileFormat = "milepost/proof@v1"

// File is a proof file. Together with a trust policy, it is all that a verifier needs.
type File struct {
	Subject   string
	Histories []FileHistory // sorted by subject
	Seal      []byte        // the seal that is the last leaf of the tree
	TLogProof []byte        // C2SP tlog-proof of the seal
	Bridges   [][]byte      // C2SP tlog-proofs, ascending by leaf index
}

// FileHistory is one complete history in a proof file.
type FileHistory struct {
	Subject    string
	Entries    []FileEntry
	IndexProof []byte // proof of presence, or of absence if there are no entries
}

// FileEntry is one record of a history. It holds the signed note, or only the leaf hash if the record is withheld.
type FileEntry struct {
	Index uint64
	Time  int64
	Note  []byte   // nil when withheld
	Hash  [32]byte // leaf hash
}

// Bytes returns the canonical encoding of the file.
func (f *File) Bytes() []byte {
	var histories []jcs.Value
	for _, h := range f.Histories {
		entries := jcs.Array(make([]jcs.Value, len(h.Entries))...)
		for i, e := range h.Entries {
			entries.List[i] = e.value()
		}
		histories = append(histories, jcs.Make(
			jcs.Field{Name: "entries", Value: entries},
			jcs.Field{Name: "index_proof", Value: jcs.Text(base64.StdEncoding.EncodeToString(h.IndexProof))},
			jcs.Field{Name: "subject", Value: jcs.Text(h.Subject)}))
	}
	fields := []jcs.Field{
		{Name: "format", Value: jcs.Text(FileFormat)}, {Name: "histories", Value: jcs.Array(histories...)},
		{Name: "seal", Value: jcs.Text(string(f.Seal))}, {Name: "subject", Value: jcs.Text(f.Subject)},
		{Name: "tlog_proof", Value: jcs.Text(string(f.TLogProof))},
	}
	if len(f.Bridges) > 0 {
		bridges := jcs.Array()
		for _, b := range f.Bridges {
			bridges.List = append(bridges.List, jcs.Text(string(b)))
		}
		fields = append(fields, jcs.Field{Name: "bridges", Value: bridges})
	}
	return append(jcs.Make(fields...).Append(make([]byte, 0, f.estimatedSize())), '\n')
}

func (e FileEntry) value() jcs.Value {
	content := jcs.Field{Name: "note", Value: jcs.Text(string(e.Note))}
	if e.Note == nil {
		content = jcs.Field{Name: "leaf_hash", Value: jcs.Text(hex.EncodeToString(e.Hash[:]))}
	}
	index := jcs.Field{Name: "index", Value: jcs.Number(int64(e.Index))}
	return jcs.Make(index, content, jcs.Field{Name: "time", Value: jcs.Number(e.Time)})
}

// estimatedSize is usually a little more than the length of the encoded file.
func (f *File) estimatedSize() int {
	size := len(f.Seal) + len(f.TLogProof)
	for _, b := range f.Bridges {
		size += len(b)
	}
	for _, h := range f.Histories {
		size += 2 * len(h.IndexProof)
		for _, e := range h.Entries {
			size += len(e.Note) + 64
		}
	}
	return size + size/8
}

// ParseFile validates a proof file's syntax and limits. It does not verify the proofs.
func ParseFile(data []byte) (*File, error) {
	if len(data) > MaxFile {
		return nil, fault.New("too_large", "", fmt.Sprintf("the proof file exceeds the limit of %d bytes", MaxFile))
	}
	// Mail programs may convert line endings to CR LF. The JSON itself never contains a raw carriage return.
	if bytes.HasSuffix(data, []byte("\r\n")) {
		data = bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n"))
	}
	body, ok := bytes.CutSuffix(data, []byte("\n"))
	if !ok {
		return nil, badFile("", "it does not end in a newline").WithHint("the file may be truncated: get it again")
	}
	v, err := jcs.Parse(body, jcs.Limits{Bytes: MaxFile, Depth: 5, Values: maxFileValues, Newlines: true})
	if err != nil {
		return nil, badFile("", "it is not canonical JSON").Because(err).WithHint("the file may be truncated or changed: get it again")
	}
	if got := v.Get("format").Str; got != FileFormat {
		return nil, badFile("format", fmt.Sprintf("%+q is not %s", clip(got), FileFormat))
	}
	f := &File{Subject: v.Get("subject").Str, Seal: []byte(v.Get("seal").Str), TLogProof: []byte(v.Get("tlog_proof").Str)}
	for i, b := range v.Get("bridges").List {
		if i >= MaxBridges {
			return nil, badFile("bridges", fmt.Sprintf("at most %d are allowed", MaxBridges))
		}
		f.Bridges = append(f.Bridges, []byte(b.Str))
	}
	entries := 0
	histories := v.Get("histories").List
	if len(histories) > MaxHistories {
		return nil, badFile("histories", fmt.Sprintf("at most %d are allowed", MaxHistories))
	}
	for i, h := range histories {
		at := fmt.Sprintf("histories[%d]", i)
		fh := FileHistory{Subject: h.Get("subject").Str}
		if i > 0 && f.Histories[i-1].Subject >= fh.Subject {
			return nil, badFile(at, "histories must be sorted by subject, without duplicates")
		}
		if fh.IndexProof, err = strictBase64(h.Get("index_proof").Str); err != nil {
			return nil, badFile(at+".index_proof", err.Error())
		}
		if entries += len(h.Get("entries").List); entries > MaxEntries {
			return nil, badFile("histories", fmt.Sprintf("at most %d entries are allowed", MaxEntries))
		}
		for j, e := range h.Get("entries").List {
			fe, err := parseEntry(e, fmt.Sprintf("%s.entries[%d]", at, j))
			if err != nil {
				return nil, err
			}
			fh.Entries = append(fh.Entries, fe)
		}
		f.Histories = append(f.Histories, fh)
	}
	// Re-encoding detects unknown, missing and mistyped fields.
	if !bytes.Equal(f.Bytes(), data) {
		return nil, badFile("", "the file has an unexpected or missing field")
	}
	return f, nil
}

func parseEntry(v jcs.Value, at string) (FileEntry, error) {
	index, time := v.Get("index"), v.Get("time")
	if index.Int < 0 || time.Int < 0 {
		return FileEntry{}, badFile(at, "index and time must not be negative")
	}
	e := FileEntry{Index: uint64(index.Int), Time: time.Int}
	note, hash := v.Get("note"), v.Get("leaf_hash")
	if (note.Kind != 0) == (hash.Kind != 0) {
		return e, badFile(at, "an entry must have either a note or a leaf hash")
	}
	if note.Kind != 0 {
		if len(note.Str) > record.MaxBytes {
			return e, badFile(at, "the note is longer than a record may be")
		}
		e.Note = []byte(note.Str)
		e.Hash = LeafHash(e.Note)
		return e, nil
	}
	raw, err := hex.DecodeString(hash.Str)
	if err != nil || len(raw) != 32 {
		return e, badFile(at+".leaf_hash", "it is not a hash of 64 lower-case hexadecimal digits")
	}
	e.Hash = [32]byte(raw)
	return e, nil
}

func badFile(where, what string) *fault.Error {
	return fault.New("proof_form", where, "not a proof file: "+what)
}

func strictBase64(s string) ([]byte, error) {
	raw, err := base64.StdEncoding.Strict().DecodeString(s)
	if err != nil || base64.StdEncoding.EncodeToString(raw) != s {
		return nil, fault.New("base64", "", "the value is not canonical padded base64")
	}
	return raw, nil
}

// History returns the file's history of a subject, or nil.
func (f *File) History(subject string) *FileHistory {
	i := sort.Search(len(f.Histories), func(i int) bool { return f.Histories[i].Subject >= subject })
	if i < len(f.Histories) && f.Histories[i].Subject == subject {
		return &f.Histories[i]
	}
	return nil
}
