package demo

import (
	"context"
	"fmt"
	"io"
	"path/filepath"

	"github.com/milepost-log/milepost/desk"
)

// Desk bootstraps a log in dir and serves a desk for each kind of member, with sample work, until ctx ends. It
// prints the loopback address of a page that offers a choice of roles. The argument "page" holds the HTML page on
// which buyers check proof files, and may be nil.
func Desk(ctx context.Context, dir string, page []byte, out io.Writer) error {
	d := &demo{dir: filepath.Clean(dir)}
	if err := d.prepare(); err != nil {
		return err
	}
	fmt.Fprintln(out, "Starting a log of four nodes, and a desk for each kind of member...")
	return desk.Demo(ctx, d.dir, page, func(url string) {
		fmt.Fprintf(out, "Open this page and choose a role. Press Ctrl-C to stop.\n\n   %s\n\n", url)
	})
}
