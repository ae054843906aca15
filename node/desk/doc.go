// Package desk is the first API for running a member's desk inside another program. It is a wrapper without the
// portal; new programs use the top-level package desk.
package desk
