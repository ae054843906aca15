package api

import (
	"net/url"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
)

func TestInvalidPagesAreRejected(t *testing.T) {
	cursor := func(origin, list string) string {
		p, _ := parsePage(nil, origin, list, 1)
		return p.cursor("42")
	}
	for _, tc := range []struct{ name, value, code string }{
		{"after", cursor("previous log", "changes"), "cursor_foreign"},
		{"after", cursor("log", "cases"), "request_form"},
		{"after", "42", "request_form"},
		{"limit", "0", "request_form"},
		{"limit", "1001", "request_form"},
		{"limit", "ten", "request_form"},
	} {
		if _, err := parsePage(url.Values{tc.name: {tc.value}}, "log", "changes", 1); fault.Code(err) != tc.code {
			t.Errorf("%s=%s: got %v, want %s", tc.name, tc.value, err, tc.code)
		}
	}
}

func FuzzParsePage(f *testing.F) {
	first, _ := parsePage(nil, "log", "changes", 1)
	f.Add(first.cursor("a key"), "10")
	f.Fuzz(func(t *testing.T, after, limit string) {
		p, err := parsePage(url.Values{"after": {after}, "limit": {limit}}, "log", "changes", 1)
		if err != nil || after == "" {
			return
		}
		again, err := parsePage(url.Values{"after": {p.cursor(p.after)}, "limit": {limit}}, "log", "changes", 1)
		if err != nil || again != p || p.limit < 1 || p.limit > client.MaxPage {
			t.Errorf("%+v does not survive a round trip: %+v, %v", p, again, err)
		}
	})
}
