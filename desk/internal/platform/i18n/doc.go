// Package i18n holds the desk's message catalogue in English, French, German and Italian. Package locale, which the
// checker also uses, supplies the languages, the formats of numbers and dates, and the descriptions of records.
//
// Services return a [Message], which is an ID with named arguments. A [Printer] turns it into text when a page is
// rendered, so no code depends on the wording. Arguments are inserted as plain text and never interpreted.
//
// The messages of the page components and roles are in catalogue/. Each feature adds its own files through [Load]. A
// file has all languages side by side:
//
//	["visit.queued"]
//	en.one = "{count} record is queued for {vehicle}."
//	en.other = "{count} records are queued for {vehicle}."
//	fr.one = ...
//
// The argument named count selects the CLDR plural form. A message without plural forms is a plain string. Tests fail
// if a translation is missing, if its placeholders differ from the English ones, or if the source uses an unknown ID.
// The French, German and Italian texts are model-translated.
package i18n
