package api

import (
	"net/http"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/node/heads"
	"github.com/milepost-log/milepost/verify"
)

func (srv *Server) getCheckpoint(w http.ResponseWriter, r *http.Request, c Caller) error {
	w.Header().Set("Cache-Control", "no-cache") // C2SP tlog-tiles allows caching for a few seconds at most
	return srv.Heads.View(func(h *heads.Head) error { return WriteText(w, client.Plain, h.Note) })
}

// getTile serves C2SP tlog-tiles hash tiles: /tile/<L>/<N>[.p/<W>].
func (srv *Server) getTile(w http.ResponseWriter, r *http.Request, c Caller) error {
	level, rest, ok := strings.Cut(r.PathValue("path"), "/")
	l, err := strconv.Atoi(level)
	if !ok || err != nil || l < 0 || l > 7 || strconv.Itoa(l) != level {
		return fault.New("no_tile", "", "tiles are at /tile/<level 0 to 7>/<number>")
	}
	return srv.serveTile(w, "public", rest, 8*l, func(h *heads.Head, number uint64, width int) ([]byte, error) {
		return h.View.Tile(l, number, width)
	})
}

// getEntries serves entry bundles: /tile/entries/<N>[.p/<W>]. They are confidential, so shared caches must not store
// them.
func (srv *Server) getEntries(w http.ResponseWriter, r *http.Request, c Caller) error {
	reader, err := srv.readerOf(r, c)
	if err == nil {
		err = verify.MayReadAll(reader)
	}
	if err != nil {
		return err
	}
	return srv.serveTile(w, "private", r.PathValue("path"), 0, func(h *heads.Head, number uint64, width int) ([]byte, error) {
		return h.View.Entries(number, width)
	})
}

// serveTile serves a tile if the published checkpoint covers it. Each hash in the tile represents 2^shift leaves.
// Tiles are immutable and may therefore be cached. The argument "cache" is the Cache-Control directive, either
// "public" or "private".
func (srv *Server) serveTile(w http.ResponseWriter, cache, path string, shift int, read func(*heads.Head, uint64, int) ([]byte, error)) error {
	number, width, ok := parseTilePath(path)
	if !ok {
		return fault.New("no_tile", "", "invalid tile path")
	}
	return srv.Heads.View(func(h *heads.Head) error {
		have := h.Size >> shift
		if first := number * 256; first >= have || first+uint64(width) > have {
			return fault.New("no_tile", "", "the tree is not large enough to contain this tile")
		}
		data, err := read(h, number, width)
		if err != nil {
			return err
		}
		w.Header().Set("Cache-Control", cache+", max-age=31536000, immutable")
		return WriteText(w, "application/octet-stream", data)
	})
}

// parseTilePath parses the <N>[.p/<W>] of C2SP tlog-tiles. N is written in groups of three digits, and every group
// except the last has the prefix x.
func parseTilePath(path string) (number uint64, width int, ok bool) {
	width = 256
	if base, w, partial := strings.Cut(path, ".p/"); partial {
		n, err := strconv.Atoi(w)
		if err != nil || n < 1 || n > 255 || strconv.Itoa(n) != w {
			return 0, 0, false
		}
		path, width = base, n
	}
	parts := strings.Split(path, "/")
	if len(parts) > 6 {
		return 0, 0, false
	}
	for i, p := range parts {
		digits := p
		if i < len(parts)-1 {
			var x bool
			if digits, x = strings.CutPrefix(p, "x"); !x {
				return 0, 0, false
			}
		}
		n, err := strconv.ParseUint(digits, 10, 64)
		if err != nil || len(digits) != 3 || i == 0 && len(parts) > 1 && n == 0 {
			return 0, 0, false
		}
		number = number*1000 + n
	}
	// Reject numbers that could overflow when multiplied by 256. No real tree has that many tiles.
	return number, width, number < 1<<55
}
