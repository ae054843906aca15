// Package api serves the desk's JSON API for catalogues, stock and orders, on the staff site and the portal.
// The staff site also accepts the facts and consents of business functions.
//
// A request is authenticated only by its bearer token, and session cookies are ignored. Request bodies are limited
// in size, are read only after authentication, and must not have unknown fields. The routes and the OpenAPI
// description are generated from one table, so they cannot diverge.
package api
