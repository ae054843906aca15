package locale_test

import (
	"testing"

	"github.com/milepost-log/milepost/internal/locale/localetest"
)

func TestCataloguesMatch(t *testing.T) { localetest.Compare(t) }
