// Package page writes the evidence report on a proof file, as an HTML page for courts and insurers, in English,
// French, German or Italian. The catalogues in messages/ hold its text.
//
// The page has no script and loads no external resource. Text taken from records or from file names cannot become
// markup or change the direction of surrounding text. The same input always produces the same bytes. If a file does
// not verify, the page shows none of its history. Every fact comes from the verifier's report.
package page
