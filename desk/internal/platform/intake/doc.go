// Package intake receives the forms from which signed records are created. It stores their text and files as a draft
// before anything is validated. Input is therefore not lost after a validation error, a rejection by the log, an
// outage or an edit in a second tab.
//
// The package recognises a repeated request. If a user edits a form that has already been submitted, the edit
// becomes a new draft. The calling service authorises the user, interprets the values and commits the records
// through package submit.
package intake
