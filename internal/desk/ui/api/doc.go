// Package api serves the desk's JSON API for catalogues, stock and orders, on the staff site and the portal.
//
// A request is identified only by its bearer token; a session cookie grants nothing. Bodies are limited in size, are
// read only after authentication, and may not have unknown fields. The routes and the OpenAPI description come from
// one table, so they cannot diverge.
package api
