package table

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"

	"github.com/milepost-log/milepost/certs/fault"
)

// text is a file with a known encoding.
type text struct {
	file    *File
	name    string            // name of the encoding
	decoder encoding.Encoding // nil for UTF-8
	hasBOM  bool              // the file starts with a UTF-8 byte order mark
	oldMac  bool              // lines end with a carriage return alone
}

const byteOrderMark = "\ufeff"

// Decode converts UTF-16 or Windows-1252 text to UTF-8 without a byte order mark.
func Decode(data []byte) ([]byte, error) {
	content, err := fromBytes(data).decode("")
	if err != nil {
		return nil, err
	}
	content.oldMac = false // leave line endings as they are
	r, err := content.open()
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

// decode scans the whole file to determine its encoding and to enforce the limits. It detects UTF-8 and UTF-16
// automatically, and assumes Windows-1252 if every word looks Western European. The caller must specify any other
// encoding.
func (f *File) decode(named string) (*text, error) {
	head, err := f.head()
	if err != nil {
		return nil, err
	}
	content := &text{file: f}
	if named == "" {
		content.detectUnicode(head)
	} else {
		e, err := htmlindex.Get(named)
		if err != nil {
			return nil, fault.New("import_encoding", "", fmt.Sprintf("unknown encoding %.40q", named)).
				WithHint("for example utf-8, windows-1252, windows-1251, macintosh, shift_jis or gbk")
		}
		if content.name, _ = htmlindex.Name(e); content.name != "utf-8" {
			content.decoder = e
		}
	}
	content.hasBOM = content.decoder == nil && bytes.HasPrefix(head, []byte(byteOrderMark))
	r, err := content.open()
	if err != nil {
		return nil, err
	}
	s, err := scan(r)
	if err != nil {
		return nil, readError(err)
	}
	content.oldMac = s.returns > 0 && s.newlines == 0
	if content.decoder != nil || named != "" || content.hasBOM || s.invalid == 0 || s.valid > s.invalid {
		// Accept mostly valid UTF-8, because a stray invalid byte affects only the row that contains it.
		return content, nil
	}
	if content.oldMac || !s.western {
		return nil, fault.New("import_encoding", "", "the file is not UTF-8, and its encoding cannot be determined").
			WithHint("save it as UTF-8, or add --encoding, such as windows-1251, macintosh, gbk or shift_jis")
	}
	content.name, content.decoder = "windows-1252", charmap.Windows1252
	return content, nil
}

// detectUnicode recognises UTF-16 by its byte order mark, or by every other byte being zero.
func (content *text) detectUnicode(head []byte) {
	content.name = "utf-8"
	zeros := [2]int{}
	for i, c := range head {
		if c == 0 {
			zeros[i%2]++
		}
	}
	switch {
	case bytes.HasPrefix(head, []byte("\xff\xfe")), zeros[1] > len(head)/4 && zeros[0] == 0:
		content.name, content.decoder = "utf-16", unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	case bytes.HasPrefix(head, []byte("\xfe\xff")), zeros[0] > len(head)/4 && zeros[1] == 0:
		content.name, content.decoder = "utf-16", unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	}
}

// open returns the content as UTF-8 with newlines.
func (content *text) open() (io.Reader, error) {
	in, err := content.file.Reader()
	if err == nil && content.hasBOM {
		_, err = io.CopyN(io.Discard, in, int64(len(byteOrderMark)))
	}
	if err != nil {
		return nil, readError(err)
	}
	if content.decoder != nil {
		in = content.decoder.NewDecoder().Reader(in)
	}
	if content.oldMac {
		in = newlines{in}
	}
	return in, nil
}

func (content *text) lines() (*lineReader, error) {
	in, err := content.open()
	if err != nil {
		return nil, err
	}
	return &lineReader{in: bufio.NewReaderSize(in, MaxRowBytes)}, nil
}

// newlines replaces each carriage return with a newline.
type newlines struct{ in io.Reader }

func (n newlines) Read(p []byte) (int, error) {
	read, err := n.in.Read(p)
	for i, c := range p[:read] {
		if c == '\r' {
			p[i] = '\n'
		}
	}
	return read, err
}

// statistics describes the bytes of a file.
type statistics struct {
	newlines, returns int
	unbroken          int  // approximate number of bytes since the last line break
	valid, invalid    int  // counts of valid non-ASCII UTF-8 characters and of invalid bytes
	western           bool // every word looks Western European when decoded as Windows-1252
}

// maxUnbroken is the number of bytes without a line break after which a file is not considered a table.
const maxUnbroken = 16 << 20

// countLines counts the line breaks in chunk and enforces the limits.
func (s *statistics) countLines(chunk []byte) error {
	s.newlines += bytes.Count(chunk, []byte("\n"))
	s.returns += bytes.Count(chunk, []byte("\r"))
	if s.unbroken += len(chunk); bytes.ContainsAny(chunk, "\r\n") {
		s.unbroken = 0
	}
	switch {
	case max(s.newlines, s.returns) > maxLines:
		return tooLarge("the file has more than %d rows", MaxRows)
	case s.unbroken > maxUnbroken:
		return tooLarge("the file has a line of more than %d MiB", maxUnbroken>>20).WithHint("check that it is a table")
	}
	return nil
}

func scan(in io.Reader) (s statistics, err error) {
	s.western = true
	b := bufio.NewReaderSize(in, MaxRowBytes)
	var w word
	for {
		// Scan the buffer directly, which is faster than decoding rune by rune.
		if b.Buffered() < utf8.UTFMax {
			if _, err := b.Peek(utf8.UTFMax); err != nil && err != io.EOF {
				return s, err
			}
		}
		chunk, _ := b.Peek(b.Buffered())
		if len(chunk) == 0 {
			s.western = s.western && w.western()
			return s, nil
		}
		done := 0
		for done < len(chunk) {
			c := chunk[done]
			if c < utf8.RuneSelf {
				if w.high > 0 || c|0x20 >= 'a' && c|0x20 <= 'z' {
					s.western = w.add(c) && s.western
				} else {
					w = word{}
				}
				done++
				continue
			}
			if len(chunk)-done < utf8.UTFMax && done > 0 {
				break // the character may continue in the next chunk
			}
			s.western = w.add(c) && s.western
			r, size := utf8.DecodeRune(chunk[done:])
			if r == utf8.RuneError && size == 1 {
				s.invalid++
			} else {
				s.valid++
				for _, more := range chunk[done+1 : done+size] {
					s.western = w.add(more) && s.western
				}
			}
			done += size
		}
		if err := s.countLines(chunk[:done]); err != nil {
			return s, err
		}
		if _, err := b.Discard(done); err != nil {
			return s, err
		}
	}
}

// word counts the ASCII letters, the non-ASCII bytes and the current run of non-ASCII bytes in a word. Western
// European words have few non-ASCII letters.
type word struct{ plain, high, run int }

// add appends a byte and reports whether the text still looks Western European.
func (w *word) add(c byte) bool {
	switch {
	case c == 0x80, c == 0x85, c >= 0x91 && c <= 0x97, c == 0xa0, c == 0xab, c == 0xbb: // €, …, quotes, dashes, a space
		ok := w.western()
		*w = word{}
		return ok
	case c >= utf8.RuneSelf:
		w.high++
		w.run++
	case c|0x20 >= 'a' && c|0x20 <= 'z':
		w.plain++
		w.run = 0
	default:
		ok := w.western()
		*w = word{}
		return ok
	}
	return w.run <= 2
}

func (w word) western() bool { return w.high <= 1 || w.plain > 0 && w.high <= w.plain+1 }
