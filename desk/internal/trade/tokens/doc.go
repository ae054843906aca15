// Package tokens issues the bearer tokens of the desk's JSON API.
//
// A token acts as the account that created it, but only within the token's scopes. It works only on the site to
// which the account belongs: the staff site or the portal. The account is loaded again for every request, so a token
// never has more rights than its owner currently has. Only a hash of the token is stored. A token expires after a
// year. It also stops working when it is revoked, or when the account is reset or closed.
package tokens
