// Package apps implements the commands that serve web applications: `desk`, `web` and `demo`.
//
// The applications are in the packages desk and node/web. This package reads their flags, opens their listeners, and
// stops them when the command's context ends.
package apps
