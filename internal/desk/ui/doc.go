// Package ui is the HTTP framework of the desk's server-rendered pages: routing, sessions, layout and components.
//
// Every route either is declared public or names a permission. The server checks that permission, and the scope of a
// {vin} in the path, before the handler runs; services check again. Every response has a strict Content Security
// Policy, cross-origin form posts are refused, pages are never cached, and request bodies are limited in size. A slow
// upload succeeds as long as it makes progress.
//
// The package assumes that it is reached over HTTPS or on loopback. It trusts no X-Forwarded header. Pages work without
// JavaScript, except for passkeys. The files in static/ are concatenated in name order into /desk.css and /desk.js.
package ui
