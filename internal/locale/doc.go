// Package locale formats verdicts, records and reports in English, French, German and Italian.
//
// A message is a whole sentence with named arguments. Numbers, distances and dates are formatted for the language.
// Arguments are inserted once and never interpreted, so text from a record cannot act as a placeholder. The result is
// plain text; callers escape it for HTML.
//
// The package depends on the standard library only, because it is compiled into the WebAssembly checker that phones
// download. The catalogues messages/TOPIC/LANGUAGE.txt have one "id = text" line per message, and all topics share one
// set of IDs. Text that the checker does not need belongs to the package that uses it; see Register. Tests require every
// language to have the same IDs and placeholders. French, German and Italian are model-translated.
package locale
