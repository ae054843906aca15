// Package shortcuts stores the pages that each user has pinned to the home page.
//
// It stores names from a fixed list, never URLs, and offers only the pages that the user may currently open.
package shortcuts
