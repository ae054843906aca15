package node_test

import (
	"github.com/milepost-log/milepost/internal/testsupport/nodetest"
)

func dataPages(path string) []int { return nodetest.PagesOf(path, "free", "freelist") }
