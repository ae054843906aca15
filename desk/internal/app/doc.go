// Package desk assembles the desk, the web application in which one member's staff check vehicles in, read their
// histories and handle cases. It contains only wiring and the end-to-end tests.
//
// Imports run in one direction, and no service receives the whole desk:
//
//	pages           ui, ui/account, ui/staff
//	services        visits, casework, vehicles, customers, auth, status
//	infrastructure  store, jobs, audit, submit, attachments, drafts, readmodel, search, logclient, authz, i18n
//
// Work that a page reports as saved is on disk, and reaches the log exactly once or is listed as refused. Every route
// and service denies access unless a permission grants it. The desk starts and accepts visits while the log is down.
//
// All state is in one encrypted database. Anyone who has both that file and the member's desk key can read it and
// sign as any account. Only one process may use a data directory at a time.
package app
