package ui

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"net/http"
	"strings"
	"sync"
	"time"
)

// bundle is all static files of one type, concatenated.
type bundle struct {
	plain, compressed []byte
	digest            string
}

var (
	styles  = sync.OnceValue(func() bundle { return readBundle(".css") })
	scripts = sync.OnceValue(func() bundle { return readBundle(".js") })
)

// readBundle ignores errors, because neither reading embedded files nor writing to memory can fail.
func readBundle(extension string) (b bundle) {
	paths, _ := fs.Glob(files, "static/*"+extension)
	for _, path := range paths {
		data, _ := files.ReadFile(path)
		b.plain = append(b.plain, data...)
	}
	var compressed bytes.Buffer
	writer := gzip.NewWriter(&compressed)
	writer.Write(b.plain)
	writer.Close()
	b.compressed, b.digest = compressed.Bytes(), fmt.Sprintf("%x", sha256.Sum256(b.plain))
	return b
}

// serveBundle compresses its response. Pages are not compressed, because they mix secrets with text that others chose.
func serveBundle(read func() bundle, contentType string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		b := read()
		body, etag := b.plain, b.digest
		if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
			body, etag = b.compressed, b.digest+"-gzip"
			w.Header().Set("Content-Encoding", "gzip")
		}
		w.Header().Set("Content-Type", contentType)
		w.Header().Set("Cache-Control", "no-cache")
		w.Header().Set("Vary", "Accept-Encoding")
		w.Header().Set("ETag", `"`+etag+`"`)
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
	})
}
