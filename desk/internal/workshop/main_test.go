package workshop_test

import (
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
)

func TestMain(m *testing.M) {
	defer desktest.StopChromium()
	m.Run()
}
