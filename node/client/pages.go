package client

import (
	"net/url"
	"strconv"

	"github.com/milepost-log/milepost/certs/fault"
)

// MaxPage is the largest page that a client may request.
const MaxPage = 1000

// maxPages stops a dishonest node from feeding a client an endless list.
const maxPages = 10_000

// Page selects part of a list. The zero Page is the first page, at the default size.
type Page struct {
	After string // cursor returned with the previous page
	Limit int    // 1 to MaxPage items; 0 for the default
}

func (p Page) query() url.Values {
	query := url.Values{}
	if p.After != "" {
		query.Set("after", p.After)
	}
	if p.Limit != 0 {
		query.Set("limit", strconv.Itoa(p.Limit))
	}
	return query
}

// eachPage calls fetch for successive pages until it returns an empty cursor.
func (c *Client) eachPage(fetch func(Page) (next string, err error)) error {
	page := Page{Limit: MaxPage}
	for range maxPages {
		next, err := fetch(page)
		if err != nil || next == "" {
			return err
		}
		if next == page.After {
			break
		}
		page.After = next
	}
	return fault.New("unexpected", c.Address, "the node returned a list that does not end")
}
