package desktest

import (
	"fmt"
	"slices"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/notify/smtptest"
)

// Mails returns the emails whose recipient or body has a text. See Page for the form of the text.
func Mails(t testing.TB, inbox *smtptest.Server, text string) []smtptest.Message {
	t.Helper()
	return slices.DeleteFunc(inbox.Matching(""), func(m smtptest.Message) bool {
		return !NewPage(t, "text/plain", m.To+"\n"+m.Body).Has(text)
	})
}

// WaitForMail waits for a result of Mails, and returns the latest.
func WaitForMail(t testing.TB, inbox *smtptest.Server, text string) smtptest.Message {
	t.Helper()
	var found []smtptest.Message
	Eventually(t, func() error {
		if found = Mails(t, inbox, text); len(found) == 0 {
			return fmt.Errorf("no mail has %q: %v", text, inbox.Matching(""))
		}
		return nil
	})
	return found[len(found)-1]
}
