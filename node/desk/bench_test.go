//go:build unix

package desk

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"
)

// busy is a desk with a car of 500 records, and somebody who looks at its card.
func busy(b *testing.B) (w *world, look func() time.Duration) {
	w = openFour(b)
	ada := w.found()
	km := make([]int64, 499)
	for i := range km {
		km[i] = 20_000 + 90*int64(i)
	}
	w.readAll(lyon, corvo, km, len(km))
	f := ada.form(corvo, "84,210")
	_, _, body := ada.post("/visit", f)
	f["seen"] = seen(body)
	ada.saved(f)
	handler := w.desk.Handler()
	r, err := http.NewRequest(http.MethodGet, w.url+"/cars/"+corvo, nil)
	if err != nil {
		b.Fatal(err)
	}
	for _, c := range ada.client.Jar.Cookies(r.URL) {
		r.AddCookie(c)
	}
	return w, func() time.Duration {
		began, out := time.Now(), httptest.NewRecorder()
		handler.ServeHTTP(out, r.Clone(b.Context()))
		if out.Code != http.StatusOK {
			b.Errorf("%d %s", out.Code, words(out.Body.String()))
		}
		return time.Since(began)
	}
}

// processor is what this process has used of it, the four nodes included.
func processor(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkCard is the card of a car with 500 records, from the question to the last
// byte of the page.
func BenchmarkCard(b *testing.B) {
	w, look := busy(b)
	used := processor(b)
	for b.Loop() {
		w.desk.cars.forget()
		look()
	}
	b.ReportMetric(float64((processor(b)-used).Microseconds())/1000/float64(b.N), "ms-processor")
}

// BenchmarkHundredPeople is the same card for 100 people who press at the same moment:
// how long half of them wait, and the last one.
func BenchmarkHundredPeople(b *testing.B) {
	w, look := busy(b)
	var half, last time.Duration
	rounds, used := 0, processor(b)
	for b.Loop() {
		w.desk.cars.forget()
		took := make([]time.Duration, 100)
		var all sync.WaitGroup
		for i := range took {
			all.Go(func() { took[i] = look() })
		}
		all.Wait()
		slices.Sort(took)
		half, last, rounds = half+took[50], last+took[99], rounds+1
	}
	b.ReportMetric(float64((processor(b)-used).Microseconds())/1000/float64(100*rounds), "ms-processor/card")
	b.ReportMetric(float64(half.Milliseconds())/float64(rounds), "ms-half")
	b.ReportMetric(float64(last.Milliseconds())/float64(rounds), "ms-last")
}
