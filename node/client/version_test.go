package client

import (
	"runtime/debug"
	"testing"
)

// Each build method reports the commit if it is available.
func TestBuild(t *testing.T) {
	t.Parallel()
	const revision = "10d7c34ab5cd10d7c34ab5cd10d7c34ab5cd10d7"
	set := func(pairs ...string) (all []debug.BuildSetting) {
		for i := 0; i < len(pairs); i += 2 {
			all = append(all, debug.BuildSetting{Key: pairs[i], Value: pairs[i+1]})
		}
		return all
	}
	for name, c := range map[string]struct {
		commit string
		info   *debug.BuildInfo
		want   string
	}{
		"unknown":             {"", nil, ""},
		"release":             {"1a2b3c4d5e6f", &debug.BuildInfo{}, "+1a2b3c4d5e6f"},
		"go build":            {"", &debug.BuildInfo{Settings: set("vcs.revision", revision, "vcs.modified", "false")}, "+10d7c34ab5cd"},
		"go build, changed":   {"", &debug.BuildInfo{Settings: set("vcs.revision", revision, "vcs.modified", "true")}, "+10d7c34ab5cd.changed"},
		"go install":          {"", &debug.BuildInfo{Main: debug.Module{Version: "v0.0.0-20261222141015-10d7c34ab5cd"}}, "+10d7c34ab5cd"},
		"go install of a tag": {"", &debug.BuildInfo{Main: debug.Module{Version: "v0.1.0"}}, ""},
	} {
		if got := build(c.commit, c.info); got != Version+c.want {
			t.Errorf("%s: %s, want %s", name, got, Version+c.want)
		}
	}
}
