package locale

import (
	"slices"
	"strings"
)

// Language is the ISO 639-1 code of a supported language.
type Language string

// English is the default language.
const English Language = "en"

// Languages lists the supported languages.
var Languages = []Language{English, "fr", "de", "it"}

// Parse returns the language of a tag such as "de" or "de-CH". It returns English and false for an unsupported tag.
func Parse(tag string) (Language, bool) {
	code, _, _ := strings.Cut(strings.ToLower(tag), "-")
	if Language(code).Supported() {
		return Language(code), true
	}
	return English, false
}

// Supported reports whether the language is one of Languages.
func (l Language) Supported() bool { return slices.Contains(Languages, l) }

// Name returns the native name of the language, such as "Deutsch".
func (l Language) Name() string { return l.T("page.language_name") }

// Value is a message argument.
type Value interface {
	Format(Language) string
}

// Args holds arguments by placeholder name. A Number named "count" also selects the plural form.
type Args map[string]Value

// Message is a catalogue ID with its arguments. It can be an argument of another message.
type Message struct {
	ID   string
	Args Args
}

// Text formats a message.
func (l Language) Text(id string, args Args) string { return Message{id, args}.Format(l) }

// T formats a message whose arguments are already text. The pairs alternate between names and values.
func (l Language) T(id string, pairs ...string) string { return l.Text(id, verbatim(pairs)) }

// Plural is like T, and adds the argument "count", which selects the plural form.
func (l Language) Plural(id string, count int64, pairs ...string) string {
	args := verbatim(pairs)
	args["count"] = Number(count)
	return l.Text(id, args)
}

func verbatim(pairs []string) Args {
	args := Args{}
	for i := 0; i+1 < len(pairs); i += 2 {
		args[pairs[i]] = Verbatim(pairs[i+1])
	}
	return args
}

// Code returns the message SET.CODE. A code that has no message, because an author chose it or a later version added
// it, is shown with spaces instead of underscores.
func (l Language) Code(set, code string) string {
	if id := set + "." + code; Has(id) {
		return l.Text(id, nil)
	}
	return strings.ReplaceAll(code, "_", " ")
}

// Format returns the message in a language. An unknown ID or a missing argument appears in braces.
func (m Message) Format(l Language) string {
	var out strings.Builder
	rest := m.template(l)
	for {
		literal, placeholder, found := strings.Cut(rest, "{")
		out.WriteString(literal)
		if !found {
			return out.String()
		}
		var name string
		name, rest, _ = strings.Cut(placeholder, "}")
		text := "{" + name + "}"
		if v := m.Args[name]; v != nil {
			text = v.Format(l)
		}
		if rest == "." { // avoid a second full stop after a name such as "Motors Inc."
			text = strings.TrimSuffix(text, ".")
		}
		out.WriteString(text)
	}
}

// template returns the message's text, using the variant "ID.one" if the count is singular in the language.
func (m Message) template(l Language) string {
	messages := l.catalogue()
	if n, ok := m.Args["count"].(Number); ok && (n == 1 || n == 0 && l == "fr") && messages[m.ID+".one"] != "" {
		return messages[m.ID+".one"]
	}
	if text, ok := messages[m.ID]; ok {
		return text
	}
	return "{" + m.ID + "}"
}
