package ui

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/milepost-log/milepost/desk/internal/platform/authz"
	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
	"github.com/milepost-log/milepost/internal/monitor"
	"github.com/milepost-log/milepost/node/web"
)

const multipartType = "multipart/form-data; boundary=B"

func multipartBody(text string, fileBytes int) string {
	return "--B\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a\"\r\n\r\n" + strings.Repeat("x", fileBytes) +
		"\r\n--B\r\nContent-Disposition: form-data; name=\"text\"\r\n\r\n" + text + "\r\n--B--\r\n"
}

func summariseForm(r *Request) (string, error) {
	r.FormValue("keep") // must not consume the body
	submission, err := r.ReadForm()
	return fmt.Sprintf("%s-%d-files-%d-errors", r.FormValue("text"), len(submission.Files), len(submission.Errors)), err
}

func newUploadSite() http.Handler {
	route := Handle("POST /test", authz.EnterVisits, func(r *Request) error {
		summary, err := summariseForm(r)
		if err != nil {
			return err
		}
		return r.Text(http.StatusOK, i18n.Raw(summary))
	})
	return newSite(route.ForScript().WithUploads(2 * MaxFileBytes).OnExpired(func(r *Request) string {
		summary, _ := summariseForm(r)
		return summary
	}))
}

func TestReadForm(t *testing.T) {
	const urlEncoded = "application/x-www-form-urlencoded"
	tooLong := strings.Repeat("x", MaxFormBytes+1)
	for name, c := range map[string]struct{ token, contentType, body, want string }{
		"with a file":      {"reception", multipartType, multipartBody("hello", 5), "hello-1-files-0-errors"},
		"empty file input": {"reception", multipartType, multipartBody("hello", 0), "hello-0-files-0-errors"},
		"oversized file":   {"reception", multipartType, multipartBody("hello", MaxFileBytes+1), "hello-0-files-1-errors"},
		"oversized part":   {"reception", multipartType, multipartBody(tooLong, 0), "too large"},
		"oversized text":   {"reception", urlEncoded, "text=" + tooLong, "too large"},
		"truncated":        {"reception", multipartType, multipartBody("hello", 500)[:300], "could not be read"},
		"expired session":  {"expired-reception", multipartType, multipartBody("draft", 5), "next=draft-0-files"},
		"expired reader":   {"expired-reader", urlEncoded, "text=draft", "next=%2F"},
	} {
		w := serve(newUploadSite(), newPost(c.token, c.contentType, strings.NewReader(c.body)))
		if got := w.Header().Get("Location") + w.Body.String(); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %.200q, want %q", name, got, c.want)
		}
	}
}

func FuzzReadForm(f *testing.F) {
	f.Add(multipartBody("hello", 5))
	site := newUploadSite()
	f.Fuzz(func(t *testing.T, body string) {
		if w := serve(site, newPost("reception", multipartType, strings.NewReader(body))); w.Code >= 500 {
			t.Errorf("status %d", w.Code)
		}
	})
}

// pipeListener accepts in-memory connections, whose deadlines follow the clock of testing/synctest.
type pipeListener chan net.Conn

func (l pipeListener) Accept() (net.Conn, error) {
	if conn, ok := <-l; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error   { close(l); return nil }
func (l pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

// The server has the timeouts and middleware of the real command.
func TestSlowUpload(t *testing.T) {
	for bytesPerSecond, want := range map[int64]string{64_000: "1-files", 2_000: "1-files", 10: "interrupted"} {
		synctest.Test(t, func(t *testing.T) {
			listener := make(pipeListener)
			go web.Serve(t.Context(), listener, nil, monitor.New("test", nil).Wrap(newUploadSite()))
			browser, server := net.Pipe()
			listener <- server

			sent := make(chan struct{})
			go func() {
				defer close(sent)
				body := strings.NewReader(multipartBody("hello", 3_000_000))
				_, err := fmt.Fprintf(browser, "POST /test HTTP/1.1\r\nHost: desk.example\r\nCookie: desk=reception\r\n"+
					"Content-Type: %s\r\nContent-Length: %d\r\n\r\n", multipartType, body.Len())
				for ; err == nil; time.Sleep(time.Second) {
					_, err = io.CopyN(browser, body, bytesPerSecond)
				}
			}()
			response, err := http.ReadResponse(bufio.NewReader(browser), nil)
			if err != nil {
				t.Fatal(err)
			}
			if got, _ := io.ReadAll(response.Body); !strings.Contains(string(got), want) {
				t.Errorf("3 MB at %d bytes a second: got %q, want %q", bytesPerSecond, got, want)
			}
			browser.Close()
			<-sent
			time.Sleep(time.Minute) // advances the fake clock until the server has closed its side
		})
	}
}
