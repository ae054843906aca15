package app_test

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/app"
	"github.com/milepost-log/milepost/desk/internal/desktest"
	"github.com/milepost-log/milepost/node/embed"
)

// reverseProxy describes how to run a shipped configuration on loopback, from a directory with cert.pem and key.pem.
type reverseProxy struct {
	file    string   // in packaging/proxy
	args    []string // command line; the configuration is in the file "config"
	wrapper string   // global settings around the shipped text
	changes []string // pairs of text in the shipped file and its replacement for the test
}

var reverseProxies = map[string]reverseProxy{
	"nginx": {
		file: "nginx.conf",
		args: []string{"-p", ".", "-c", "config", "-e", "stderr"},
		wrapper: `daemon off; master_process off; pid pid; events {}
			http {
				access_log off; client_body_temp_path tmp; proxy_temp_path tmp;
				fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
				%s
			}`,
		changes: []string{"listen 443", "listen 127.0.0.1:PORT", "/etc/ssl/desk/", "", "desk.garage.example", "example.com"},
	},
	"caddy": {
		file:    "Caddyfile",
		args:    []string{"run", "--adapter", "caddyfile", "--config", "config"},
		wrapper: "{\nadmin off\nauto_https off\nocsp_stapling off\n}\n%s",
		changes: []string{"desk.garage.example {", "https://example.com:PORT {\nbind 127.0.0.1\ntls cert.pem key.pem"},
	},
}

// start runs the proxy in front of a desk, and returns a transport that sends every request to the proxy.
func (p reverseProxy) start(t *testing.T, program, deskAddress string) *http.Transport {
	config := readRepositoryFile(t, "packaging/proxy/"+p.file)
	if !strings.Contains(readRepositoryFile(t, "docs/guides/operator/desk-operations.md"), config) {
		t.Errorf("the manual does not show the current %s", p.file)
	}
	address, err := embed.FreeAddress()
	desktest.Must(t, err)
	_, port, _ := net.SplitHostPort(address)
	changes := append(p.changes, "PORT", port, "127.0.0.1:7490", deskAddress)
	for i := 0; i < len(changes); i += 2 {
		if !strings.Contains(config, changes[i]) {
			t.Fatalf("%s lacks %q, so the test cannot confine it to loopback", p.file, changes[i])
		}
		config = strings.ReplaceAll(config, changes[i], changes[i+1])
	}

	// This server is used only to obtain a certificate for example.com and a client that trusts the certificate.
	lender := httptest.NewTLSServer(nil)
	t.Cleanup(lender.Close)
	key, err := x509.MarshalPKCS8PrivateKey(lender.TLS.Certificates[0].PrivateKey)
	desktest.Must(t, err)
	dir := t.TempDir()
	for name, content := range map[string][]byte{
		"config":   fmt.Appendf(nil, p.wrapper, config),
		"cert.pem": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: lender.Certificate().Raw}),
		"key.pem":  pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}),
	} {
		desktest.Must(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	process := exec.CommandContext(t.Context(), program, p.args...)
	process.Dir, process.Env, process.Stderr = dir, []string{"HOME=" + dir}, t.Output()
	desktest.Must(t, process.Start())
	t.Cleanup(func() { process.Wait() })
	desktest.Eventually(t, func() error {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	return &http.Transport{
		TLSClientConfig: lender.Client().Transport.(*http.Transport).TLSClientConfig,
		DialContext:     func(context.Context, string, string) (net.Conn, error) { return net.Dial("tcp", address) },
	}
}

func TestBehindReverseProxy(t *testing.T) {
	t.Parallel()
	for name, proxy := range reverseProxies {
		t.Run(name, func(t *testing.T) {
			program, err := exec.LookPath(name)
			if err != nil || testing.Short() {
				t.Skipf("needs %s on the PATH, and no -short", name)
			}
			d := desktest.Start(t, func(cfg *app.Config) { cfg.URL = "HTTPS://Example.com:443/" })
			visitor := d.Visitor()
			visitor.Client.Transport = proxy.start(t, program, d.Address)
			visitor.Header.Set("Origin", "https://example.com")

			link, err := d.Auth.InviteAdministrator(t.Context())
			desktest.Must(t, err)
			ada := acceptInvitation(t, visitor, strings.TrimPrefix(link, "https://example.com"), "Ada")
			ada.Register()
			visit, invoice := ada.NewVisit(desktest.VIN(1), "84210"), desktest.PDF(strings.Repeat("x", 3<<20))
			id := ada.Attach(visit, invoice).WantStatus(http.StatusOK).HTML
			if got := ada.Get("/visit/" + visit.Get("id") + "/papers/" + id); !bytes.Equal([]byte(got.HTML), invoice) {
				t.Error("the upload changed in transit")
			}
			ada.SaveVisit(visit)

			ada.Client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
			header := ada.Post("/signout", nil).Header
			if !strings.Contains(header.Get("Set-Cookie"), "HttpOnly; Secure; SameSite=Strict") ||
				header.Get("Strict-Transport-Security") == "" {
				t.Errorf("headers behind an HTTPS proxy: %v", header)
			}
		})
	}
}
