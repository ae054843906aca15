package ui

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/milepost-log/milepost/certs/fault"
)

var origins = map[string]string{ // an empty result means that the input is refused
	" HTTPS://Desk.Garage.Example:443/ ": "https://desk.garage.example",
	"https://desk.example.:08443":        "https://desk.example:8443",
	"https://müller.example":             "https://xn--mller-kva.example",
	"http://localhost:80":                "http://localhost",
	"http://[0:0::1]:7490":               "http://[::1]:7490",
	"localhost":                          "",
	"https://":                           "",
	"ftp://desk.example":                 "",
	"https://desk.example/desk":          "",
	"https://desk.example?a=b":           "",
	"https://user@desk.example":          "",
	"https://desk.example:70000":         "",
}

func TestParseOrigin(t *testing.T) {
	for input, want := range origins {
		got, err := ParseOrigin(input)
		if want == "" && fault.Code(err) != "usage" || want != "" && (err != nil || got.String() != want) {
			t.Errorf("ParseOrigin(%q) = %v, %v; want %q", input, got, err, want)
		}
	}
}

func FuzzParseOrigin(f *testing.F) {
	for input := range origins {
		f.Add(input)
	}
	f.Fuzz(func(t *testing.T, input string) {
		if origin, err := ParseOrigin(input); err == nil {
			if err := http.NewCrossOriginProtection().AddTrustedOrigin(origin.String()); err != nil {
				t.Errorf("%q became an invalid origin: %v", input, err)
			}
		}
	})
}

func FuzzLocalPath(f *testing.F) {
	for _, target := range []string{"/cars?q=1", "//other.example", "https://other.example", "/\t/other.example"} {
		f.Add(target)
	}
	base := &url.URL{Scheme: "https", Host: "desk.example"}
	f.Fuzz(func(t *testing.T, target string) {
		if resolved, err := base.Parse(LocalPath(target)); err != nil || resolved.Host != base.Host {
			t.Errorf("%q leads to %v: %v", target, resolved, err)
		}
	})
}
