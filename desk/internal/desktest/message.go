package desktest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/locale"
)

// A reference is written ⟪ID¦name¦value…⟫, and the result of Verbatim ⟪¦text⟫. References nest.
const openMark, fieldMark, closeMark = "⟪", "¦", "⟫"

// localePrefix selects the catalogue of package locale, whose IDs overlap with the desk's.
const localePrefix = "locale:"

// Msg returns a reference to a message, for use in any text that a test expects. It matches the message in the page's
// language. The pairs are alternating names and values of arguments, as the page prints them, and may be references
// themselves. An omitted argument matches anything. An ID of package locale needs the prefix "locale:".
func Msg(id string, pairs ...string) string {
	return openMark + strings.Join(append([]string{id}, pairs...), fieldMark) + closeMark
}

// Verbatim marks a text as a value although the catalogue has the same words, such as work that a user typed.
func Verbatim(text string) string { return Msg("", text) }

// cutReference splits a text around its first reference, and returns the reference's fields.
func cutReference(text string) (before string, fields []string, after string) {
	before, rest, _ := strings.Cut(text, openMark)
	depth, start := 0, 0
	for i, r := range rest {
		switch mark := string(r); {
		case mark == openMark:
			depth++
		case mark == closeMark && depth > 0:
			depth--
		case mark == closeMark:
			return before, append(fields, rest[start:i]), rest[i+len(mark):]
		case mark == fieldMark && depth == 0:
			fields, start = append(fields, rest[start:i]), i+len(mark)
		}
	}
	return text, nil, ""
}

// expression translates an expected text into a regular expression for the lines of a page.
func expression(text string, lang i18n.Language) (string, error) {
	literal, fields, rest := cutReference(text)
	if err := checkValue(literal, lang); err != nil || fields == nil {
		return quote(literal), err
	}
	following, err := expression(rest, lang)
	if err != nil {
		return "", err
	}
	if fields[0] == "" {
		return quote(literal) + quote(fields[1]) + following, nil
	}
	message, err := messageExpression(fields[0], fields[1:], lang)
	return quote(literal) + message + following, err
}

var (
	whiteSpace  = regexp.MustCompile(`[\s\pZ]+`)
	placeholder = regexp.MustCompile(`\{(\w+)\}`)
	substance   = regexp.MustCompile(`[\pL\d]`)
)

// quote matches a literal text. A space also matches the boundary between two elements.
func quote(text string) string {
	return whiteSpace.ReplaceAllLiteralString(regexp.QuoteMeta(text), `\s`)
}

func messageExpression(id string, pairs []string, lang i18n.Language) (string, error) {
	forms := templates(id, lang)
	if len(forms) == 0 || len(pairs)%2 != 0 {
		return "", fmt.Errorf("the message %s is unknown, or an argument has no value", id)
	}
	args := map[string]string{}
	for pair := range slices.Chunk(pairs, 2) {
		name, value := pair[0], pair[1]
		if !strings.Contains(strings.Join(forms, ""), "{"+name+"}") {
			return "", fmt.Errorf("the message %s has no argument %s", id, name)
		}
		var err error
		if args[name], err = expression(value, lang); err != nil {
			return "", err
		}
	}
	switch count, given := args["count"]; {
	case count == "1", count == "0" && lang == i18n.French:
		forms = forms[:1]
	case given:
		forms = forms[len(forms)-1:]
	}
	var alternatives []string
	for _, form := range forms {
		if len(args) == 0 && !substance.MatchString(placeholder.ReplaceAllString(form, "")) {
			return "", fmt.Errorf("the message %s has no words of its own, so specify an argument", id)
		}
		alternatives = append(alternatives, fill(form, args))
	}
	if strings.HasPrefix(id, localePrefix) && unicode.IsLower([]rune(forms[0])[0]) { // pages capitalise such phrases
		return "(?i:" + strings.Join(alternatives, "|") + ")", nil
	}
	return "(?:" + strings.Join(alternatives, "|") + ")", nil
}

// fill replaces a template's placeholders with expressions. An omitted argument cannot extend beyond its element.
func fill(template string, args map[string]string) string {
	var out strings.Builder
	names := placeholder.FindAllStringSubmatch(template, -1)
	for i, words := range placeholder.Split(template, -1) {
		if out.WriteString(quote(words)); i == len(names) {
			break
		}
		if value, given := args[names[i][1]]; given {
			out.WriteString(value)
		} else {
			out.WriteString(`.*`)
		}
	}
	return out.String()
}

// templates returns the plural forms of a message, the singular first, or nil if the ID is unknown.
func templates(id string, lang i18n.Language) []string {
	id, isLocale := strings.CutPrefix(id, localePrefix)
	if !isLocale {
		return i18n.Templates(id, lang)
	}
	all := locale.Language(lang).Section("")
	return slices.DeleteFunc([]string{all[id+".one"], all[id]}, func(form string) bool { return form == "" })
}
