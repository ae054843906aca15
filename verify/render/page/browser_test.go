package page

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/milepost-log/milepost/node/browsertest"
)

// run opens one page in an isolated browser instance.
func run(t *testing.T, path string, args ...string) []byte {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, path, append(append(browsertest.Flags(), "--user-data-dir="+t.TempDir()), args...)...)
	cmd.WaitDelay = 5 * time.Second
	out, err := cmd.Output()
	if ctx.Err() != nil {
		t.Fatal("the browser does not come to an end")
	}
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return out
}

// On a phone the page does not overflow, fetch resources or execute record contents. A surrounding frame takes the
// measurements, because the page cannot run scripts.
func TestThePageInABrowser_Long(t *testing.T) {
	t.Parallel()
	path := browsertest.Path(t)
	pages := map[string]string{"/good": write(t, wholeStory(t)), "/broken": write(t, brokenStory(t))}
	asked := make(chan string, 1000)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		if p, ok := pages[r.URL.Path]; ok {
			fmt.Fprint(w, p)
			return
		}
		if r.URL.Path != "/" {
			if r.URL.Path != "/favicon.ico" {
				asked <- r.URL.Path
			}
			http.NotFound(w, r)
			return
		}
		fmt.Fprint(w, `<!DOCTYPE html><title>frame</title><iframe style="border:0" width="390" height="800" src="/good"></iframe><iframe style="border:0" width="320" height="800" src="/broken"></iframe>
<pre></pre><script>onload=()=>{for(const f of document.querySelectorAll("iframe")){const d=f.contentDocument,e=d.documentElement;
document.querySelector("pre").textContent+="[width "+e.scrollWidth+" of "+f.width+", height "+e.scrollHeight+", loaded "+f.contentWindow.performance.getEntriesByType("resource").length+"]"}}</script>`)
	}))
	defer server.Close()
	out := run(t, path, "--virtual-time-budget=10000", "--dump-dom", server.URL+"/")
	found := regexp.MustCompile(`\[width (\d+) of (\d+), height (\d+), loaded (\d+)\]`).FindAllSubmatch(out, -1)
	if len(found) != 2 {
		t.Fatalf("the browser measured nothing: %.2000s", out)
	}
	for _, m := range found {
		var width, of, height, loaded int
		fmt.Sscan(string(m[1]), &width)
		fmt.Sscan(string(m[2]), &of)
		fmt.Sscan(string(m[3]), &height)
		fmt.Sscan(string(m[4]), &loaded)
		if width > of || height < 800 || loaded > 0 {
			t.Errorf("the page is %d wide on a screen of %d, %d high, and loads %d things", width, of, height, loaded)
		}
	}
	select {
	case p := <-asked:
		t.Errorf("the page fetches %s", p)
	default:
	}
}

// On both paper sizes, the buyer's summary fits on the first sheet and each form fills exactly one sheet.
func TestThePageOnPaper_Long(t *testing.T) {
	t.Parallel()
	path := browsertest.Path(t)
	dir := t.TempDir()
	for _, paper := range []string{"A4", "letter"} {
		in := wholeStory(t)
		in.Paper = paper
		whole := write(t, in)
		without := func(selector string) string {
			return strings.Replace(whole, "</style>", selector+"{display:none}</style>", 1)
		}
		for name, c := range map[string]struct {
			html        string
			least, most int
		}{"the report": {whole, 12, 30}, "its answer": {without(".two~section,nav"), 1, 1}, "its forms": {without("header,nav,.two,main>section:not([aria-labelledby=forms])"), 6, 6}} {
			html, pdf := filepath.Join(dir, "page.html"), filepath.Join(dir, "page.pdf")
			if err := os.WriteFile(html, []byte(c.html), 0o600); err != nil {
				t.Fatal(err)
			}
			run(t, path, "--no-pdf-header-footer", "--print-to-pdf="+pdf, "file://"+html)
			data, err := os.ReadFile(pdf)
			if err != nil {
				t.Fatal(err)
			}
			if n := len(regexp.MustCompile(`/Type\s*/Page\b`).FindAll(data, -1)); !bytes.HasPrefix(data, []byte("%PDF-")) || n < c.least || n > c.most {
				t.Errorf("%s takes %d sheets of %s", name, n, paper)
			}
		}
	}
}
