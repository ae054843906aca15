package nhtsa

import (
	"regexp"
	"strings"
)

const ellipsis = "…"

// FirstSentences returns as many sentences from the start of a text as fit in limit bytes. If none does, it cuts the
// text and adds an ellipsis.
func FirstSentences(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	if end := strings.LastIndex(text[:limit+1], ". "); end > 0 {
		return text[:end+1]
	}
	return strings.ToValidUTF8(text[:limit-len(ellipsis)], "") + ellipsis
}

// LastSentences is like FirstSentences for the end of a text.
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

// sentenceStart requires a capital, which excludes the point in "Inc. (Nissan)".
var sentenceStart = regexp.MustCompile(`\. [A-Z]`)
