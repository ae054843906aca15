package webhooks

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"net/url"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
)

func allow(t testing.TB, entries ...string) AllowList {
	t.Helper()
	list, err := ParseAllowList(entries)
	must(t, err)
	return list
}

func TestInvalidAllowListEntriesAreRefused(t *testing.T) {
	for _, entry := range []string{
		"", "crm.example", "http://crm.example", "https://*.example", "https://crm.example/hooks", "ftp://crm.example",
		"https://user@crm.example", "https://crm.example:70000", "10.0.0.0/33",
	} {
		if _, err := ParseAllowList([]string{entry}); fault.Code(err) != "usage" {
			t.Errorf("%q: %v", entry, err)
		}
	}
}

func FuzzAllowsURL(f *testing.F) {
	list := allow(f, "https://crm.example")
	for text, want := range map[string]bool{
		"https://crm.example/hooks?a=b": true, "https://CRM.example:443": true,
		"http://crm.example": false, "https://crm.example:8443": false, "https://crm.example.other.example": false,
		"https://crm.example@other.example": false, "https://other.example/crm.example": false, "//crm.example": false,
	} {
		if list.allowsURL(text) != want {
			f.Errorf("allowsURL(%q) is not %t", text, want)
		}
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if (AllowList{}).allowsURL(text) {
			t.Error("the empty list allows the URL")
		}
		u, _ := url.Parse(text)
		if list.allowsURL(text) && (u.Scheme != "https" || !strings.EqualFold(u.Hostname(), "crm.example")) {
			t.Error("the list allows another origin")
		}
	})
}

// The resolver and the dialer are replaced, so this test opens no socket.
func TestResolvedAddressIsCheckedBeforeConnecting(t *testing.T) {
	for _, test := range []struct{ address, resolvesTo, want string }{
		{"crm.example:443", "203.0.113.7", "203.0.113.7:443"},
		{"crm.example:443", "10.1.2.3", "10.1.2.3:443"},
		{"crm.example:443", "127.0.0.1 203.0.113.7", "203.0.113.7:443"},
		{"crm.example:443", "10.2.0.1 127.0.0.1 ::1 ::ffff:127.0.0.1 fe80::7 fd12::7 100.64.0.7 0.0.0.0", ""},
		{"crm.example:443", "64:ff9b::a02:1", ""},
		{"crm.example:444", "203.0.113.7", ""},
		{"other.example:443", "203.0.113.7", ""},
		{"10.1.2.3:443", "", ""},
	} {
		var dialled string
		dialer := guardedDialer{
			list: allow(t, "https://crm.example", "10.1.0.0/16"),
			lookup: func(context.Context, string, string) (addresses []netip.Addr, _ error) {
				for text := range strings.FieldsSeq(test.resolvesTo) {
					addresses = append(addresses, netip.MustParseAddr(text))
				}
				return addresses, nil
			},
			connect: func(_ context.Context, _, address string) (net.Conn, error) {
				dialled = address
				return nil, nil
			},
		}
		_, err := dialer.dial(t.Context(), "tcp", test.address)
		if dialled != test.want || errors.Is(err, errNotAllowed) != (test.want == "") {
			t.Errorf("%+v: dialled %q, error %v", test, dialled, err)
		}
	}
}
