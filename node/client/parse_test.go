package client

import (
	"cmp"
	"encoding/json"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
)

// An accepted submission contains only the notes.
func FuzzNotes(f *testing.F) {
	for _, s := range []string{`{"notes":["a","b\n"]}`, `{"notes":[]}`, ` { "notes" : [ "\u00e9" ] } `, `{"notes":["a"],"notes":["b"]}`, `{"Notes":["a"]}`,
		`{"notes":["a"]}{}`, `{"notes":"a"}`, `{"notes":[null]}`, `{"notes":["a",]}`, `[]`, `{}`, "{\"notes\":[\"\xff\"]}", `{"notes":["\ud800"]}`} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		notes, err := ParseNotes(data)
		if err != nil {
			if fault.Code(err) != "json_form" {
				t.Errorf("code %q", fault.Code(err))
			}
			return
		}
		// The more lenient standard library must produce the same result.
		var in NotesJSON
		if err := json.Unmarshal(data, &in); err != nil {
			t.Fatalf("%q was accepted, but is not valid JSON: %v", data, err)
		}
		if len(in.Notes) != len(notes) {
			t.Fatalf("%q: got %d notes, want %d", data, len(notes), len(in.Notes))
		}
		for i := range notes {
			if in.Notes[i] != string(notes[i]) {
				t.Errorf("%q: note %d is %q, want %q", data, i, notes[i], in.Notes[i])
			}
		}
	})
}

// Terminal control sequences in a node's response are neutralised, but signed data is unchanged.
func TestControlSequencesAreRemoved(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ said, shown string }{
		{`{"error":"\u001b[2Jgone\b\r","\u009B":"` + "\u009b\u202e" + `"}`, `{"error":"      [2Jgone    ","      ":"     "}`},
		{"{\n  \"note\": \"milepost/record@v1\\n{\\\"a\\\":\\\"\\\\u001b é €\\\"}\\n\\n— \"}\n", ""},
		{`["a\tb"]`, `["a  b"]`},
		{"[\"\x7f\"]", `[" "]`},
		{"[\"é\u202e\"]", `["é   "]`},
		{"\xff{\x1b", ""}, // a tile
	} {
		data := []byte(c.said)
		if sanitiseJSON(data); string(data) != cmp.Or(c.shown, c.said) {
			t.Errorf("%q is shown as %q", c.said, data)
		}
	}
}
