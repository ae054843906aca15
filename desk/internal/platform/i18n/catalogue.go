package i18n

import (
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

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

// translator is an immutable set of messages.
type translator struct {
	messages   catalogue
	localizers func() map[Language]*goi18n.Localizer
}

var (
	current atomic.Pointer[translator] // nil until first use, so that commands other than the desk start faster

	loading sync.Mutex
	loaded  = map[string]bool{} // the content of the files in current; guarded by loading
)

// Load adds the messages in the *.toml files of the sources, at any depth, for the whole process. It skips files that
// are loaded already. After an error, the messages are unchanged.
func Load(sources ...fs.FS) error {
	loading.Lock()
	defer loading.Unlock()
	all, added := catalogue{}, map[string]bool{}
	if previous := current.Load(); previous != nil {
		all = maps.Clone(previous.messages)
	}
	for _, source := range append([]fs.FS{catalogueFiles}, sources...) {
		err := fs.WalkDir(source, ".", func(file string, _ fs.DirEntry, err error) error {
			if err != nil || path.Ext(file) != ".toml" {
				return err
			}
			data, err := fs.ReadFile(source, file)
			if err == nil && !loaded[string(data)] && !added[string(data)] {
				added[string(data)], err = true, all.add(data)
			}
			if err != nil {
				return fmt.Errorf("read the messages in %s: %w", file, err)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	if len(added) > 0 {
		maps.Copy(loaded, added)
		current.Store(&translator{messages: all, localizers: sync.OnceValue(all.localizers)})
	}
	return nil
}

// active returns the messages that are loaded. They include at least this package's own.
func active() *translator {
	if current.Load() == nil {
		if err := Load(); err != nil {
			panic(err) // The files are embedded and checked by this package's tests.
		}
	}
	return current.Load()
}

func (c catalogue) localizers() map[Language]*goi18n.Localizer {
	all := map[Language]*goi18n.Localizer{}
	for _, lang := range Languages {
		tag := language.Make(string(lang))
		bundle := goi18n.NewBundle(tag)
		for _, translations := range c {
			if message := translations[lang]; message != nil {
				bundle.MustAddMessages(tag, message)
			}
		}
		all[lang] = goi18n.NewLocalizer(bundle)
	}
	return all
}

// Has reports whether the catalogue has a message with this ID. Use it when the ID is built from a code in a record,
// because such a code may have no translation.
func Has(id string) bool { return active().messages[id] != nil }

// IDs lists the messages that are loaded.
func IDs() []string { return slices.Collect(maps.Keys(active().messages)) }

// Templates returns a message as its file defines it: the singular, if there is one, and then the general form. Tests
// use it to recognise the message on a page. It returns nil if the ID is unknown.
func Templates(id string, lang Language) (forms []string) {
	message := active().messages[id][lang]
	if message == nil {
		return nil
	}
	for _, form := range []string{message.One, message.Other} {
		if form != "" {
			forms = append(forms, strings.NewReplacer("{{.", "{", "}}", "}").Replace(form))
		}
	}
	return forms
}
