// Package account holds the pages for signing in, managing one's own credentials and administering the desk.
//
// Handlers leave every decision to the auth and status services. Redirect targets taken from a request are limited to
// this site, and an invitation's link is shown once, when it is created.
package account
