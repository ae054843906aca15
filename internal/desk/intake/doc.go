// Package intake receives the forms that lead to signed records. It stores their text and files as a draft before
// anything is validated, so no input is lost to a mistake, a refusal, an outage or a second tab.
//
// It recognises a repeated request, and turns an edit of an already submitted form into a new draft. The calling
// service authorises the user, interprets the values and commits the records through package submit.
package intake
