package ui

import (
	"fmt"
	"strings"

	"rsc.io/qr"
)

// Pager is the data of the "pager" template, which follows every paginated list.
type Pager struct {
	First string // URL of the first page; empty on the first page
	Next  string // URL of the next page; empty on the last page
}

// Pager returns the pagination links for a list. The first argument names the query parameter that holds the list's
// cursor. Other query parameters are preserved, so a page can have filters and several lists. An empty nextCursor
// means that this is the last page.
func (r *Request) Pager(param, nextCursor string) Pager {
	return r.PagerAt(r.URL.EscapedPath(), param, nextCursor)
}

// PagerAt is like Pager, but the links lead to the given path instead of the request's path. This is needed when a
// list is shown in response to a rejected form.
func (r *Request) PagerAt(path, param, nextCursor string) Pager {
	query := r.URL.Query()
	link := func() string { return strings.TrimSuffix(path+"?"+query.Encode(), "?") }
	var pager Pager
	if query.Get(param) != "" {
		query.Del(param)
		pager.First = link()
	}
	if nextCursor != "" {
		query.Set(param, nextCursor)
		pager.Next = link()
	}
	return pager
}

// notice is the data of the "notice" template.
type notice struct {
	Tone       string // good, warn, bad, info or none
	Heading    string
	Paragraphs []string
}

func newNotice(tone, heading string, paragraphs ...string) notice {
	return notice{Tone: tone, Heading: heading, Paragraphs: paragraphs}
}

// qrCode is the data of the "qr" template.
type qrCode struct {
	Size  int    // width in modules, including the quiet zone
	Path  string // SVG path of the dark modules
	Label string // alternative text
}

func newQRCode(content, label string) (qrCode, error) {
	const quietZone = 4
	code, err := qr.Encode(content, qr.M)
	if err != nil {
		return qrCode{}, fmt.Errorf("encode QR code: %w", err)
	}
	var path strings.Builder
	for y := range code.Size {
		for x := range code.Size {
			if code.Black(x, y) {
				fmt.Fprintf(&path, "M%d %dh1v1h-1z", x+quietZone, y+quietZone)
			}
		}
	}
	return qrCode{Size: code.Size + 2*quietZone, Path: path.String(), Label: label}, nil
}
