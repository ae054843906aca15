//go:build !unix

package pdf

import "os/exec"

func browserTempDir() string { return "" }

func contain(*exec.Cmd, string) error { return nil }
