package web

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/crypto/acme"
	"golang.org/x/crypto/acme/autocert"

	"github.com/milepost-log/milepost/certs/fault"
)

// Serve serves the site until ctx ends, then lets requests in progress finish. A nil config selects plain HTTP.
func (s *Site) Serve(ctx context.Context, l net.Listener, secure *tls.Config) error {
	return Serve(ctx, l, secure, s.Handler())
}

// Serve is like Site.Serve, but serves the given handler.
func Serve(ctx context.Context, l net.Listener, secure *tls.Config, handler http.Handler) error {
	server := &http.Server{
		Handler: handler, TLSConfig: secure, MaxHeaderBytes: 16 << 10,
		ReadHeaderTimeout: 10 * time.Second, ReadTimeout: 30 * time.Second, IdleTimeout: 2 * time.Minute,
		WriteTimeout: 10 * time.Minute, // allows a large file on a slow connection
	}
	ended := make(chan struct{})
	context.AfterFunc(ctx, func() {
		defer close(ended)
		wait, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
		defer cancel()
		if server.Shutdown(wait) != nil {
			server.Close()
		}
	})
	run := server.Serve
	if secure != nil {
		run = func(l net.Listener) error { return server.ServeTLS(l, "", "") }
	}
	if err := run(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	<-ended
	return nil
}

// CertFiles returns a TLS configuration that reloads the certificate files when they change, so that renewal needs
// no restart.
func CertFiles(certFile, keyFile string) (*tls.Config, error) {
	var mu sync.Mutex
	var now *tls.Certificate
	var read time.Time
	get := func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		mu.Lock()
		defer mu.Unlock()
		info, err := os.Stat(certFile)
		if now != nil && (err != nil || info.ModTime().Equal(read)) {
			return now, nil
		}
		c, err := tls.LoadX509KeyPair(certFile, keyFile)
		if err != nil && now != nil {
			return now, nil // use the previous certificate, because the files may be in the middle of a renewal
		}
		if err != nil {
			return nil, fault.New("tls_cert", certFile, "cannot load the certificate and its key").Because(err)
		}
		now, read = &c, info.ModTime()
		return now, nil
	}
	if _, err := get(nil); err != nil {
		return nil, err
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: get}, nil
}

// Automatic returns a TLS configuration that obtains a domain's certificates by ACME (RFC 8555). An empty directory
// URL selects Let's Encrypt. The handler is for port 80: it responds to challenges and redirects other requests to
// HTTPS.
func (s *Site) Automatic(domain, directory string) (*tls.Config, http.Handler) {
	m := &autocert.Manager{
		Prompt: autocert.AcceptTOS, HostPolicy: autocert.HostWhitelist(domain), Cache: autocert.DirCache(filepath.Join(s.cfg.Dir, "acme")),
		Client: &acme.Client{DirectoryURL: cmp.Or(directory, autocert.DefaultACMEDirectory), UserAgent: "milepost"},
	}
	secure := m.TLSConfig()
	secure.MinVersion = tls.VersionTLS12
	return secure, m.HTTPHandler(nil)
}

// ServeRedirect serves the handler from Automatic over plain HTTP.
func ServeRedirect(ctx context.Context, l net.Listener, handler http.Handler) error {
	return Serve(ctx, l, nil, handler)
}
