package main

import (
	"bytes"
	"cmp"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault/codes"
)

// `milepost explain` describes every error code and every current or former log message. Its output contains no
// Markdown links, and it suggests a correction for a misspelt code.
func TestExplain(t *testing.T) {
	t.Parallel()
	explain := func(args ...string) (int, string, string) {
		var out, errs bytes.Buffer
		status := run(append([]string{"milepost", "explain"}, args...), nil, &out, &errs)
		return status, out.String(), errs.String()
	}
	_, all, _ := explain()
	for _, s := range append(codes.Sections(), codes.Warnings()) {
		for _, c := range s.Codes {
			status, out, _ := explain("[" + c.Name + "]")
			if status != exitDone || !strings.HasPrefix(out, c.Name+": ") || strings.Contains(out, "](") {
				t.Errorf("explain %s exited with %d: %s", c.Name, status, out)
			}
			if !strings.Contains(all, "  "+c.Name+" ") {
				t.Errorf("the list lacks %s", c.Name)
			}
		}
	}
	for _, m := range logMessages {
		for _, line := range []string{m.text, cmp.Or(m.former, m.text)} {
			status, out, _ := explain(line)
			if status != exitDone || out != plain(m.advice)+"\n" || strings.Contains(out, "](") {
				t.Errorf("explain %q exited with %d: %s", line, status, out)
			}
		}
	}
	for wrong, hint := range map[string]string{"no_leaders": "did you mean no_leader?", "Key_From": "did you mean key_form?", "xyzzy": "milepost explain lists all"} {
		if status, _, errs := explain(wrong); status != exitFailed || !strings.Contains(errs, hint) {
			t.Errorf("explain %s exited with %d, want the hint %q: %s", wrong, status, hint, errs)
		}
	}
}
