package desk_test

import (
	"testing"

	"github.com/milepost-log/milepost/internal/desk/desktest"
)

func TestMain(m *testing.M) {
	defer desktest.StopChromium()
	m.Run()
}
