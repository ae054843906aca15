// Package api serves the JSON endpoints that features declare, and issues their bearer tokens.
//
// A request is authenticated only by its token, and session cookies are ignored. Request bodies are limited in size,
// are read only after authentication, and must not have unknown fields. The routes and the OpenAPI description are
// generated from the same declarations, so they cannot diverge.
//
// A token acts as the account that created it, but only within the token's scopes, and only on that account's site.
// The account is loaded again for every request, so a token never has more rights than its owner currently has. Only
// a hash of the token is stored. A token expires after a year. It also stops working when it is revoked, or when the
// account is reset or closed.
package api
