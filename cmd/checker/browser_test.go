//go:build !js

package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node/browsertest"
)

// browser is a headless browser controlled over a pipe with the Chrome DevTools Protocol (NUL-terminated JSON
// messages).
type browser struct {
	t    testing.TB
	to   io.Writer
	from *bufio.Reader
	sent int
}

// openBrowser starts a new browser, or skips the test.
func openBrowser(t testing.TB) *browser {
	t.Helper()
	path := browsertest.Path(t)
	if _, err := built(); err != nil { // finish the slow build before starting the browser
		t.Fatal(err)
	}
	hears, to, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	from, speaks, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	args := append(browsertest.Flags(), "--user-data-dir="+filepath.Join(t.TempDir(), "profile"), "--remote-debugging-pipe")
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.ExtraFiles = []*os.File{hears, speaks} // the protocol uses file descriptors 3 and 4
	cmd.WaitDelay = 5 * time.Second
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	hears.Close()
	speaks.Close()
	b := &browser{t: t, to: to, from: bufio.NewReader(from)}
	t.Cleanup(func() {
		io.WriteString(to, `{"id":0,"method":"Browser.close"}`+"\x00")
		cmd.Wait()
		cancel()
		to.Close()
		from.Close()
	})
	return b
}

// call sends a command to a tab and returns the result. If tab is empty, the command goes to the browser itself.
func (b *browser) call(tab, method string, params map[string]any) json.RawMessage {
	b.t.Helper()
	b.sent++
	text, err := json.Marshal(map[string]any{"id": b.sent, "method": method, "params": params, "sessionId": tab})
	if tab == "" {
		text, err = json.Marshal(map[string]any{"id": b.sent, "method": method, "params": params})
	}
	if err != nil {
		b.t.Fatal(err)
	}
	if _, err := b.to.Write(append(text, 0)); err != nil {
		b.t.Fatal(err)
	}
	for {
		text, err := b.from.ReadBytes(0)
		if err != nil {
			b.t.Fatalf("%s: cannot read from the browser: %v", method, err)
		}
		var got struct {
			ID            int
			Result, Error json.RawMessage
		}
		if err := json.Unmarshal(bytes.TrimSuffix(text, []byte{0}), &got); err != nil {
			b.t.Fatal(err)
		}
		if got.ID != b.sent {
			continue // skip events, which are not responses to the command
		}
		if got.Error != nil {
			b.t.Fatalf("%s: %s", method, got.Error)
		}
		return got.Result
	}
}

// tab is an open browser tab.
type tab struct {
	*browser
	session string
}

// open loads a page at the given screen width, with its clock fixed at carTime. The given scripts run before the
// page's own scripts.
func (b *browser) open(url string, width int, scripts ...string) *tab {
	b.t.Helper()
	return b.openOver(nil, url, width, scripts...)
}

// openOver is like open, but throttles the connection with the given Network.emulateNetworkConditions parameters. A
// nil map disables throttling.
func (b *browser) openOver(line map[string]any, url string, width int, scripts ...string) *tab {
	b.t.Helper()
	var target struct{ TargetID, SessionID string }
	read(b.t, b.call("", "Target.createTarget", map[string]any{"url": "about:blank"}), &target)
	read(b.t, b.call("", "Target.attachToTarget", map[string]any{"targetId": target.TargetID, "flatten": true}), &target)
	p := &tab{b, target.SessionID}
	b.call(p.session, "Page.enable", nil)
	if line != nil {
		b.call(p.session, "Network.enable", nil)
		b.call(p.session, "Network.emulateNetworkConditions", line)
	}
	b.call(p.session, "Emulation.setDeviceMetricsOverride", map[string]any{"width": width, "height": 800, "deviceScaleFactor": 1, "mobile": width < 600})
	for _, s := range append([]string{clockAt(carTime)}, scripts...) {
		b.call(p.session, "Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": s})
	}
	b.call(p.session, "Page.navigate", map[string]any{"url": url})
	p.eval(`location.protocol !== "about:" && document.readyState === "complete" && "read"`)
	return p
}

// clockAt is a script that stops the page's clock.
func clockAt(t time.Time) string { return fmt.Sprintf("Date.now = () => %d", t.UnixMilli()) }

func read(t testing.TB, text json.RawMessage, v any) {
	t.Helper()
	if err := json.Unmarshal(text, v); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
}

// eval evaluates an expression in the page until it returns a non-empty string.
func (p *tab) eval(expression string) string {
	p.t.Helper()
	var got struct {
		Result           struct{ Value any }
		ExceptionDetails json.RawMessage
	}
	for began := time.Now(); time.Since(began) < time.Minute; {
		got.Result.Value, got.ExceptionDetails = nil, nil
		read(p.t, p.call(p.session, "Runtime.evaluate", map[string]any{"awaitPromise": true, "returnByValue": true,
			"expression": "new Promise((r) => setTimeout(r, 20)).then(() => " + expression + ")"}), &got)
		if got.ExceptionDetails == nil && got.Result.Value != nil && got.Result.Value != "" && got.Result.Value != false {
			return fmt.Sprint(got.Result.Value)
		}
	}
	p.t.Fatalf("%s returned no value: %s", expression, got.ExceptionDetails)
	return ""
}

// choose selects a file in a file input.
func (p *tab) choose(id, path string) {
	p.t.Helper()
	var field struct{ Result struct{ ObjectID string } }
	read(p.t, p.call(p.session, "Runtime.evaluate", map[string]any{"expression": "document.getElementById('" + id + "')"}), &field)
	p.call(p.session, "DOM.setFileInputFiles", map[string]any{"files": []string{path}, "objectId": field.Result.ObjectID})
}

// drop drags a file onto the page.
func (p *tab) drop(path string) {
	p.t.Helper()
	for _, kind := range []string{"dragEnter", "dragOver", "drop"} {
		p.call(p.session, "Input.dispatchDragEvent", map[string]any{"type": kind, "x": 100, "y": 20,
			"data": map[string]any{"items": []any{}, "files": []string{path}, "dragOperationsMask": 1}})
	}
}

// press sends key presses.
func (p *tab) press(keys ...string) {
	p.t.Helper()
	for _, k := range keys {
		text := map[string]string{"Enter": "\r", "Space": " "}[k]
		if len(k) == 1 {
			text = k
		}
		p.call(p.session, "Input.dispatchKeyEvent", map[string]any{"type": "keyDown", "key": k, "code": k, "text": text,
			"windowsVirtualKeyCode": map[string]int{"Enter": 13, "Tab": 9, "Space": 32}[k]})
		p.call(p.session, "Input.dispatchKeyEvent", map[string]any{"type": "keyUp", "key": k, "code": k})
	}
}

// screen saves light and dark screenshots in the directory MILEPOST_TEST_SCREENS, if that is set.
func (p *tab) screen(name string, width, height int) {
	p.t.Helper()
	dir := os.Getenv("MILEPOST_TEST_SCREENS")
	if dir == "" {
		return
	}
	for _, scheme := range []string{"light", "dark"} {
		p.call(p.session, "Emulation.setEmulatedMedia", map[string]any{"features": []any{map[string]any{"name": "prefers-color-scheme", "value": scheme}}})
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("%s-%d-%s.png", name, width, scheme)), p.capture(width, height), 0o644); err != nil {
			p.t.Fatal(err)
		}
	}
}

// capture returns the top of the page as a PNG image.
func (p *tab) capture(width, height int) []byte {
	p.t.Helper()
	var shot struct{ Data []byte }
	read(p.t, p.call(p.session, "Page.captureScreenshot", map[string]any{"captureBeyondViewport": true,
		"clip": map[string]any{"x": 0, "y": 0, "width": width, "height": height, "scale": 1}}), &shot)
	return shot.Data
}
