// Package monitor adds a readiness endpoint and Prometheus metrics to a web server.
//
// The readiness endpoint is public, so it reveals only an error code and runs its check at most once a second.
// Metrics have no authentication and must be served on loopback. Their labels never contain a URL path, so they
// cannot leak a VIN or secret.
package monitor
