package web

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/andybalholm/brotli"

	"github.com/milepost-log/milepost/certs/durable"
	"github.com/milepost-log/milepost/certs/fault"
)

// MaxPage is the maximum size of the buyer's page, in bytes.
const MaxPage = 32 << 20

// maxProgram is the maximum uncompressed size of a WebAssembly program in the page.
const maxProgram = 64 << 20

// page is the buyer's page, split into the HTML form and its WebAssembly programs. The split lets the form load
// immediately, while the browser fetches and caches the programs separately.
type page struct {
	whole    *packed // the single-file version, for offline use
	form     *packed // the version that fetches its programs
	policy   string  // the page's Content-Security-Policy
	programs map[string]*packed
	preload  string // Link header that preloads the first program
}

// packed is a response body in each available encoding.
type packed struct {
	kind string
	gzip func() []byte // compresses at the first call
	// plain is the uncompressed body. It is nil for a program, because every browser that runs WebAssembly accepts
	// gzip.
	plain  []byte
	brotli atomic.Pointer[[]byte] // nil until compression has finished
}

// programTag matches the tag before a gzipped, base64-encoded program in the page. A pattern for the program itself
// would take seconds to match.
var programTag = regexp.MustCompile(`<script type="application/octet-stream" id="([a-z]+)">`)

// intactPrograms holds the hashes of the programs that this process has unpacked successfully.
var intactPrograms sync.Map

var policyMeta = regexp.MustCompile(`<meta http-equiv="Content-Security-Policy" content="([^"]+)">`)

func parsePage(html []byte) (*page, error) {
	bad := func(what string) error {
		return fault.New("page_form", "", what).WithHint("`make wasm` builds the checking page, and each release has it")
	}
	rules := policyMeta.FindSubmatch(html)
	if rules == nil {
		return nil, bad("the file is not the checking page")
	}
	p := &page{whole: pack("text/html; charset=utf-8", html), policy: string(rules[1]), programs: map[string]*packed{}}
	var form []byte
	for {
		tag := programTag.FindSubmatchIndex(html)
		if tag == nil {
			break
		}
		name := string(html[tag[2]:tag[3]])
		encoded, rest, _ := bytes.Cut(html[tag[1]:], []byte("</script>"))
		path, err := p.addProgram(name, encoded)
		if err != nil {
			return nil, bad("the program " + name + " in the page is damaged")
		}
		form = fmt.Appendf(append(form, html[:tag[0]]...),
			`<script type="application/octet-stream" id="%s" data-src="%s"></script>`, name, path)
		html = rest
	}
	if len(p.programs) == 0 {
		return nil, bad("the file is not the checking page")
	}
	p.form = pack(p.whole.kind, append(form, html...))
	return p, nil
}

// addProgram decodes and checks a program, and returns its URL path.
func (p *page) addProgram(name string, encoded []byte) (path string, err error) {
	data, err := base64.StdEncoding.AppendDecode(nil, encoded)
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256(data)
	if _, known := intactPrograms.Load(sum); !known {
		if _, err := unpack(data); err != nil {
			return "", err
		}
		intactPrograms.Store(sum, true)
	}
	// The name includes a content hash, so browsers can cache the file indefinitely.
	path = "/" + name + "-" + hex.EncodeToString(sum[:12]) + ".wasm"
	p.programs[path] = &packed{kind: "application/wasm", gzip: func() []byte { return data }}
	if p.preload == "" {
		p.preload = "<" + path + ">; rel=preload; as=fetch; crossorigin"
	}
	return path, nil
}

func pack(kind string, data []byte) *packed {
	return &packed{kind: kind, plain: data, gzip: sync.OnceValue(func() []byte {
		var b bytes.Buffer
		z, _ := gzip.NewWriterLevel(&b, gzip.BestCompression) // the level is valid
		z.Write(data)                                         // writing to memory cannot fail
		z.Close()
		return b.Bytes()
	})}
}

func unpack(data []byte) ([]byte, error) {
	z, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	out, err := io.ReadAll(io.LimitReader(z, maxProgram+1))
	if err == nil && len(out) > maxProgram {
		err = fmt.Errorf("the program exceeds %d bytes", maxProgram)
	}
	return out, err
}

// compressBrotli recompresses the programs with Brotli, which saves a quarter of the download. It needs about a minute of
// CPU time, so it runs in the background and caches its results in dir.
func (p *page) compressBrotli(ctx context.Context, dir string, log *slog.Logger) {
	// Sorting by name ensures that the checking program is compressed before the report program.
	for _, name := range slices.Sorted(maps.Keys(p.programs)) {
		f := p.programs[name]
		path := filepath.Join(dir, strings.TrimPrefix(name, "/")+".br")
		data, err := os.ReadFile(path)
		if err != nil {
			if data, err = squeezed(ctx, f.gzip()); ctx.Err() != nil {
				return
			}
			if err == nil {
				err = durable.WriteFile(path, data, 0o644)
			}
		}
		if err != nil {
			log.Warn("cannot compress the page's program with Brotli; serving gzip", "file", path, "err", err)
			continue
		}
		f.brotli.Store(&data)
	}
}

func squeezed(ctx context.Context, gz []byte) ([]byte, error) {
	plain, err := unpack(gz)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	z := brotli.NewWriterOptions(&b, brotli.WriterOptions{Quality: brotli.BestCompression, LGWin: 24})
	for part := range chunks(plain, 1<<16) {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if _, err := z.Write(part); err != nil {
			return nil, err
		}
	}
	err = z.Close()
	return b.Bytes(), err
}

func chunks(data []byte, size int) func(func([]byte) bool) {
	return func(yield func([]byte) bool) {
		for len(data) > 0 {
			n := min(size, len(data))
			if !yield(data[:n]) {
				return
			}
			data = data[n:]
		}
	}
}

// serve writes the file in the smallest encoding that the browser accepts.
func (f *packed) serve(w http.ResponseWriter, r *http.Request) {
	h, accepts := w.Header(), r.Header.Get("Accept-Encoding")
	h.Set("Content-Type", f.kind)
	h.Add("Vary", "Accept-Encoding")
	data, coding := f.plain, ""
	if b := f.brotli.Load(); b != nil && acceptsEncoding(accepts, "br") {
		data, coding = *b, "br"
	} else if acceptsEncoding(accepts, "gzip") || f.plain == nil {
		data, coding = f.gzip(), "gzip"
	}
	if coding != "" {
		h.Set("Content-Encoding", coding)
	}
	h.Set("Content-Length", fmt.Sprint(len(data)))
	if r.Method != http.MethodHead {
		w.Write(data)
	}
}

// acceptsEncoding reports whether an Accept-Encoding header allows a coding.
func acceptsEncoding(accepts, coding string) bool {
	for one := range strings.SplitSeq(accepts, ",") {
		name, weight, _ := strings.Cut(one, ";")
		if strings.TrimSpace(name) == coding {
			return strings.ReplaceAll(weight, " ", "") != "q=0"
		}
	}
	return false
}
