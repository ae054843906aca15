package ui

import (
	"cmp"
	"fmt"
)

// icons holds the path of each icon, on a grid of 20 by 20. The first five are the tones.
var icons = map[string]string{
	"good": "M4 10.5l4 4 8-9",
	"warn": "M10 3l8 14H2zM10 8v4M10 14.5v.1",
	"bad":  "M5 5l10 10M15 5L5 15",
	"info": "M10 17a7 7 0 100-14 7 7 0 000 14zM10 9.5v4M10 6.7v.1",
	"none": "M10 17a7 7 0 100-14 7 7 0 000 14zM7 10h6",

	"add":      "M10 4v12M4 10h12",
	"calendar": "M3 5h14v12H3zM3 9h14M7 3v4M13 3v4",
	"chart":    "M4 16V9M10 16V4M16 16v-5",
	"clock":    "M10 17a7 7 0 100-14 7 7 0 000 14zM10 6v4l3 2",
	"document": "M5 3h7l3 3v11H5zM8 10h4M8 13h4",
	"down":     "M6 8l4 4 4-4",
	"edit":     "M4 16l1-4 8-8 3 3-8 8zM11 6l3 3",
	"exchange": "M4 7h12l-3-3M16 13H4l3 3",
	"filter":   "M3 4h14l-5 6v6l-4-2v-4z",
	"home":     "M3 9l7-6 7 6v8h-5v-5H8v5H3z",
	"menu":     "M3 5h14M3 10h14M3 15h14",
	"message":  "M3 4h14v10H8l-4 3v-3H3z",
	"parts":    "M3 6l7-3 7 3v8l-7 3-7-3zM3 6l7 3 7-3M10 9v8",
	"person":   "M10 10a3 3 0 100-6 3 3 0 000 6zM4 17c0-5 12-5 12 0",
	"phone":    "M4 3h3l2 4-2 2q1 3 4 4l2-2 4 2v3q-13 2-13-13z",
	"search":   "M9 14A5 5 0 109 4a5 5 0 000 10zM13 13l4 4",
	"settings": "M4 6h12M4 14h12M8 4v4M13 12v4",
	"shield":   "M10 3l6 2v5c0 4-3 6-6 7-3-1-6-3-6-7V5z",
	"spanner":  "M13 3a4 4 0 00-4 5l-6 6 3 3 6-6a4 4 0 005-4l-3 1-2-2z",
	"vehicle":  "M3 14v-4l2-5h10l2 5v4zM3 10h14M5 14v2M15 14v2",
}

func iconPath(name string) (string, error) {
	if path, ok := icons[cmp.Or(name, "none")]; ok {
		return path, nil
	}
	return "", fmt.Errorf("there is no icon named %q", name)
}
