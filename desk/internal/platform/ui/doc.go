// Package ui is the HTTP framework of the desk's server-rendered pages: routing, sessions, layout and components.
//
// Every route must either require a permission or be declared public. Before the handler runs, the server checks the
// permission. If the path has a {vin}, the server also checks that the vehicle is in the user's scope. Services
// repeat these checks. Every response has a strict Content Security Policy, cross-origin form posts are refused,
// pages are never cached, and request bodies are limited in size. A slow upload succeeds as long as it makes
// progress.
//
// The package assumes that it is reached over HTTPS or on loopback. It ignores all X-Forwarded headers. Everything
// except passkeys works without JavaScript. The files in static/ are concatenated in name order into /desk.css and
// /desk.js.
package ui
