package node_test

import (
	"github.com/milepost-log/milepost/internal/nodetest"
)

func dataPages(path string) []int { return nodetest.PagesOf(path, "free", "freelist") }
