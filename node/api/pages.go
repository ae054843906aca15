package api

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"sort"
	"strconv"
	"strings"

	"github.com/milepost-log/milepost/certs/fault"
	"github.com/milepost-log/milepost/node/client"
)

const (
	// unlimited is a default page size that returns the whole list. It is used for lists that older clients expect
	// in a single response.
	unlimited = math.MaxInt

	maxCursorBytes = 1024

	// nextHeader carries the cursor of the next page. If the response body is a JSON array, the cursor appears only in
	// this header.
	nextHeader = "Milepost-Next"
)

var (
	afterParam = Parameter{"after", "the cursor returned with the previous page"}
	limitParam = Parameter{"limit", "the page size, from 1 to 1,000"}

	errCursor = fault.New("request_form", "after", "the value is not a cursor for this list").
			WithHint("pass the value of `next` from the previous page unchanged")
)

// page is the requested part of a list that is sorted by a unique key. Its cursor holds the last key returned, so it
// needs no state on the server and works on every node.
type page struct {
	list  string // name of the list; a cursor is valid for one list only
	logID string // abbreviated hash of the log's origin
	after string // key of the last item already returned; empty on the first page
	limit int
}

// parsePage reads ?after and ?limit for a list of the log with the given origin.
func parsePage(query url.Values, origin, list string, defaultLimit int) (page, error) {
	sum := sha256.Sum256([]byte(origin))
	p := page{list: list, logID: fmt.Sprintf("%x", sum[:8]), limit: defaultLimit}
	if text := query.Get("limit"); text != "" {
		var err error
		if p.limit, err = strconv.Atoi(text); err != nil || p.limit < 1 || p.limit > client.MaxPage {
			return p, fault.New("request_form", "limit", fmt.Sprintf("expected a number from 1 to %d", client.MaxPage))
		}
	}
	cursor := query.Get("after")
	if cursor == "" {
		return p, nil
	}
	if len(cursor) > maxCursorBytes {
		return p, errCursor
	}
	decoded, err := base64.RawURLEncoding.DecodeString(cursor)
	parts := strings.SplitN(string(decoded), " ", 3)
	if err != nil || len(parts) != 3 || parts[0] != list || parts[2] == "" {
		return p, errCursor
	}
	if parts[1] != p.logID {
		return p, fault.New("cursor_foreign", "after", "the cursor belongs to another log").
			WithHint("if the log was recovered, discard the data derived from it and start again without a cursor")
	}
	p.after = parts[2]
	return p, nil
}

// cursor returns the cursor for the items after key.
func (p page) cursor(key string) string {
	return base64.RawURLEncoding.EncodeToString([]byte(p.list + " " + p.logID + " " + key))
}

// paginate returns the requested page of items, which must be sorted by key, and the number of items that follow the
// page. If any items follow, paginate also returns the next cursor and sets it as a response header.
func paginate[T any](w http.ResponseWriter, p page, items []T, key func(T) string) (_ []T, next string, remaining int) {
	items = items[sort.Search(len(items), func(i int) bool { return key(items[i]) > p.after }):]
	if len(items) <= p.limit {
		return items, "", 0
	}
	next = p.cursor(key(items[p.limit-1]))
	w.Header().Set(nextHeader, next)
	return items[:p.limit], next, len(items) - p.limit
}
