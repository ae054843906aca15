package locale

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// List joins the non-empty items with commas.
func List(items ...string) string { return strings.Join(NonEmpty(items...), ", ") }

// Clauses joins the non-empty phrases with semicolons.
func (l Language) Clauses(phrases ...string) string {
	return strings.Join(NonEmpty(phrases...), l.T("phrase.clauses", "first", "", "last", ""))
}

// And joins items as "a, b and c".
func (l Language) And(items ...string) string {
	if last := len(items) - 1; last > 0 {
		return l.T("phrase.and", "first", List(items[:last]...), "last", items[last])
	}
	return List(items...)
}

// Labelled returns "label: text", or the label alone if the text is empty.
func (l Language) Labelled(label, text string) string {
	if text == "" {
		return label
	}
	return l.T("phrase.labelled", "label", label, "text", text)
}

// Remarked returns "text (remark)", or whichever of the two is not empty.
func (l Language) Remarked(text, remark string) string {
	if text == "" || remark == "" {
		return text + remark
	}
	return l.T("phrase.remark", "text", text, "remark", remark)
}

// Codes lists the codes of a set, as described for Code.
func (l Language) Codes(set string, codes []string) string {
	words := make([]string, len(codes))
	for i, code := range codes {
		words[i] = l.Code(set, code)
	}
	return List(words...)
}

// NonEmpty returns the phrases that are not empty, or nil.
func NonEmpty(phrases ...string) []string {
	if phrases = slices.DeleteFunc(slices.Clone(phrases), func(s string) bool { return s == "" }); len(phrases) > 0 {
		return phrases
	}
	return nil
}

// Capitalise capitalises a phrase, unless its first word is a name or code such as "dealer.example" or "eCall".
func Capitalise(phrase string) string {
	word, _, _ := strings.Cut(strings.ReplaceAll(phrase, "\u00a0", " "), " ")
	isName := func(r rune) bool { return !unicode.IsLower(r) && r != '-' && r != '’' }
	if word == "" || strings.ContainsFunc(strings.TrimRight(word, ",;:."), isName) {
		return phrase
	}
	first, size := utf8.DecodeRuneInString(phrase)
	return string(unicode.ToUpper(first)) + phrase[size:]
}

// NextService states a workshop's advice on the next service. The day has the form YYYY-MM-DD. Either limit may be
// zero, and the result is empty if both are.
func (l Language) NextService(day string, distance Distance) string {
	switch {
	case day == "" && distance.Value == 0:
		return ""
	case day == "":
		return l.T("visit.next.distance", "distance", distance.Format(l))
	case distance.Value == 0:
		return l.T("visit.next.date", "date", l.Day(day))
	}
	return l.T("visit.next", "date", l.Day(day), "distance", distance.Format(l))
}
