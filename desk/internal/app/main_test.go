package app_test

import (
	"testing"

	"github.com/milepost-log/milepost/desk/internal/desktest"
)

var msg, verbatim = desktest.Msg, desktest.Verbatim

func TestMain(m *testing.M) {
	defer desktest.StopChromium()
	m.Run()
}
