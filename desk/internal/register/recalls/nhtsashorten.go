package recalls

import (
	"regexp"
	"strings"
)

const ellipsis = "…"

// FirstSentences shortens a text to the given number of bytes by dropping sentences from its end. If even the first
// sentence is too long, it truncates the text and adds an ellipsis.
func FirstSentences(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	if end := strings.LastIndex(text[:limit+1], ". "); end > 0 {
		return text[:end+1]
	}
	return strings.ToValidUTF8(text[:limit-len(ellipsis)], "") + ellipsis
}

// LastSentences is like FirstSentences, but drops sentences from the start of the text.
func LastSentences(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	tail := text[len(text)-limit:]
	if boundary := sentenceStart.FindStringIndex(tail); boundary != nil {
		return tail[boundary[0]+len(". "):]
	}
	return ellipsis + strings.ToValidUTF8(tail[len(ellipsis):], "")
}

// sentenceStart matches the boundary between two sentences. It requires a capital letter after the full stop, so
// that it does not match in "Inc. (Nissan)".
var sentenceStart = regexp.MustCompile(`\. [A-Z]`)
