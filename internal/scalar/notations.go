package scalar

import "strings"

// timeRewrites convert regional notations to a date followed by h:mm[:ss] and an offset. They are applied in order.
var timeRewrites = []struct {
	pattern     *pattern
	replacement string
}{
	{&pattern{expr: `[\s\x{a0}\x{202f}]+`}, " "},
	{&pattern{expr: `^'`}, ""}, // a spreadsheet's marker for text
	{&pattern{expr: `^(?i:(mon|tues?|wed(nes)?|thu(rs?)?|fri|sat(ur)?|sun)(day)?|mo|di|mi|do|fr|sa|so|` +
		`(mon|diens|donners|frei|sams|sonn)tag|mittwoch|(lun|mar|mercre|jeu|vendre|same)di|dimanche)\.?,? `}, ""},
	{&pattern{expr: `^(\d{4}) ?[年년] ?(\d\d?) ?[月월] ?(\d\d?) ?[日일] ?`}, "$1-$2-$3 "},
	{&pattern{expr: `^(\d+) ?([./-]) ?(\d+) ?([./-]) ?(\d+)( ?[rг]\.)?`}, "$1$2$3$4$5"},     // 14. 3. 2024
	{&pattern{expr: `^(\d{4}):(\d\d):(\d\d) `}, "$1-$2-$3 "},                                // EXIF
	{&pattern{expr: `^((?:19|20)\d{6})[T _]?(\d\d)(\d\d)(\d\d)($|[Z+-])`}, "$1 $2:$3:$4$5"}, // 20240314T101500Z
	{&pattern{expr: ` (at|um|à|às|om|alle|kl\.?|klo|-) (\d\d?[:.h]\d\d)`}, " $2"},           // at 10:15
	{&pattern{expr: ` ?(Uhr|uur|hrs)$`}, ""},                                                // 10:15 Uhr
	{&pattern{expr: `^(.{6,}) (\d\d?)\.(\d\d)\.(\d\d)$`}, "$1 $2:$3:$4"},                    // 10.15.30
	{&pattern{expr: `^(.{6,}) (\d\d?)[.h](\d\d)$`}, "$1 $2:$3"},                             // 10.15, 10h15
	{&pattern{expr: `(:\d\d:\d\d),(\d)`}, "$1.$2"},                                          // 10:15:30,250
	{&pattern{expr: `(:\d\d.*[+-]\d\d:?\d\d) ?(\([\w ]+\)|\[[\w/]+\]|[A-Z]{3,5})$`}, "$1"},  // +0100 (CET)
	{&pattern{expr: `(?:UTC|GMT) ?([+-])(\d)(:\d\d)?$`}, "${1}0$2$3"},                       // GMT+1
	{&pattern{expr: `(?:UTC|GMT) ?([+-])`}, "$1"},                                           // GMT+01:00
	{&pattern{expr: `^([A-Za-z]{3} \d\d?) (\d\d:\d\d:\d\d(?: \S+)?) (\d{4})$`}, "$1 $3 $2"}, // date(1)
	{&pattern{expr: ` ?\(?(?i:UTC|GMT)\)?$`}, " Z"},
}

// plainTime matches the common notations, which need no rewriting.
var plainTime = pattern{expr: `^\d+[./-]\d+[./-]\d+([T ]\d+:[\d:.+-]+(Z| [AP]M)?)?$`}

// NormaliseTime rewrites a regional notation of a date, with or without a time of day, in a plain form.
func NormaliseTime(s string) string {
	if plainTime.regexp().MatchString(s) {
		return s
	}
	for _, r := range timeRewrites {
		s = r.pattern.regexp().ReplaceAllString(s, r.replacement)
	}
	return strings.TrimSpace(s)
}
