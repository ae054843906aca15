package locale

import (
	"embed"
	"io/fs"
	"strings"
	"sync"
)

//go:embed messages
var builtIn embed.FS

// sources holds the built-in catalogues and those added by Register.
var sources = []fs.FS{builtIn}

// Register adds the catalogues messages/TOPIC/LANGUAGE.txt of another package, so that programs that do not import
// that package do not carry its text. Only init functions may call it.
func Register(files fs.FS) { sources, catalogues = append(sources, files), unloaded() }

// catalogues loads each language on first use.
var catalogues = unloaded()

func unloaded() map[Language]func() map[string]string {
	all := map[Language]func() map[string]string{}
	for _, l := range Languages {
		all[l] = sync.OnceValue(l.load)
	}
	return all
}

// catalogue returns the language's messages by ID. An unsupported language has none.
func (l Language) catalogue() map[string]string {
	if load := catalogues[l]; load != nil {
		return load()
	}
	return nil
}

// load reads every topic. The files are embedded, so an unreadable file or a repeated ID is a programming error.
func (l Language) load() map[string]string {
	messages := map[string]string{}
	for _, files := range sources {
		topics, err := fs.ReadDir(files, "messages")
		if err != nil {
			panic(err)
		}
		for _, topic := range topics {
			name := "messages/" + topic.Name() + "/" + string(l) + ".txt"
			data, err := fs.ReadFile(files, name)
			if err != nil {
				panic(err)
			}
			for line := range strings.SplitSeq(string(data), "\n") {
				id, text, ok := strings.Cut(line, " = ")
				if !ok {
					continue
				}
				if _, repeated := messages[id]; repeated {
					panic("locale: " + name + " repeats the message " + id)
				}
				messages[id] = text
			}
		}
	}
	return messages
}

// Has reports whether a message exists.
func Has(id string) bool { return English.catalogue()[id] != "" }

// Section returns the unformatted messages whose IDs begin with prefix, keyed by the rest of the ID.
func (l Language) Section(prefix string) map[string]string {
	section := map[string]string{}
	for id, text := range l.catalogue() {
		if name, ok := strings.CutPrefix(id, prefix); ok {
			section[name] = text
		}
	}
	return section
}
