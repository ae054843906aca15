package main

import (
	"bytes"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/cmd/milepost/internal/command"
)

// Every setting that `config check` shows has a matching flag, and every flag with an environment variable is shown.
func TestSettingsMatchFlags(t *testing.T) {
	t.Parallel()
	read := map[string]string{} // maps each environment variable to its flag
	eachCommand(newApp(nil, nil, nil).Commands, func(c *cli.Command) {
		for _, f := range c.Flags {
			if d, ok := f.(cli.DocGenerationFlag); ok {
				for _, env := range d.GetEnvVars() {
					read[env] = f.Names()[0]
				}
			}
		}
	})
	for _, s := range command.Settings {
		if read[s.Env] != s.Flag {
			t.Errorf("%s: the flag is %q, not %q", s.Env, read[s.Env], s.Flag)
		}
		delete(read, s.Env)
	}
	for env, flag := range read {
		t.Errorf("config check does not know %s (--%s)", env, flag)
	}
}

func output(t *testing.T, args ...string) string {
	t.Helper()
	var out, errs bytes.Buffer
	if status := run(append([]string{"milepost"}, args...), strings.NewReader(""), &out, &errs); status != command.ExitDone {
		t.Fatalf("%v: status %d: %s", args, status, errs.String())
	}
	return out.String()
}

// The manual page lists every command and flag, is reproducible, and formats without warnings if a formatter is
// installed.
func TestManual(t *testing.T) {
	t.Parallel()
	page := output(t, "man")
	if page != output(t, "man") {
		t.Error("the manual page differs between two runs")
	}
	escape := strings.NewReplacer("-", `\-`).Replace
	eachCommand(newApp(nil, nil, nil).Commands, func(c *cli.Command) {
		if !c.Hidden && !strings.Contains(page, escape(c.Usage)) {
			t.Errorf("%s is missing", c.Name)
		}
		for _, f := range c.Flags {
			if name := f.Names()[0]; len(name) > 1 && !strings.Contains(page, ".B "+escape("--"+name)) {
				t.Errorf("--%s of %s is missing", name, c.Name)
			}
		}
	})
	for i, l := range strings.Split(page, "\n") {
		if strings.HasPrefix(l, ".") && !slices.Contains([]string{".TH", ".SH", ".SS", ".TP", ".B", ".PP", ".nf", ".fi"}, strings.Fields(l)[0]) {
			t.Errorf("line %d: %s", i+1, l)
		}
	}
	if man, err := exec.LookPath("groff"); err == nil {
		c := exec.Command(man, "-man", "-Tutf8", "-ww", "-z")
		c.Stdin = strings.NewReader(page)
		if out, err := c.CombinedOutput(); err != nil || len(out) > 0 {
			t.Errorf("groff: %v\n%s", err, out)
		}
	}
}
