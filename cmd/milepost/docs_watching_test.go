package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/milepost-log/milepost/cmd/milepost/internal/reference"
)

// levels lists the diagnostic log levels in the order used by docs/reference/log-messages.md.
var levels = []struct{ level, heading string }{
	{"error", "Errors"}, {"warn", "Warnings"}, {"info", "Information"},
}

// logLines finds every line that a node logs, with its level and keys.
func logLines(t *testing.T) map[string]string {
	out := map[string]string{}
	source(t, func(path string, file *ast.File, fset *token.FileSet) {
		if !ofNode(path) {
			return
		}
		ast.Inspect(file, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok || len(call.Args) == 0 {
				return true
			}
			f, ok := call.Fun.(*ast.SelectorExpr)
			if !ok || !map[string]bool{"Debug": true, "Info": true, "Warn": true, "Error": true}[f.Sel.Name] {
				return true
			}
			lit, ok := call.Args[0].(*ast.BasicLit)
			if x, isSel := f.X.(*ast.SelectorExpr); !ok || !(isIdent(f.X, "log") || isSel && strings.EqualFold(x.Sel.Name, "log")) {
				return true
			}
			message, _ := strconv.Unquote(lit.Value)
			var keys []string
			for i := 1; i < len(call.Args); i += 2 {
				key, ok := call.Args[i].(*ast.BasicLit)
				if !ok {
					t.Errorf("%s: a log key is not a string literal", fset.Position(call.Pos()))
					continue
				}
				k, _ := strconv.Unquote(key.Value)
				keys = append(keys, "`"+k+"`")
			}
			out[message] = strings.TrimSpace(strings.ToLower(f.Sel.Name) + " " + strings.Join(keys, ", "))
			return true
		})
	})
	return out
}

// docs/reference/log-messages.md lists every message that a node logs, with its level, its keys and any advice.
func TestLogTables(t *testing.T) {
	lines := logLines(t)
	if len(lines) < 20 {
		t.Errorf("only %d lines were found in the source", len(lines))
	}
	var b strings.Builder
	for _, l := range levels {
		fmt.Fprintf(&b, "\n### %s\n\n", l.heading)
		for _, message := range slices.SortedFunc(maps.Keys(lines), func(x, y string) int { return strings.Compare(strings.ToLower(x), strings.ToLower(y)) }) {
			if keys, ok := strings.CutPrefix(lines[message], l.level); ok {
				b.WriteString("* *" + message + "*" + keys)
				if m, ok := reference.FindLogMessage(message); ok {
					b.WriteString(": " + m.Advice)
				}
				b.WriteString("\n")
			}
		}
	}
	holdTable(t, "reference/log-messages.md", "lines", b.String()+"\n")
	for _, m := range reference.LogMessages {
		if lines[m.Text] == "" {
			t.Errorf("logMessages has %q, which no node logs", m.Text)
		}
	}
}

// metric holds the help text and labels that the source declares for a metric.
type metric struct{ help, labels string }

// metrics finds the declaration of every metric in the source. The string arguments of a declaration give the
// metric's name, help text and labels.
func metrics(t *testing.T) map[string]metric {
	made := map[string]metric{}
	source(t, func(path string, file *ast.File, _ *token.FileSet) {
		if !ofNode(path) && !strings.Contains(path, "/internal/forkwatch/") {
			return
		}
		ast.Inspect(file, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}
			var said []string
			for _, arg := range call.Args {
				ast.Inspect(arg, func(n ast.Node) bool {
					if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == token.STRING {
						s, _ := strconv.Unquote(lit.Value)
						said = append(said, s)
					}
					return true
				})
			}
			if len(said) < 2 || !strings.HasPrefix(said[0], "milepost_") {
				return true
			}
			m := metric{help: said[1], labels: strings.Join(said[2:], ", ")}
			if f, ok := call.Fun.(*ast.SelectorExpr); ok && strings.HasPrefix(f.Sel.Name, "NewHistogram") {
				m.help = "Histogram. " + m.help
			}
			made[said[0]] = m
			return true
		})
	})
	if len(made) < 30 {
		t.Fatalf("only %d metrics were found in the source", len(made))
	}
	return made
}

// docs/reference/metrics.md lists every metric and alert. The alerts and the dashboard refer only to metrics that exist.
func TestMetricTables(t *testing.T) {
	made := metrics(t)
	table := "\n| metric | labels | meaning |\n|---|---|---|\n"
	for _, name := range slices.Sorted(maps.Keys(made)) {
		table += row("`"+name+"`", made[name].labels, made[name].help)
	}
	holdTable(t, "reference/metrics.md", "metrics", table+"\n")
	holdTable(t, "reference/metrics.md", "alerts", "\n```yaml\n"+readFile(t, "../../packaging/prometheus/rules.yml")+"```\n\n")
	for _, file := range []string{
		"docs/guides/operator/watching.md", "docs/reference/metrics.md",
		"packaging/prometheus/rules.yml", "packaging/prometheus/dashboard.json",
	} {
		for _, name := range regexp.MustCompile(`milepost_[a-z_]+`).FindAllString(readFile(t, "../../"+file), -1) {
			if made[name].help == "" && made[strings.TrimSuffix(name, "_bucket")].help == "" {
				t.Errorf("%s refers to the unknown metric %s", file, name)
			}
		}
	}
}
