package desk

import (
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"
)

// A session that has ended keeps words for its own account, where its role may type. It
// stores no file, and changes nothing of others.
func TestWhatAnEndedSessionKeeps(t *testing.T) {
	t.Parallel()
	w := open(t)
	ada, bo, reader := w.hire("Ada", Reception), w.hire("Bo", Reception), w.hire("Rea", Reader)
	f := ada.form(corvo, "84,210", Line{Work: "Brakes"})
	visit, form, path := f.Get("id"), w.desk.newID(), "/cars/"+corvo+"/open/wrong"
	ada.post("/visit/check", f)
	paper, _, err := w.desk.addPaper(visit, "", []byte("%PDF-1.4\n"))
	if err != nil {
		t.Fatal(err)
	}
	w.pass(idleEnds + time.Second)
	f.Set("drop", paper.ID)
	ada.post("/visit/check", f)
	f.Set("work0", "Clutch")
	if _, at, _ := reader.post("/visit", f); mustQuery(t, at).Get("next") != "/" {
		t.Errorf("a reader has a draft at %s", at)
	}
	_, his, _ := bo.post("/visit", f)
	his = mustQuery(t, his).Get("next")
	for _, p := range []*person{reader, ada, bo} {
		p.sendsForm(path, form, "wrong", "say", p.account.Name, "file:proof", invoice(t, "proof"))
	}
	if kept, err := w.desk.keptForm(form); err != nil || kept == nil || kept.Account != ada.account.No || kept.Values.Get("say") != "Ada" || len(kept.papers) > 0 {
		t.Errorf("kept is %+v, %v", kept, err)
	}
	ada.signIn()
	bo.signIn()
	w.find(bo.get(his), `value="Clutch"`)
	w.find(ada.get(his), `(?s)name="work0" value="Brakes".*Take it out`)

	// After 12 hours of work the browser still has its cookie, so the form is kept too.
	answer := httptest.NewRecorder()
	if err := w.desk.begin(answer, ada.account); err != nil || answer.Result().Cookies()[0].MaxAge < int((sessionEnds+idleEnds).Seconds()) {
		t.Errorf("the cookie goes with the session: %v", err)
	}
	for range 71 {
		w.pass(10 * time.Minute)
		ada.post("/stay", url.Values{})
	}
	w.find(ada.get("/cars"), `data-ends="[56]\d\d"`)
	w.pass(11 * time.Minute)
	if _, at, _ := ada.post("/visit", f); !strings.HasPrefix(at, "/signin") {
		t.Errorf("the session goes on at %s", at)
	}
	ada.signIn()
	w.find(ada.get("/visit/"+visit), `value="Clutch"`)
}
