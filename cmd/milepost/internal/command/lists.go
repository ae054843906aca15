package command

import (
	"os"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/milepost-log/milepost/record"
)

// Values of repeatable flags are not split automatically, because some, such as addresses, contain commas. These
// functions split a value only where the comma cannot be part of an item.

// ListedWords splits the values of a flag whose items never contain commas, such as hashes and names.
func ListedWords(c *cli.Context, flag string) (list []string) {
	for _, value := range c.StringSlice(flag) {
		list = append(list, divide(value, func(string) bool { return true })...)
	}
	return list
}

// ListedFiles splits the values of a flag that takes FILE or KIND=FILE. The name of an existing file is not split.
func ListedFiles(c *cli.Context, flag string) (list []string) {
	for _, value := range c.StringSlice(flag) {
		_, path, _ := strings.Cut(value, "=")
		_, err := os.Stat(path)
		if err != nil {
			_, err = os.Stat(value)
		}
		list = append(list, divide(value, func(string) bool { return err != nil })...)
	}
	return list
}

// ListedVehicles splits the values of a flag that takes LABEL=VIN or VIN. Any other text before a comma is part of a
// label.
func ListedVehicles(c *cli.Context, flag string) (list []string) {
	for _, value := range c.StringSlice(flag) {
		list = append(list, divide(value, func(part string) bool {
			_, err := record.TypedVehicle(part)
			return err == nil || strings.Contains(part, "=")
		})...)
	}
	return list
}

// divide splits a value at each comma that follows a complete item.
func divide(value string, whole func(part string) bool) (list []string) {
	part := ""
	for more := true; more; {
		var next string
		next, value, more = strings.Cut(value, ",")
		part += next
		if more && !whole(strings.TrimSpace(part)) {
			part += ","
			continue
		}
		list, part = append(list, strings.TrimSpace(part)), ""
	}
	return list
}

// SplitList splits a list separated by commas or spaces.
func SplitList(s string) []string {
	return strings.FieldsFunc(s, func(r rune) bool { return r == ',' || r == ' ' })
}

// SplitNames splits a list at commas, and omits empty items.
func SplitNames(list string) (names []string) {
	for _, n := range strings.Split(list, ",") {
		if n = strings.TrimSpace(n); n != "" {
			names = append(names, n)
		}
	}
	return names
}
