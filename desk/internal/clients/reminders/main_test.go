package reminders

import (
	"os"
	"testing"

	"github.com/milepost-log/milepost/desk/internal/platform/i18n"
)

// TestMain loads the messages of all features, as an open desk does.
func TestMain(m *testing.M) {
	if err := i18n.Load(os.DirFS("../..")); err != nil {
		panic(err)
	}
	m.Run()
}
