// Package tokens issues the bearer tokens of the desk's JSON API.
//
// A token acts as the account that created it, within its scopes, and only on that account's site. The account is read
// again for every request, so a token never has more rights than its owner has now. Only a hash of the token is stored.
// A token ends when it is revoked, after a year, or when package auth resets or closes the account.
package tokens
