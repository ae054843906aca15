//go:build !js

package main

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"text/template"

	"github.com/milepost-log/milepost/internal/locale"
	"github.com/milepost-log/milepost/node/client"
	"github.com/milepost-log/milepost/verify"
)

var (
	//go:embed checker.html
	pageHTML string
	//go:embed checker.css
	pageCSS string
	//go:embed checker.js
	pageJS string
	//go:embed view.js
	viewJS string
)

func init() { version = client.Version }

func main() {
	err := fmt.Errorf("usage: go run ./cmd/checker FILE.html")
	if len(os.Args) == 2 {
		var html []byte
		if html, err = build(); err == nil {
			err = os.WriteFile(os.Args[1], html, 0o644)
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "checker:", err)
		os.Exit(2)
	}
}

// build returns the page. The same source and Go release produce the same bytes on any machine.
func build() ([]byte, error) {
	checks, err := program("milepost_no_timestamps") // X.509 would add a third to the first download
	if err != nil {
		return nil, err
	}
	reporter, err := program("report")
	if err != nil {
		return nil, err
	}
	root, err := run("env", "GOROOT")
	if err != nil {
		return nil, err
	}
	// The glue code must come from the Go release that built the programs.
	glue, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(root)), "lib", "wasm", "wasm_exec.js"))
	if err != nil {
		return nil, err
	}
	messages := map[locale.Language]map[string]string{}
	for _, l := range locale.Languages {
		messages[l] = l.Section("page.")
	}
	catalogue, err := json.Marshal(messages)
	if err != nil {
		return nil, err
	}
	script := fmt.Sprintf("\n%s{\nconst messages = %s;\n%s%s}\n", glue, catalogue, viewJS, pageJS)
	sum := sha256.Sum256([]byte(script))
	var out bytes.Buffer
	err = template.Must(template.New("page").Parse(pageHTML)).Execute(&out, map[string]any{
		"Style": pageCSS, "Script": script, "ScriptSHA256": base64.StdEncoding.EncodeToString(sum[:]),
		"Program": checks, "Reporter": reporter, "MaxFile": verify.MaxFile, "Version": version,
		"Text": messages[locale.English],
	})
	return out.Bytes(), err
}

// program builds a WebAssembly program with the given build tags, and returns it gzipped and base64-encoded.
func program(tags string) (string, error) {
	dir, err := os.MkdirTemp("", "checker-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "checker.wasm")
	source, err := sourceDir()
	if err != nil {
		return "", err
	}
	// Disabling inlining costs a little speed and saves a tenth of the download.
	if _, err := run("build", "-C", source, "-trimpath", "-buildvcs=false", "-tags", tags, "-gcflags=all=-l",
		"-ldflags", "-s -w -buildid= -X main.version="+version,
		"-o", path, "github.com/milepost-log/milepost/cmd/checker"); err != nil {
		return "", err
	}
	wasm, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	if wasm, err = join(wasm); err != nil {
		return "", err
	}
	release, err := run("env", "GOVERSION")
	if err != nil {
		return "", err
	}
	if strings.HasPrefix(string(release), supportedRelease) {
		dropLines(wasm)
	}
	var packed bytes.Buffer
	z, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	if err != nil {
		return "", err
	}
	if _, err := z.Write(wasm); err != nil {
		return "", err
	}
	err = z.Close()
	return base64.StdEncoding.EncodeToString(packed.Bytes()), err
}

// sourceDir returns a directory of the module from which this program was built. After `go run PACKAGE@VERSION` there
// is no checkout, and the source is in the module cache.
func sourceDir() (string, error) {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Main.Sum == "" {
		return ".", nil
	}
	out, err := run("mod", "download", "-json", info.Main.Path+"@"+info.Main.Version)
	if err != nil {
		return "", err
	}
	var module struct{ Dir string }
	err = json.Unmarshal(out, &module)
	return module.Dir, err
}

// run runs the go command for js/wasm. $GO overrides the command.
func run(args ...string) ([]byte, error) {
	cmd := exec.Command(cmp.Or(os.Getenv("GO"), "go"), args...)
	cmd.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm", "GOWASM=", "GOFLAGS=-mod=readonly", "GOTOOLCHAIN=local")
	var output bytes.Buffer
	cmd.Stderr = &output
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", cmd, err, output.Bytes())
	}
	return out, nil
}
