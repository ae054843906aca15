// Package reference implements the commands that describe milepost itself: `explain`, `config`, `completion` and
// `man`.
//
// None of them contacts a node or changes a file. The manual page and completions are derived from the commands.
package reference
