package i18n

import (
	"embed"
	"fmt"
	"io/fs"
	"regexp"
	"sync"

	goi18n "github.com/nicksnyder/go-i18n/v2/i18n"
	"github.com/pelletier/go-toml/v2"
	"golang.org/x/text/language"
)

//go:embed catalogue/*.toml
var catalogueFiles embed.FS

// catalogue holds every translation, by message ID and language.
type catalogue map[string]map[Language]*goi18n.Message

// placeholder matches {name}, which is shorthand for go-i18n's {{.name}}.
var placeholder = regexp.MustCompile(`\{([A-Za-z]\w*)\}`)

func readCatalogue(files fs.FS) (catalogue, error) {
	paths, err := fs.Glob(files, "catalogue/*.toml")
	if err != nil {
		return nil, err
	}
	all := catalogue{}
	for _, path := range paths {
		data, err := fs.ReadFile(files, path)
		if err != nil {
			return nil, err
		}
		if err := all.add(data); err != nil {
			return nil, fmt.Errorf("read %s: %w", path, err)
		}
	}
	return all, nil
}

func (c catalogue) add(data []byte) error {
	var file map[string]map[Language]any
	if err := toml.Unmarshal(data, &file); err != nil {
		return err
	}
	for id, translations := range file {
		if c[id] != nil {
			return fmt.Errorf("message %s is also defined in another file", id)
		}
		c[id] = map[Language]*goi18n.Message{}
		for lang, source := range translations {
			if !lang.Supported() {
				return fmt.Errorf("message %s has the unknown language %q: put dotted IDs in quotes", id, lang)
			}
			message, err := goi18n.NewMessage(source)
			if err != nil {
				return fmt.Errorf("message %s in %s: %w", id, lang, err)
			}
			message.ID = id
			message.One = placeholder.ReplaceAllString(message.One, "{{.$1}}")
			message.Other = placeholder.ReplaceAllString(message.Other, "{{.$1}}")
			message.Many = message.Other // CLDR selects this form for whole millions in French and Italian.
			c[id][lang] = message
		}
	}
	return nil
}

// messages is parsed on first use, so that commands other than the desk start faster.
var messages = sync.OnceValue(func() catalogue {
	all, err := readCatalogue(catalogueFiles)
	if err != nil {
		panic(err) // The files are embedded and checked by this package's tests.
	}
	return all
})

var localizers = sync.OnceValue(func() map[Language]*goi18n.Localizer {
	all := map[Language]*goi18n.Localizer{}
	for _, lang := range Languages {
		tag := language.Make(string(lang))
		bundle := goi18n.NewBundle(tag)
		for _, translations := range messages() {
			if message := translations[lang]; message != nil {
				bundle.MustAddMessages(tag, message)
			}
		}
		all[lang] = goi18n.NewLocalizer(bundle)
	}
	return all
})

// Has reports whether the catalogue has a message with this ID. Use it when the ID is built from a code in a record,
// because such a code may have no translation.
func Has(id string) bool { return messages()[id] != nil }
