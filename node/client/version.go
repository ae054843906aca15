package client

import (
	"regexp"
	"runtime/debug"
	"sync"
)

// Version is the release version, without the commit.
const Version = "0.4.0-dev"

// commit is set by packaging/release.sh, whose builds have no version control information.
var commit string

// Build returns the version and, if known, the commit, as in 0.4.0-dev+1a2b3c4d5e6f. The suffix .changed marks
// uncommitted changes.
var Build = sync.OnceValue(func() string {
	info, _ := debug.ReadBuildInfo()
	return build(commit, info)
})

// pseudo matches a Go module pseudo-version.
var pseudo = regexp.MustCompile(`[-.]\d{14}-([0-9a-f]{12})(\+dirty)?$`)

func build(commit string, info *debug.BuildInfo) string {
	changed := ""
	if info != nil && commit == "" {
		for _, s := range info.Settings {
			switch {
			case s.Key == "vcs.revision":
				commit = s.Value[:min(len(s.Value), 12)]
			case s.Key == "vcs.modified" && s.Value == "true":
				changed = ".changed"
			}
		}
		if m := pseudo.FindStringSubmatch(info.Main.Version); commit == "" && m != nil {
			commit = m[1]
		}
	}
	if commit == "" {
		return Version
	}
	return Version + "+" + commit + changed
}
