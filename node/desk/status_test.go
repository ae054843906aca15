package desk

import (
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

// The page of the nodes names one that is down, and says what to do, in the words of
// `milepost cluster status`.
func TestANodeIsDown(t *testing.T) {
	t.Parallel()
	s := openScreen(t)
	w := openFour(t)
	ada := w.found()
	s.takes(ada)
	says := func(text string) {
		t.Helper()
		for late := time.Now().Add(30 * time.Second); !strings.Contains(words(ada.get("/status")), text); time.Sleep(100 * time.Millisecond) {
			if time.Now().After(late) {
				t.Fatalf("%q is not on the page: %s", text, words(ada.get("/status")))
			}
		}
		s.do(chromedp.Navigate(w.url + "/status"))
		s.see(text)
	}
	says("Records can be written. 1 more node may fail")
	s.picture("status")

	w.cluster.StopNode("leeds")
	says("Records can be written. No further node may fail.")
	o, err := w.desk.overview(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	named := false
	for _, f := range o.Findings {
		named = named || f.Node == "leeds" && f.Code == "unreachable"
		s.see(f.String())
		if f.Hint != "" {
			s.see("What to do: " + f.Hint)
		}
	}
	if !named {
		t.Errorf("who is down? %+v", o.Findings)
	}
	s.picture("status-a-node-is-down")
}
